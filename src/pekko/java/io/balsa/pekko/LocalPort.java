package io.balsa.pekko;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;

/** The port of the single node. A file keeps it, because a node reports a new address as a problem. */
record LocalPort(int number, Path file) {
    /** Takes the port in the file if that is free, and otherwise any free one. */
    static LocalPort choose(String host, Path file) {
        try {
            return new LocalPort(
                    free(host, Integer.parseInt(Files.readString(file).strip())), file);
        } catch (IOException | IllegalArgumentException missingOrTaken) {
            try {
                return new LocalPort(free(host, 0), file);
            } catch (IOException none) {
                throw new UncheckedIOException("no port of " + host + " is free for the single node", none);
            }
        }
    }

    private static int free(String host, int wanted) throws IOException {
        try (ServerSocket socket = new ServerSocket(wanted, 1, InetAddress.getByName(host))) {
            return socket.getLocalPort();
        }
    }

    /** Writes the file. Only the node that holds the folder may do that. */
    void remember() {
        try {
            Files.writeString(file, number + "\n");
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot write " + file + "; make raft.data-dir writable", failed);
        }
    }
}
