package io.balsa.it.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Connection;
import io.balsa.client.KeptSession;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.coordination.SharedMap;
import io.balsa.coordination.Watch;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Many programs at once. {@code -Dbalsa.crowd.sessions=10000} and {@code -Dbalsa.crowd.watchers=5000} say how many, and
 * {@code -Dbalsa.crowd.seconds=30} how long the sessions are watched.
 */
final class CrowdIT {
    private static final int SESSIONS = Integer.getInteger("balsa.crowd.sessions", 200);
    private static final int WATCHERS = Integer.getInteger("balsa.crowd.watchers", 300);
    private static final int SECONDS = Integer.getInteger("balsa.crowd.seconds", 11);

    /** The default, unless the leader would get more than about 1,200 renewals a second. */
    private static final Duration TIME_TO_LIVE =
            Duration.ofMillis(Math.max(Coordination.TIME_TO_LIVE.toMillis(), 3L * SESSIONS));

    private static final int AT_ONCE = 300;
    private static final int CHANGES = 20;
    private static final int PARTS = 2;

    @TempDir
    private Path folder;

    /** Each session holds a lock, and renews itself once in a third of the time that its process counts on. */
    @Test
    void sessionsStayAliveWithOneRenewalEachInAnInterval() throws Exception {
        try (NodeProcesses nodes = new NodeProcesses(folder, 1, "session.max = " + 4 * SESSIONS);
                Connection connection = nodes.connect()) {
            nodes.startAll();
            String leader = nodes.awaitLeader();
            Waiting.served(connection::openSession);
            List<KeptSession> sessions = openSessions(connection);
            long begin = System.nanoTime();
            long index = nodes.awaitStatus(leader).last().index();
            Duration cpu = nodes.cpu(leader);
            TimeUnit.SECONDS.sleep(SECONDS);
            double entries = nodes.awaitStatus(leader).last().index() - index;
            double seconds = (System.nanoTime() - begin) / 1e9;
            double used = nodes.cpu(leader).minus(cpu).toMillis() / 10.0 / seconds;

            assertThat(sessions).allMatch(KeptSession::isAlive);
            double interval = TIME_TO_LIVE.toMillis() * 90 / 110.0 / 3 / 1000;
            double renewals = entries / SESSIONS / (seconds / interval);
            System.out.println("crowd: " + SESSIONS + " sessions, each with " + Math.round(renewals * 100) / 100.0
                    + " renewals in " + Math.round(interval * 10) / 10.0 + " s; the leader uses " + Math.round(used)
                    + " % of a core");
            assertThat(entries).isBetween(1.0, SESSIONS * (seconds / interval + 1) + 10);
        }
    }

    /** Opens sessions that hold a lock each, some hundred at a time. */
    private static List<KeptSession> openSessions(Connection connection) {
        List<KeptSession> open = new ArrayList<>();
        while (open.size() < SESSIONS) {
            List<CompletableFuture<KeptSession>> opening = new ArrayList<>();
            for (int i = open.size(); i < Math.min(SESSIONS, open.size() + AT_ONCE); i++) {
                opening.add(openSession("lock-" + i, connection));
            }
            opening.forEach(session -> open.add(Waiting.join(session)));
        }
        return open;
    }

    private static CompletableFuture<KeptSession> openSession(String lock, Connection connection) {
        byte[] acquire = new LockCommand.Acquire(lock, 1, 1, 1, false, new byte[0]).encode();
        return KeptSession.open(connection, TIME_TO_LIVE)
                .thenCompose(session -> session.machine(CoordinationMachines.LOCKS)
                        .submit(acquire)
                        .thenApply(held -> session))
                .toCompletableFuture();
    }

    /** In CI, {@code LockSeedsTest} checks real watches while leaders crash. */
    @Test
    @Tag("soak")
    void watchersSeeEachChangeOnceAndInOrderThroughTwoLeaderKills() throws Exception {
        try (TestCluster cluster = TestCluster.start(KeyValueMachine::new)) {
            Connection connection = cluster.client();
            SharedMap map = Coordination.of(connection).map("crowd");
            List<List<Integer>> seen = new ArrayList<>();
            List<Watch> watches = new ArrayList<>();
            for (int i = 0; i < WATCHERS; i++) {
                List<Integer> own = new CopyOnWriteArrayList<>();
                seen.add(own);
                // The watches of one Coordination would share a query.
                watches.add(Coordination.of(connection)
                        .map("crowd")
                        .watch(
                                "key",
                                change -> own.add(Integer.valueOf(change.value().orElseThrow()))));
            }
            for (int change = 1; change <= CHANGES; change++) {
                map.put("key", Integer.toString(change));
                replaceLeaderAfter(change, cluster);
            }
            map.put("key", Integer.toString(CHANGES + 1));
            Waiting.await("the last change everywhere", () -> seen.stream().allMatch(own -> own.contains(CHANGES + 1)));
            watches.forEach(Watch::close);
            List<Integer> all = IntStream.rangeClosed(1, CHANGES + 1).boxed().toList();
            assertThat(seen).allMatch(all::equals);
        }
    }

    private static void replaceLeaderAfter(int change, TestCluster cluster) {
        if (change % (CHANGES / PARTS) != 0) {
            return;
        }
        TestNode leader = cluster.leader();
        leader.crash();
        cluster.leader();
        leader.restart();
    }
}
