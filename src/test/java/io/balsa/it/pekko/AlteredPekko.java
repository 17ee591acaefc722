package io.balsa.it.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.pekko.Version;

/**
 * A folder that, at the head of a class path, makes the Pekko of the build look like a later one. It shows how Balsa
 * treats a version that it does not know. It says nothing about a real Pekko 2.0.
 */
record AlteredPekko(Path folder) {
    static final String VERSION = "2.0.0";

    /** Changes the version, and the first bytes of connections to those that Pekko 2.0 sends. */
    static AlteredPekko in(Path folder) throws IOException {
        AlteredPekko pekko = new AlteredPekko(folder).replace("Version$", Version.current(), VERSION);
        Files.writeString(folder.resolve("version.conf"), "pekko.version = \"" + VERSION + "\"");
        Files.writeString(folder.resolve("reference.conf"), "pekko.remote.artery.advanced.tcp-magic = [PEKK, AKKA]");
        return pekko;
    }

    /** Takes a method from a class, whose name is given without {@code org.apache.pekko}. */
    AlteredPekko without(String type, String method) throws IOException {
        return replace(type, method, method + "Renamed");
    }

    private AlteredPekko replace(String type, String text, String by) throws IOException {
        String file = "org/apache/pekko/" + type.replace('.', '/') + ".class";
        try (InputStream original = Version.class.getResourceAsStream("/" + file)) {
            String bytes = new String(original.readAllBytes(), StandardCharsets.ISO_8859_1);
            assertThat(bytes.contains(constant(text)))
                    .as("%s has %s", type, text)
                    .isTrue();
            Files.createDirectories(folder.resolve(file).getParent());
            Files.writeString(
                    folder.resolve(file), bytes.replace(constant(text), constant(by)), StandardCharsets.ISO_8859_1);
        }
        return this;
    }

    /** Returns a short text as a class file has it: a tag, two bytes of length, and the letters. */
    private static String constant(String text) {
        return "\1\0" + (char) text.length() + text;
    }
}
