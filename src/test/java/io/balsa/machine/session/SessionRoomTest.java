package io.balsa.machine.session;

import static io.balsa.machine.session.LimitedReplica.acquire;
import static io.balsa.machine.session.LimitedReplica.bytes;
import static io.balsa.machine.session.LimitedReplica.ephemeral;
import static io.balsa.machine.session.LimitedReplica.hashOf;
import static io.balsa.machine.session.LimitedReplica.lock;
import static io.balsa.machine.session.LimitedReplica.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.lock.protocol.LockCommand;
import io.balsa.machine.Holdings;
import io.balsa.machine.SessionMachine;
import io.balsa.model.Holding;
import io.balsa.protocol.SessionList;
import io.balsa.protocol.reply.Alarm;
import io.balsa.released.Levels;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One client cannot take the room of all sessions, and an operator sees who holds what. */
@Tag("long")
final class SessionRoomTest {
    private static final SessionList.Query ALL = new SessionList.Query(0, new byte[0]);

    private final LimitedReplica replica = new LimitedReplica(Levels.FOURTH, 0, 20);

    @Test
    void holdersLeaveATenthOfTheSessionsToOthers() throws IOException {
        List<Long> holders = hold(replica, 18);
        LimitedReplica restored = replica.restored();
        assertThat(restored.alarms()).containsExactly(Alarm.SESSIONS_FULL);

        long late = restored.open();
        assertThat(restored.outcome(late, acquire("late"))).isEqualTo("SESSIONS_FULL");
        assertThat(restored.outcome(late, ephemeral("late"))).isEqualTo("SESSIONS_FULL");
        assertThat(restored.outcome(late, put("plain", 1))).isEqualTo("DONE");
        assertThat(restored.outcome(holders.get(1), acquire("second"))).isEqualTo("DONE");

        restored.apply(holders.get(0), lock(new LockCommand.Release("job0", 1)));
        assertThat(restored.alarms()).isEmpty();
        assertThat(restored.outcome(late, acquire("late"))).isEqualTo("DONE");
    }

    @Test
    void aSessionWithALockAndAKeyCountsOnce() {
        hold(replica, 17).forEach(session -> replica.apply(session, ephemeral("key" + session)));
        assertThat(replica.alarms()).isEmpty();

        assertThat(replica.outcome(replica.open(), ephemeral("last"))).isEqualTo("DONE");
        assertThat(replica.alarms()).containsExactly(Alarm.SESSIONS_FULL);
    }

    @Test
    void theHoldersOfAnInstalledSnapshotAreCountedAnew() throws IOException {
        replica.apply(hold(replica, 17).get(0), ephemeral("key"));
        assertThat(replica.alarms()).isEmpty();
        LimitedReplica leader = new LimitedReplica(Levels.FOURTH, 0, 20);
        hold(leader, 18);

        replica.install(leader);

        assertThat(replica.alarms()).containsExactly(Alarm.SESSIONS_FULL);
    }

    @Test
    void aFullTableOfAnOlderLevelIsReportedAndHasRoomAfterTheUpgrade() {
        LimitedReplica released = new LimitedReplica(Levels.THIRD, 0, 20);
        hold(released, 20);
        assertThat(released.open()).isZero();
        assertThat(released.alarms()).containsExactly(Alarm.SESSIONS_FULL);

        released.configure(Levels.FOURTH, 0);

        assertThat(released.outcome(released.open(), put("k", 1))).isEqualTo("DONE");
        assertThat(released.alarms()).containsExactly(Alarm.SESSIONS_FULL);
    }

    @Test
    void aFloodOfSessionsReplacesItsOwn() {
        long steady = replica.open();
        replica.apply(steady, put("k", 1));
        replica.apply(steady, put("k", 1));

        IntStream.range(0, 100).forEach(i -> replica.apply(replica.open(), put("flood", 1)));
        long fresh = replica.open();
        replica.open();

        assertThat(replica.outcome(steady, put("k", 1))).isEqualTo("DONE");
        assertThat(replica.outcome(fresh, put("k", 1))).isEqualTo("DONE");
        assertThat(replica.sessions().count()).isEqualTo(20);
    }

