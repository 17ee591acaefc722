package io.balsa.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.client.Connection;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Held;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KvCommand;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.Alarm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fills nodes with default settings until they refuse, in each way, and empties them again. No node may end. {@code
 * -Dbalsa.quota.heaps=96m,256m,2g} starts a node for each heap. In a cluster, a full follower also gets a snapshot.
 */
@Tag("slow-3")
final class QuotaIT {
    private static final List<String> HEAPS =
            List.of(System.getProperty("balsa.quota.heaps", "96m").split(","));

    /** The most bytes, and the most commands, that the client sends without waiting. */
    private static final int BURST_BYTES = 24 << 20;

    private static final int BURST = 500;

    @TempDir
    private Path folder;

    @AutoClose
    private NodeProcesses nodes;

    @AutoClose
    private Connection client;

    @Test
    void noGrowthEndsANode() throws Exception {
        start();
        for (Growth growth : Growth.values()) {
            int burst = Math.min(BURST, BURST_BYTES / growth.grow(0).length);
            int count = fill(growth, burst);
            awaitAll(growth + " is reported", replica -> names(replica).contains(Alarm.QUOTA_EXCEEDED));
            copyTheState(growth, count, burst);
            send(growth::undo, 0, count, BURST);
            awaitAll(
                    growth + " is undone",
                    replica -> replica.usedBytes() == 0 && names(replica).isEmpty());
            System.out.println("quota: " + HEAPS + " took " + count + " commands of " + growth);
        }
        floodWithSessionsAndReplies();
        useTheCommandLine();
        assertNoneHasEnded();
    }

    private void start() throws Exception {
        nodes = new NodeProcesses(
                folder,
                HEAPS.size(),
                "warmup = off",
                "storage.segment-size = 1 MiB",
                "snapshot { retain-size = 1 KiB, retain-entries = 1 }");
        for (int i = 0; i < HEAPS.size(); i++) {
            nodes.jvm("-Xmx" + HEAPS.get(i));
            nodes.start(nodes.ids().get(i));
        }
        awaitAll("a quota is set", replica -> replica.quotaBytes() > 0);
        client = nodes.connect();
        Waiting.served(() -> new KeyValueClient(client).startGet("0", Consistency.LINEARIZABLE));
    }

    /** Returns how many commands were sent until one was refused. */
    private int fill(Growth growth, int burst) {
        int count = 0;
        boolean refused = false;
        while (!refused) {
            refused = send(growth::grow, count, count + burst, burst);
            count += burst;
        }
        return count;
    }

    /** Replaces the whole state during a snapshot. The first follower misses that, and gets the leader's snapshot. */
    private void copyTheState(Growth growth, int count, int burst) throws Exception {
        String leader = nodes.awaitLeader();
        List<String> paused =
                HEAPS.size() < 3 ? List.of() : nodes.others(leader).subList(0, 1);
        for (String id : paused) {
            nodes.freeze(id);
        }
        CompletionStage<?> snapshot = client.admin().nodes().snapshot(nodes.address(leader));
        send(growth::undo, 0, count, BURST);
        send(growth::grow, 0, count, burst);
        Waiting.join(snapshot);
        for (String id : paused) {
            Waiting.join(client.admin().nodes().snapshot(nodes.address(leader)));
            nodes.thaw(id);
            nodes.awaitEqualLogs();
        }
    }

    /** Opens more sessions than fit, and acknowledges no reply. */
    private void floodWithSessionsAndReplies() {
        byte[] command = new KvCommand.Append(new byte[1]).encode();
        for (int round = 0; round < 12; round++) {
            List<CompletionStage<?>> open = new ArrayList<>();
            long session = Waiting.join(client.openSession());
            for (int i = 1; i <= BURST; i++) {
                open.add(client.openSession());
                open.add(client.submit(session, i, command));
            }
            open.forEach(Waiting::join);
        }
    }

    private void useTheCommandLine() throws Exception {
        try (Coordination shared = Coordination.of(client)) {
            Held held = shared.lock("job").acquire(Duration.ofMinutes(1));
            CompletableFuture<String> lost = new CompletableFuture<>();
            held.onLost(lost::complete);
            fill(Growth.HALF_REGIONS, 8);

            Shell.Result refused = nodes.verb("put", "new-key", "v");
            assertThat(refused.code()).isEqualTo(11);
            assertThat(refused.err()).contains("of its quota of", "raft.quota");
            assertThat(nodes.verb("session", "list").text()).contains("job", Long.toString(held.fence()));
            assertThat(nodes.verb("break-lock", "job", "--fence", "1").code()).isEqualTo(1);
            assertThat(nodes.verb("break-lock", "job").code()).isZero();
            assertThat(nodes.verb("del", "0").code()).isZero();
            assertThat(Waiting.join(lost)).contains("the cluster has ended it");
            assertThat(shared.lock("job").acquire(Duration.ofMinutes(1)).fence())
                    .isGreaterThan(held.fence());
        }
    }

    /** Returns whether the quota has refused one of the commands. Any other failure fails the test. */
    private boolean send(IntFunction<byte[]> commands, int from, int to, int burst) {
        boolean refused = false;
        for (int first = from; first < to; first += burst) {
            List<CompletionStage<Boolean>> open = IntStream.range(first, Math.min(to, first + burst))
                    .mapToObj(n -> client.submit(commands.apply(n)).handle((applied, failure) -> isRefusal(failure)))
                    .toList();
            for (CompletionStage<Boolean> one : open) {
                refused |= Waiting.join(one);
            }
        }
        return refused;
    }

    private static boolean isRefusal(Throwable failure) {
        if (failure == null) {
            return false;
        }
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        assertThat(cause)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Outcome.Refusal.QUOTA));
        return true;
    }

    private void awaitAll(String what, Predicate<AdminReply.Replica> condition) throws Exception {
        nodes.await(what, () -> {
            assertNoneHasEnded();
            return nodes.ids().stream()
                    .allMatch(id -> nodes.status(id)
                            .flatMap(AdminReply.Status::replica)
                            .filter(condition)
                            .isPresent());
        });
    }

    private void assertNoneHasEnded() {
        assertThat(nodes.ids()).allMatch(id -> nodes.process(id).isAlive(), "runs");
    }

    private static List<String> names(AdminReply.Replica replica) {
        return replica.alarms().stream().map(Alarm::name).toList();
    }
}
