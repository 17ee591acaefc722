package io.balsa.it.longrun;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Raft;
import io.balsa.cli.InProcessClient;
import io.balsa.coordination.Coordination;
import io.balsa.history.BrokenPromise;
import io.balsa.history.SlotCheck;
import io.balsa.it.fixture.NodesInTestJvm;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Saves a backup under faults, restores it as a node in this process, and looks for what was acknowledged before. */
final class Backups {
    private static final String ENDPOINT = "127.0.0.1:7061";
    private static final String CONF = """
            raft { cluster-id = restored, node-id = restored, warmup = off, store.memory = 16 MiB }
            raft.peers.restored = "pekko://raft@%s/user/raft"
            """.formatted(ENDPOINT);

    private final Path folder;
    private final FiveNodes nodes;
    private final Operator operator;
    private final Clients clients;
    private final Vigil vigil;
    private int count;

    Backups(Path folder, FiveNodes nodes, Operator operator, Clients clients, Vigil vigil) {
        this.folder = folder;
        this.nodes = nodes;
        this.operator = operator;
        this.clients = clients;
        this.vigil = vigil;
    }

    /** Tries to save one now. If a fault prevents that, the end of the round saves it. */
    Injection.End begin() throws IOException {
        Path own = Files.createDirectory(folder.resolve("backup-" + ++count));
        String[] save = {"backup", "save", own.resolve("saved").toString()};
        Map<String, Long> acknowledged = clients.acknowledged();
        List<String> failure = operator.tryVerb(save);
        return () -> {
            if (!failure.isEmpty()) {
                vigil.await("a backup", () -> operator.tryVerb(save));
            }
            restore(own);
            check(own, acknowledged);
            Shell.run("rm", "-r", own.toString());
        };
    }

    private static void restore(Path own) throws IOException {
        InProcessClient.Ended ended = InProcessClient.run(
                Shell.HOME,
                "backup",
                "restore",
                own.resolve("saved").toString(),
                "--data=" + own.resolve("data"),
                "--node=restored",
                "--new-cluster-id=restored",
                "--peers=restored=" + ENDPOINT);
        assertThat(ended.code()).as(ended.err()).isZero();
        Files.writeString(own.resolve("restored.conf"), CONF);
    }

    private void check(Path own, Map<String, Long> acknowledged) {
        try (Raft raft = NodesInTestJvm.start(own, "restored", nodes.shardSettings());
                Coordination main = Coordination.of(raft)) {
            List<Coordination> shards =
                    nodes.shardsOf(raft).stream().map(Coordination::of).toList();
            acknowledged.forEach((key, least) -> {
                long sum = Stream.concat(Stream.of(main), shards.stream())
                        .mapToLong(group -> Waiting.served(group.counter(key)::getAsync))
                        .max()
                        .orElseThrow();
                require(sum >= least, key + " is " + sum + " and not at least " + least + " in " + own);
            });
            (shards.isEmpty() ? List.of(main) : shards).forEach(group -> checkSlots(own, group));
            shards.forEach(Coordination::close);
        }
    }

    private static void checkSlots(Path own, Coordination group) {
        Map<String, String> slots = Waiting.served(group.map(SlotCheck.MAP)::entriesAsync);
        require(!slots.isEmpty(), own + " has no slots");
        slots.forEach((key, value) ->
                require(!SlotWorker.versionIn(key, value).equals(SlotWorker.DAMAGED), key + " is damaged in " + own));
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new BrokenPromise("A backup has all that was acknowledged", otherwise);
        }
    }
}
