package io.balsa.it.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.NodesInTestJvm;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvReply;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.tls.CertificateAuthority;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The steps of {@code members.md} for new addresses, with TLS, which adds the exchange of passes to them. */
@Tag("light")
@Tag("slow-2")
final class MovedNodesIT {
    private static final CertificateAuthority AUTHORITY = new CertificateAuthority("moved");
    private static final byte[] COUNT = new KvCommand.Increment("count".getBytes(StandardCharsets.UTF_8), 1).encode();

    @TempDir
    private Path folder;

    @AutoClose
    private NodesInTestJvm nodes;

    private final Map<String, String> peers = new TreeMap<>();
    private long count;

    @Test
    void allMoveThenTwoSwapThenOneMoves() throws Exception {
        prepare();
        restartAll();
        long generation = status("node-1").replica().orElseThrow().generation();

        peers.replaceAll((id, old) -> freeAddress());
        restartAll();

        peers.put("node-1", peers.put("node-2", peers.get("node-1")));
        restartAll();

        peers.put("node-3", freeAddress());
        for (String id : peers.keySet()) {
            nodes.stop(id);
            start(id);
            countOn(id);
        }
        awaitRecorded();
        assertThat(status("node-1").replica().orElseThrow().generation()).isEqualTo(generation);
    }

    private void prepare() throws Exception {
        AUTHORITY.trust(folder.resolve("trust"));
        CertificateAuthority.password(folder.resolve("password"));
        NodeProcesses files = new NodeProcesses(
                folder,
                "tls.enabled = on",
                "tls.trust-store = \"" + folder.resolve("trust") + "\"",
                "tls.password-file = \"" + folder.resolve("password") + "\"");
        for (String id : files.ids()) {
            Path keys = AUTHORITY.issue(folder.resolve(id), "urn:balsa:node:" + id);
            files.set(id, "raft.tls.key-store = \"" + keys + "\"");
            peers.put(id, files.address(id));
        }
        nodes = new NodesInTestJvm(files);
    }

    private static String freeAddress() {
        return "pekko://raft@127.0.0.1:" + Ports.free() + "/user/raft";
    }

    private void restartAll() throws Exception {
        nodes.stopAll();
        peers.keySet().forEach(this::start);
        awaitRecorded();
        for (String id : peers.keySet()) {
            countOn(id);
        }
    }

    private void start(String id) {
        nodes.startWith(
                id,
                peers.entrySet().stream()
                        .map(peer -> "raft.peers." + peer.getKey() + " = \"" + peer.getValue() + "\"\n")
                        .collect(Collectors.joining()));
    }

    /** A repeated increment may count twice, but none is lost. */
    private void countOn(String id) throws Exception {
        long next = KvReply.decode(
                        Waiting.served(() -> nodes.raft(id).submit(COUNT)).reply())
                .number();
        assertThat(next).isGreaterThan(count);
        count = next;
    }

    private void awaitRecorded() throws Exception {
        for (String id : peers.keySet()) {
            Waiting.await(id + " has a leader and the addresses " + peers, () -> {
                Status status = status(id);
                return status.quorum()
                        && status.commitIndex() == status.last().index()
                        && status.alarms().isEmpty()
                        && status.peers().stream().map(Peer::address).toList().equals(List.copyOf(peers.values()));
            });
        }
    }

    private Status status(String id) {
        return Waiting.join(nodes.raft(id).admin().nodes().status(peers.get(id)));
    }
}
