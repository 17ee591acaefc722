package io.balsa.cli;

import io.balsa.show.Answer;
import java.util.NavigableMap;

/** Writes the configuration file of a node that is to join a cluster. */
final class JoinConfig {

    private JoinConfig() {}

    /**
     * Returns the file, ready to be saved.
     *
     * @param peers addresses of the members and of the node itself, by their ids
     */
    static Answer of(String cluster, String group, String id, NavigableMap<String, String> peers) {
        StringBuilder file = new StringBuilder(head(id, cluster, group));
        peers.forEach((name, address) -> file.append("    \"" + name + "\" = \"" + address + "\"\n"));
        file.append("  }\n}");
        record Join(String id, String address, String config) {}
        return Answer.of(new Join(id, peers.get(id), file.toString()), file.toString());
    }

    private static String head(Object id, String cluster, String group) {
        return """
            # Save this as conf/%1$s.conf, and start the node with bin/node.sh conf/%1$s.conf. Add the other
            # settings that the files of the other nodes have, such as raft.tls.secret-file and the timing.
            # If the nodes use raft.discovery, do not use this file: start the node with their settings.
            raft {
              cluster-id = "%2$s"
              group = "%3$s"
              node-id = "%1$s"
              join = on
              peers {
            """.formatted(id, cluster, group);
    }
}