    @Test
    void aFullTableLooksAtFewHoldersForEachEntry() {
        LookedAt main = new LookedAt();
        LimitedReplica full = new LimitedReplica(main, Levels.FOURTH, 0, 2_000);
        hold(full, 1_000).forEach(session -> full.apply(session, bytes("hold")));
        IntStream.range(0, 1_100).forEach(i -> full.open());
        main.looks = 0;

        for (int i = 0; i < 1_000; i++) {
            long session = full.open();
            full.apply(session, acquire("brief"));
            assertThat(full.alarms()).isEmpty();
            full.apply(session, i % 2 == 0 ? lock(new LockCommand.Release("brief", 1)) : bytes("hold"));
            full.close(i % 2 == 0 ? 0 : session);
        }

        assertThat(main.looks / 1_000).isLessThan(100);
    }

    /** A replica that has just read a snapshot counts the holders anew, and has no recent session. */
    @Test
    void aReplicaDecidesAsOneThatRestoresASnapshotBeforeEachEntry() throws IOException {
        Random random = new Random(1);
        LimitedReplica restarting = replica.restored();
        List<Long> ids = new ArrayList<>();
        List<String> outcomes = new ArrayList<>();
        for (int i = 0; i < 3_000; i++) {
            restarting = restarting.restored();
            if (ids.isEmpty() || random.nextInt(4) == 0) {
                ids.add(0, replica.open());
                restarting.open();
            } else {
                long session = ids.get(random.nextInt(Math.min(ids.size(), 1 + random.nextInt(60))));
                byte[] command = anyCommand("k" + random.nextInt(30), random);
                outcomes.add(replica.outcome(session, command));
                restarting.apply(session, command);
            }
            assertThat(replica.alarms()).isEqualTo(restarting.alarms());
            assertThat(hashOf(replica.sessions())).isEqualTo(hashOf(restarting.sessions()));
        }
        assertThat(outcomes).contains("DONE", "SESSIONS_FULL", "SESSION_EXPIRED");
    }

    private static byte[] anyCommand(String name, Random random) {
        return switch (random.nextInt(8)) {
            case 0 -> acquire(name);
            case 1 -> lock(new LockCommand.Release(name, 1));
            case 2 -> put(name, 1);
            default -> ephemeral(name);
        };
    }

    @Test
    void theQuotaLimitsTheSessions() {
        LimitedReplica small = new LimitedReplica(Levels.FOURTH, 1 << 20, 10_000);
        IntStream.range(0, 2_100).forEach(i -> small.open());

        assertThat(small.sessions().count()).isEqualTo(2_048);
    }

    @Test
    void largeRepliesDoNotEndASessionWithSmallOnes() {
        LimitedReplica small = new LimitedReplica(Levels.FOURTH, 1 << 20, 20);
        long modest = small.open();
        long index = small.apply(modest, 1, put("k", 1)).index();

        for (int hoarders = 0; hoarders < 4; hoarders++) {
            long hoarder = small.open();
            IntStream.range(0, 8_000).forEach(i -> small.apply(hoarder, put("k", 1)));
        }

        assertThat(small.sessions().replyBytes()).isLessThanOrEqualTo(1 << 20);
        assertThat(small.apply(modest, 1, put("k", 1)).index()).isEqualTo(index);
    }

    @Test
    void abandonedSessionsLoseTheirRepliesBeforeALargerOneInUse() {
        LimitedReplica small = new LimitedReplica(Levels.FOURTH, 1 << 20, 10_000);
        long steady = small.open();
        IntStream.range(0, 200).forEach(i -> small.apply(steady, put("k", 1)));

        for (int leaks = 0; leaks < 400; leaks++) {
            long leaked = small.open();
            IntStream.range(0, 150).forEach(i -> small.apply(leaked, put("k", 1)));
            assertThat(small.outcome(steady, put("k", 1))).isEqualTo("DONE");
        }

        assertThat(small.sessions().count()).isLessThan(400);
    }

