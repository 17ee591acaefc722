package io.balsa.sim;

import static io.balsa.sim.cluster.Cluster.S1;
import static io.balsa.sim.cluster.Cluster.S2;
import static io.balsa.sim.cluster.Cluster.S3;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.MachineClient;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KeyValueMachine;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.MalformedException;
import io.balsa.machine.NamedMachines;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.cluster.ProgramProcess;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.server.Tuning;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A watcher with an index that the cluster has not reached, as after a restore, and servers that only seem so. */
@Tag("long")
final class WatchAheadTest {
    private static final byte[] KEY = "k".getBytes(UTF_8);
    private static final Duration WAIT = Duration.ofSeconds(30);

    private final Cluster cluster = clusterWithKeys();
    private boolean started;
    private ProgramProcess program;
    private MachineClient keys;
    private long written;

    private static Cluster clusterWithKeys() {
        ClusterEnvironment environment = ClusterEnvironment.of(1, Tuning.ORDINARY);
        environment.addMachines(
                (process, main) -> NamedMachines.of(main).with(CoordinationMachines.KEYS, new KeyValueMachine()));
        return Cluster.in(environment, List.of(S1, S2, S3), List.of()).boot();
    }

    @BeforeEach
    void aKeyHasAValue() {
        cluster.until(
                () -> cluster.safety().membershipChecks().newest().formatLevel() == FormatLevel.NEWEST,
                "all servers use the newest formats");
        program = new ProgramProcess(NodeId.of("program"), cluster, () -> started = true);
        cluster.until(() -> started, "the client runs");
        keys = program.connection().machine(CoordinationMachines.KEYS);
        written = write();
    }

    @Test
    void anIndexAheadOfTheClusterIsAGapAtOnce() throws MalformedException {
        CompletableFuture<Applied> answer = watch(written + 1);
        cluster.runFor(Duration.ofSeconds(1));

        assertThat(answer).isDone();
        KvReply.Changes page = changes(answer.join().reply());
        assertThat(page.gap()).isTrue();
        assertThat(page.next()).isEqualTo(written);
        assertThat(page.changes()).extracting(KvReply.Change::key).containsExactly(KEY);
    }

    @Test
    void aQueryThatDoesNotWaitGetsTheGapToo() throws MalformedException {
        byte[] reply = await(keys.read(query(written + 1)).thenApply(Applied::reply));

        assertThat(changes(reply).gap()).isTrue();
    }

    /** The key-value machine does not see this entry. */
    @Test
    void theIndexOfAnEntryThatChangedNoKeyIsNoGap() throws MalformedException {
        await(program.connection().openSession());
        long index = await(keys.await(query(written), Duration.ZERO)).index();
        assertThat(index).isGreaterThan(written);

        assertWaitsForTheNextWrite(watch(index));
    }

    /** The leader dies before its followers have learnt that the write is committed. */
    @Test
    void aNewLeaderIsNotTakenForARestoredOne() throws MalformedException {
        cluster.crash(cluster.leader());

        assertWaitsForTheNextWrite(watch(written));
    }

    @Test
    void aStaleAnswerIsNoGapBecauseItsServerMayLag() throws MalformedException {
        assertThat(changes(await(
                                keys.read(query(written + 1), Consistency.STALE).thenApply(Applied::reply)))
                        .gap())
                .isFalse();
    }

    private void assertWaitsForTheNextWrite(CompletableFuture<Applied> answer) throws MalformedException {
        cluster.runFor(Duration.ofSeconds(3));
        assertThat(answer).isNotDone();

        long next = write();

        KvReply.Changes page = changes(await(answer).reply());
        assertThat(page.gap()).isFalse();
        assertThat(page.changes()).extracting(KvReply.Change::index).containsExactly(next);
    }

    private long write() {
        return await(keys.submit(new KvCommand.Put(KEY, new byte[1]).encode())).index();
    }

    private CompletableFuture<Applied> watch(long after) {
        return keys.await(query(after), WAIT).toCompletableFuture();
    }

    private static byte[] query(long after) {
        return new KvQuery.Changes(KEY, false, after, 10).encode();
    }

    private static KvReply.Changes changes(byte[] reply) throws MalformedException {
        return KvReply.decode(reply).changes();
    }

    private <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        cluster.until(future::isDone, "there is an answer");
        return future.join();
    }
}
