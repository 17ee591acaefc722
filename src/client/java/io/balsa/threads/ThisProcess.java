package io.balsa.threads;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The name under which operators see this process as the holder of a lock. */
final class ThisProcess {
    static final String NAME = host() + " pid " + ProcessHandle.current().pid();

    private ThisProcess() {}

    /** Reads the name of the host without asking a name server, which may take long. */
    private static String host() {
        for (String variable : new String[] {"HOSTNAME", "COMPUTERNAME"}) {
            String name = System.getenv(variable);
            if (name != null && !name.isBlank()) {
                return name;
            }
        }
        try {
            return Files.readString(Path.of("/etc/hostname")).strip();
        } catch (IOException | RuntimeException none) {
            return "a machine without a name";
        }
    }
}
