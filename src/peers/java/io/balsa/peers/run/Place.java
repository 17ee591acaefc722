package io.balsa.peers.run;

import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Where a node runs. The nodes of a cluster differ in their hosts, and clusters in their ports.
 *
 * @param number from 1 to the size
 * @param size the number of nodes in the cluster
 * @param port the first of ten that the node may use
 */
public record Place(int number, int size, int port, Path clusterFolder) {
    /** The timing of the systems that have such settings, in milliseconds. It is Balsa's default. */
    public static final int HEARTBEAT = 100;

    public static final int ELECTION_TIMEOUT = 500;

    /** Reads an {@link #argument}. */
    public static Place parse(String argument) {
        String[] parts = argument.split(",", 4);
        return new Place(
                Integer.parseInt(parts[0]), Integer.parseInt(parts[1]), Integer.parseInt(parts[2]), Path.of(parts[3]));
    }

    /** Names this place to another process. */
    public String argument() {
        return number + "," + size + "," + port + "," + clusterFolder;
    }

    /** The places of this cluster. */
    public List<Place> all() {
        return IntStream.rangeClosed(1, size)
                .mapToObj(other -> new Place(other, size, port, clusterFolder))
                .toList();
    }

    /** Describes each node of the cluster, and joins the texts. */
    public String join(String separator, Function<Place, String> text) {
        return all().stream().map(text).collect(Collectors.joining(separator));
    }

    public String id() {
        return "n" + number;
    }

    int lastByteOfHost() {
        return 10 + number;
    }

    public String host() {
        return "127.0.0." + lastByteOfHost();
    }

    public String address() {
        return host() + ":" + port;
    }

    /** Where a server listens for its clients. */
    public String clientAddress() {
        return host() + ":" + clientPort();
    }

    public int clientPort() {
        return port + 1;
    }

    public Path folder() {
        return clusterFolder.resolve(id());
    }

    /** The settings of a node of Balsa at this place. */
    public String hocon() {
        return clientHocon() + "raft { node-id = " + id() + ", data-dir = "
                + ConfigUtil.quoteString(folder().toString()) + " }\n";
    }

    /** Writes the file of a node that also serves HTTP, and returns its name. */
    public String writeConf(String settings) throws IOException {
        String http = "raft.http { host = \"" + host() + "\", port = " + clientPort() + " }\n";
        return Files.writeString(clusterFolder.resolve(id() + ".conf"), hocon() + http + settings)
                .toString();
    }

    /** The settings of an actor client of this cluster. */
    public String clientHocon() {
        return "raft { cluster-id = compare, "
                + join(", ", peer -> "peers." + peer.id() + " = \"pekko://raft@" + peer.address() + "/user/raft\"")
                + " }\n";
    }
}
