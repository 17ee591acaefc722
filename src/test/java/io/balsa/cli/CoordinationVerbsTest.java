package io.balsa.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.ClientProcess.Result;
import io.balsa.client.UnavailableException;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.model.MachineAddress;
import io.balsa.released.Levels;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The verbs for transactions, changes, locks and elections, except those that need sessions: {@code LockVerbIT}. */
@Tag("long")
final class CoordinationVerbsTest {
    private final InMemoryCluster cluster = new InMemoryCluster();
    private final ClientProcess clientProcess = new ClientProcess(cluster);

    @Test
    void aTransactionIsDoneWhollyOrNotAtAll() {
        run("put stock/apples 1");

        Result refused = run("-o json txn --if stock/apples=2 --put stock/sold=1 --delete stock/apples");
        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.text()).isEqualTo("{\"ok\":false,\"index\":3,\"error\":\"mismatch\"}\n");
        assertThat(refused.err()).contains("does not have the expected value, so nothing was changed");

        Result done = run("txn --if stock/apples=1 --if-absent stock/sold --put stock/sold=1 --delete stock/apples");
        assertThat(done.code()).isZero();
        assertThat(run("-o text scan").text()).isEqualTo("stock/sold\t1\n");
    }

    @Test
    void theFirstEqualsSignEndsAKey() {
        run("txn --put a=x=y");

        assertThat(run("get a").text()).isEqualTo("x=y\n");
    }

    @Test
    void aValueMayExpire() {
        assertThat(run("put node/a up --ttl 1.5s").code()).isZero();

        assertThat(run("get node/a").text()).isEqualTo("up\n");
        assertThat(run("log show").text()).contains("put node/a up --ttl 1500ms");
        assertThat(run("put node/a up --ttl 30d").code()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"put k v --ttl 1s", "txn --put k=v"})
    void olderNodesRefuseWhatTheyDoNotKnow(String line) {
        Result old = new ClientProcess(new InMemoryCluster(Levels.SECOND)).run(line.split(" "));

        assertThat(old.code()).isEqualTo(1);
        assertThat(old.err()).contains("does not know this command", "hint: upgrade all nodes");
    }

    @Test
    void watchPrintsTheValueAndEachChange() {
        run("put k one");
        cluster.meanwhile(() -> run("put other x"))
                .meanwhile(() -> run("put k two"))
                .meanwhile(() -> cluster.disturb(new UnavailableException("the leader has changed")))
                .meanwhile(() -> run("del k"));

        Result watch = run("watch k");

        assertThat(watch.code()).isZero();
        assertThat(watch.text()).isEqualTo("2\tput\tk\tone\n4\tput\tk\ttwo\n5\tdel\tk\n");
        assertThat(watch.err())
                .isEqualTo("the cluster does not answer; this client asks again until it does: the leader has"
                        + " changed\n");
    }

    @Test
    void watchSeesAllKeysWithAPrefixFromAnIndexOn() {
        run("put a/1 x");
        run("put a/2 y");
        run("put b z");

        assertThat(run("watch a/ --prefix --from 3").text()).isEqualTo("3\tput\ta/2\ty\n");
        assertThat(run("-o json watch --from 4").text())
                .isEqualTo("{\"index\":4,\"operation\":\"put\",\"key\":\"b\",\"value\":\"z\"}\n");
        assertThat(run("watch b --from 0").code()).isEqualTo(2);
    }

    @Test
    void watchFromAnIndexOfAnotherGenerationIsAGap() {
        run("put k one");
        run("put k two");

        assertThat(run("watch k --from 3 --generation 0").text()).isEqualTo("3\tput\tk\ttwo\n");
        Result other = run("watch k --from 3 --generation 7");
        assertThat(other.text()).containsSubsequence("\tgap\t", "put\tk\ttwo");
        assertThat(other.err()).contains("--generation 0");
        assertThat(run("watch k --generation 7").code()).isEqualTo(2);
    }

    @Test
    void watchSaysWhenChangesAreMissingAndShowsAllPresentValues() {
        String value = "v".repeat(900);
        for (int number = 100; number < 200; number++) {
            run("put k" + number + " " + value);
        }
        forgetChanges(value);

        Result watch = run("watch k --prefix --from 1");

        assertThat(watch.text().lines()).hasSize(101).first().asString().contains("\tgap\tchanges are missing");
        assertThat(watch.text()).contains("put\tk100\t", "put\tk199\t");
        assertThat(run("-o json watch nothing --from 1").text()).contains("\"operation\":\"gap\"");
        assertThat(run("watch k --prefix").text().lines()).hasSize(100).noneMatch(line -> line.contains("gap"));
    }

    @Test
    void watchFromAnIndexThatTheClusterHasNotReachedIsAGapAndGoesOn() {
        run("put k one");
        cluster.meanwhile(() -> run("put k two"));

        assertThat(run("watch k --from 100").text()).containsSubsequence("\tgap\t", "put\tk\tone", "3\tput\tk\ttwo");
    }

    /** Makes more changes than the nodes remember. */
    private void forgetChanges(String value) {
        StringBuilder line = new StringBuilder("txn");
        for (int i = 0; i < 100; i++) {
            line.append(" --put x").append(i).append('=').append(value);
        }
        for (int i = 0; i < 110; i++) {
            run(line.toString());
        }
    }

    @Test
    void locksShowsWhoHoldsAndWhoWaits() {
        acquire("backup", 1, "db1");
        acquire("backup", 1, "db2");
        acquire("pool", 3, "db1");

        assertThat(run("locks").text()).isEqualTo("""
                NAME    STATE    FENCE  PERMITS  CLIENT
                backup  held         3  1/1      db1
                backup  waiting      -  -        db2
                pool    held         7  1/3      db1
                """);
        assertThat(run("-o json locks ba").text())
                .isEqualTo("{\"locks\":[{\"name\":\"backup\",\"limit\":1,\"fence\":3,"
                        + "\"holders\":[{\"value\":\"db1\",\"fence\":3,\"permits\":1}],\"holderCount\":1,"
                        + "\"waiting\":[{\"value\":\"db2\"}],\"waitingCount\":1}]}\n");
        assertThat(run("log show").text()).contains("acquire backup 1/1 db1");
    }

    @Test
    void aSingleLeaderHasNoEscapes() {
        acquire("scheduler", 1, "CORP\\host");

        assertThat(run("-o text elect scheduler").text()).isEqualTo("CORP\\host\n");
        assertThat(run("-o text elect --watch scheduler").text()).isEqualTo("CORP\\\\host\n");
    }

    @Test
    void electWithoutAProgramShowsTheLeader() {
        Result none = run("elect scheduler");
        assertThat(none.code()).isEqualTo(1);
        assertThat(none.err()).startsWith("error: scheduler has no leader\n");

        long first = acquire("scheduler", 1, "node-1");
        acquire("scheduler", 1, "node-2");
        assertThat(run("-o text elect scheduler").text()).isEqualTo("node-1\n");

        cluster.meanwhile(() -> release("scheduler", first));
        assertThat(run("elect --watch scheduler").text()).isEqualTo("node-1  fence 3\nnode-2  fence 6\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            lock                              | Missing required parameters: 'NAME', 'COMMAND'
            lock backup                       | Missing required parameter: 'COMMAND'
            lock backup --ttl 10ms -- true    | --ttl must be 1s or more
            lock pool --permits 2 -- true     | --permits must be 1 or more, and at most --of
            lock backup --wait soon -- true   | 'soon' is not a duration
            lock backup tar -x                | there is no option -x
            elect scheduler --value here      | --value is for a client that takes part
            elect scheduler -w -- true        | --watch only shows the leader
            txn                               | there is nothing to do
            txn --put k                       | 'k' has no = between key and value
            txn --put =v                      | the key is empty
            txn --put k=v --delete k          | the key k is changed twice
            """)
    void aMistakeIsExplained(String line, String error) {
        Result result = clientProcess.run(line.split(" +"));

        assertThat(result.code()).isEqualTo(2);
        assertThat(result.err()).startsWith("error: ").contains(error).contains("\nhint: ");
    }

    @Test
    void aLockThatCannotBeAskedForIsCodeThree() {
        assertThat(run("lock backup -- true").code()).isEqualTo(3);
    }

    private Result run(String line) {
        return clientProcess.run(line.split(" "));
    }

    /** Acquires a permit in a session of its own, and returns the session. */
    private long acquire(String name, int limit, String client) {
        long session = cluster.openSession().toCompletableFuture().join();
        send(session, 1, new LockCommand.Acquire(name, 1, limit, 1, true, client.getBytes(UTF_8)));
        return session;
    }

    private void release(String name, long session) {
        send(session, 2, new LockCommand.Release(name, 1));
    }

    private void send(long session, long sequence, LockCommand command) {
        byte[] bytes = MachineAddress.put(CoordinationMachines.LOCKS, command.encode());
        assertThat(cluster.submit(session, sequence, bytes)).isCompleted();
    }
}