    @Test
    void theListShowsHoldersAndWaitersAndChangesNothing() {
        long holder = hold(replica, 1).get(0);
        long waiter = replica.open();
        replica.apply(waiter, acquire("job0"));
        IntStream.range(0, 12).forEach(i -> replica.apply(holder, ephemeral("key" + i)));
        long hash = hashOf(replica.sessions());

        List<SessionList.Row> rows = replica.list(ALL).sessions();

        assertThat(rows).map(SessionList.Row::id).containsExactly(holder, waiter);
        assertThat(rows).map(SessionList.Row::holdingCount).containsExactly(13L, 1L);
        assertThat(rows).map(SessionList.Row::idleMillis).containsExactly(0L, 12L);
        assertThat(rows.get(0).holdings()).hasSize(SessionList.MAX_SHOWN);
        assertThat(rows.get(1).holdings()).map(Holding::kind).containsExactly(Holding.Kind.WAIT);
        assertThat(replica.list(new SessionList.Query(0, bytes("job0"))).sessions())
                .map(SessionList.Row::id)
                .containsExactly(holder);
        assertThat(hashOf(replica.sessions())).isEqualTo(hash);
    }

    @Test
    void theHoldingsOfOneSessionAreListedInParts() {
        long holder = hold(replica, 2).get(0);
        IntStream.range(0, 12).forEach(i -> replica.apply(holder, ephemeral("key" + i)));

        List<SessionList.Row> rest = replica.list(new SessionList.Query(0, new byte[0], SessionList.MAX_SHOWN))
                .sessions();

        assertThat(rest).map(SessionList.Row::holdingCount).containsExactly(13L);
        assertThat(rest.get(0).holdings())
                .map(Holding::name)
                .hasSize(3)
                .doesNotContainAnyElementsOf(replica.list(ALL).sessions().get(0).holdings().stream()
                        .map(Holding::name)
                        .toList());
    }

    @Test
    void aLongListHasPages() {
        LimitedReplica many = new LimitedReplica(Levels.FOURTH, 0, 2_000);
        List<Long> holders = hold(many, 1_500);

        List<Long> listed = new ArrayList<>();
        for (Optional<SessionList.Query> next = Optional.of(ALL); next.isPresent(); ) {
            SessionList page = many.list(next.get());
            assertThat(page.encode()).hasSizeLessThan(SessionList.MAX_BYTES + 100);
            page.sessions().forEach(row -> listed.add(row.id()));
            next = page.next(ALL);
        }

        assertThat(listed).isEqualTo(holders);
    }

    private static List<Long> hold(LimitedReplica replica, int count) {
        List<Long> holders = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            holders.add(replica.open());
            assertThat(replica.outcome(holders.get(i), acquire("job" + i))).isEqualTo("DONE");
        }
        return holders;
    }

    /** Each command makes its session a holder. Counts how often the host asks about a session. */
    private static final class LookedAt implements SessionMachine, Holdings {
        private final Set<Long> holders = new HashSet<>();
        private int looks;

        @Override
        public byte[] apply(Origin origin, byte[] command) {
            holders.add(origin.session());
            return command;
        }

        @Override
        public void sessionEnded(Origin origin) {
            holders.remove(origin.session());
        }

        @Override
        public boolean isHolder(long session) {
            return holders().contains(session);
        }

        @Override
        public Set<Long> holders() {
            looks++;
            return holders;
        }

        @Override
        public boolean mayHold(long session, byte[] command) {
            return true;
        }

        @Override
        public Stream<Holding> heldBy(long session) {
            return Stream.empty();
        }

        @Override
        public long nextExpiry() {
            return NEVER;
        }

        @Override
        public void expire(Origin origin) {}

        @Override
        public byte[] query(byte[] query) {
            return query;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }
}
