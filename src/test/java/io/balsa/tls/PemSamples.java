package io.balsa.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The files that openssl, cfssl and Vault have written. The script {@code make.sh} beside them says how. */
public final class PemSamples {
    private static final Path FOLDER = Path.of("src/test/resources/pem");

    private PemSamples() {}

    /** Returns a sample. A name without a folder is one of openssl. */
    public static Path path(String name) {
        return FOLDER.resolve(name.contains("/") ? name : "openssl/" + name).toAbsolutePath();
    }

    /** Writes samples one after the other into a file. Their names are separated by spaces. */
    public static Path write(Path file, String names) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (String name : names.split(" ", -1)) {
            all.writeBytes(Files.readAllBytes(path(name)));
        }
        return Files.write(file, all.toByteArray());
    }
}
