package io.balsa.tls.keys;

import io.balsa.InternalApi;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * A file of keys, certificates or tokens, with the setting that names it.
 *
 * @param path empty when the setting is not set
 */
@InternalApi
public record TlsFile(String setting, Path path) {
    /** Far more than all public authorities of the world need. */
    static final int MOST_BYTES = 16 << 20;

    static final String MAKE = "; bin/certs.sh makes one, see security.md";

    boolean isSet() {
        return !path.toString().isEmpty();
    }

    byte[] bytes() {
        if (!isSet()) {
            throw unusable("must name a file when TLS is on" + MAKE);
        }
        try {
            return read();
        } catch (IOException unread) {
            throw unreadable(unread);
        }
    }

    byte[] read() throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(MOST_BYTES + 1);
            if (bytes.length > MOST_BYTES) {
                throw unusable(
                        "has more than 16 MiB, so it is no file of keys, certificates or tokens; check the path");
            }
            return bytes;
        }
    }

    UnusableFileException unreadable(IOException failure) {
        return failure instanceof NoSuchFileException
                ? unusable("is not there" + MAKE)
                : UnusableFileException.unreadable(setting, path, failure);
    }

    public UnusableFileException unusable(String reason) {
        return new UnusableFileException(setting, path, reason);
    }

    @Override
    public String toString() {
        return "%s = \"%s\"".formatted(setting, path);
    }
}
