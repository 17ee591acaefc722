package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.Settings;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.Alarm;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.server.Tuning;
import io.balsa.sim.shards.ShardedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The deadline removes deleted data from all files, and as little else as it can. */
final class PurgeDeadlineTest extends PurgingNodes {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final int LIMIT = (int) DEADLINE.toSeconds();

    /** Its snapshots drop the log all the time, so that the files of segments are reused. */
    private static final Tuning REUSING = Tuning.ORDINARY.withSnapshots(
            new Settings.Snapshots(64 << 10, 1, 64 << 10, 1000, 128 << 10, 1, 2, 4096, 4, SECOND, Long.MAX_VALUE));

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anIdleClusterPurgesByTheDeadlineAlthoughItsNodesRestart(boolean onDisk) {
        start(DEADLINE, onDisk);
        for (String group : List.of(MAIN, SHARD)) {
            put(group, KEY, VALUE);
            deleteKey(group);
        }
        for (int restarts = 0; restarts < 4; restarts++) {
            assertThat(filesWith(VALUE).isEmpty() && restarts < 3)
                    .as("purged early")
                    .isFalse();
            run(DEADLINE.dividedBy(5));
            cluster.nodes().forEach(ShardedNode::kill);
            cluster.bootAll();
        }
        run(DEADLINE.dividedBy(5));

        assertThat(filesWith("private-")).isEmpty();
    }

    @Test
    void membersPurgeOneAfterTheOtherAndLeaveAnUnchangedGroupAlone() {
        start(DEADLINE, true);
        run(DEADLINE);
        cluster.nodes().forEach(ShardedNode::kill);
        bootAll();
        put(SHARD, KEY, VALUE);
        deleteKey(SHARD);
        run(Duration.ofSeconds(5));
        List<Long> unchanged = operations(SET.group(0));

        List<Long> nodesWithValue = new ArrayList<>();
        for (long second = 5; second < DEADLINE.toSeconds(); second++) {
            run(Duration.ofSeconds(1));
            nodesWithValue.add(filesWith(VALUE).stream()
                    .map(file -> file.split("/", 2)[0])
                    .distinct()
                    .count());
        }
        assertThat(nodesWithValue.stream().distinct()).containsExactly(3L, 2L, 1L, 0L);
        run(Duration.ofSeconds(5));
        List<Long> purged = operations(SHARD);
        run(DEADLINE);

        assertThat(operations(SHARD)).isEqualTo(purged);
        assertThat(operations(SET.group(0))).isEqualTo(unchanged);
    }

    @ParameterizedTest
    @CsvSource({"main,false", "keys-1,true"})
    void underLoadTheLastHalfOfTheTimeStaysAndNothingOlderThanTheLimit(String group, boolean onDisk) {
        start(DEADLINE, onDisk);
        List<Long> indexes = new ArrayList<>();
        for (int second = 0; second < 2 * LIMIT; second++) {
            long began = now();
            put(group, KEY, valueOf(second));
            indexes.add(lastIndex(group));
            assertThat(firstIndexes(group))
                    .allMatch(first -> first <= indexes.get(Math.max(0, indexes.size() - LIMIT / 2)));
            assertThat(filesWith(valueOf(second - LIMIT - 1)))
                    .as("at %d s", second)
                    .isEmpty();
            assertThat(alarms(group)).isEmpty();
            run(SECOND.minusNanos(now() - began));
        }
    }

    @Test
    void noReusedFileKeepsAValueBehindTheEndOfItsEntries() {
        start(new Settings.Purging(DEADLINE, false, false), REUSING, false);
        boolean hasReused = false;
        for (int second = 0; second < 2 * LIMIT; second++) {
            long began = now();
            put(MAIN, KEY, "-".repeat(second < LIMIT / 2 ? 30_000 : 100) + valueOf(second));
            hasReused |= filesWith("private-").stream().anyMatch(file -> file.endsWith(".old"));
            assertThat(filesWith(valueOf(second - LIMIT - 1)))
                    .as("at %d s", second)
                    .isEmpty();
            run(SECOND.minusNanos(now() - began));
        }
        assertThat(hasReused).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newKeysCauseNoPurgeEvenAfterASnapshotAndARestart(boolean onDisk) {
        start(DEADLINE, onDisk);
        for (String group : List.of(MAIN, SHARD)) {
            put(group, "one", LIVE);
            snapshot(group);
            put(group, "two", LIVE);
            deleteKey(group);
        }
        cluster.nodes().forEach(ShardedNode::kill);
        bootAll();

        run(DEADLINE.multipliedBy(2));

        assertThat(cluster.nodes())
                .noneMatch(node ->
                        node.folder(MAIN).exists("purged") || node.folder(SHARD).exists("purged"));
    }

    @Test
    void aDeletionThatOnlyASnapshotCoversStillCountsAfterARestart() {
        start(Duration.ZERO, false);
        put(MAIN, KEY, VALUE);
        deleteKey(MAIN);
        snapshot(MAIN);
        cluster.nodes()
                .forEach(node ->
                        node.purgeWithin(DEADLINE, KEEPING_THE_LOG, false).kill());
        bootAll();

        run(DEADLINE);

        assertThat(filesWith("private-")).isEmpty();
    }

    @Test
    void nodesThatWereDownPastTheDeadlinePurgeAtOnceAndSpareTheirNewEntries() {
        start(DEADLINE, false);
        put(MAIN, KEY, VALUE);
        deleteKey(MAIN);
        run(SECOND);
        long last = lastIndex(MAIN);
        cluster.nodes().forEach(ShardedNode::kill);
        run(DEADLINE);

        bootAll();
        put(MAIN, "live", LIVE);
        run(DEADLINE.dividedBy(8));

        assertThat(filesWith("private-")).isEmpty();
        assertThat(firstIndexes(MAIN)).containsOnly(last + 1);
    }

    @Test
    void aShorterLimitSparesTheEntriesThatTheLongerOneHasNotCutOff() {
        start(Duration.ofDays(1), false);
        put(MAIN, KEY, VALUE);
        deleteKey(MAIN);
        run(DEADLINE);
        put(MAIN, "live", LIVE);
        cluster.nodes()
                .forEach(node ->
                        node.purgeWithin(DEADLINE, KEEPING_THE_LOG, false).kill());

        bootAll();
        run(DEADLINE.dividedBy(3));
        assertThat(firstIndexes(MAIN)).containsOnly(1L);

        run(DEADLINE.dividedBy(3));
        assertThat(filesWith("private-")).isEmpty();
    }

    @Test
    void aNodeKnowsTheLastCommandThatItHasDroppedEvenAfterARestart() {
        start(DEADLINE, false);
        put(MAIN, KEY, VALUE);
        deleteKey(MAIN);
        long command = lastIndex(MAIN);
        cluster.nodes().forEach(ShardedNode::kill);
        bootAll();
        run(DEADLINE.dividedBy(2));
        put(MAIN, "live", LIVE);
        run(DEADLINE.dividedBy(2));
        cluster.nodes().forEach(ShardedNode::kill);
        bootAll();

        assertThat(statuses(MAIN)).hasSize(3).allSatisfy(status -> {
            assertThat(status.firstIndex()).isGreaterThan(command + 1);
            assertThat(status.lastDroppedCommand(Optional.empty())).isEqualTo(command);
        });
    }

    @Test
    void aPurgeWithoutRoomRaisesAnAlarmUntilItSucceeds() {
        start(DEADLINE, false);
        put(MAIN, "large", "-".repeat(40_000));
        put(MAIN, KEY, VALUE);
        deleteKey(MAIN);
        run(DEADLINE.dividedBy(2));
        SimDisk disk = cluster.nodes().getFirst().folder(MAIN);
        disk.full(true);

        run(DEADLINE.dividedBy(2));
        assertThat(alarms(MAIN)).singleElement().asString().contains("purge-overdue", "keeps deleted data");

        disk.full(false);
        run(DEADLINE);
        assertThat(alarms(MAIN)).isEmpty();
        assertThat(filesWith("private-")).isEmpty();
    }

    @Test
    void withoutAChoiceTheLogStaysAndTheMainGroupRaisesAnAlarm() {
        start(new Settings.Purging(Duration.ZERO, true, false), KEEPING_THE_LOG, false);

        assertThat(alarms(MAIN)).hasSize(3).allMatch(alarm -> alarm.nextStep().contains("set raft.purge-within = 0"));
        assertThat(alarms(SHARD)).isEmpty();
    }

    private static String valueOf(int second) {
        return VALUE + "/" + second + "/";
    }

    private long now() {
        return cluster.environment().runtime().nanos();
    }

    private List<AdminReply.Status> statuses(String group) {
        return ask(group, AdminQuestion.Plain.STATUS, AdminReply.Status.class);
    }

    private List<Long> firstIndexes(String group) {
        return statuses(group).stream().map(AdminReply.Status::firstIndex).toList();
    }

    private List<Alarm> alarms(String group) {
        return statuses(group).stream()
                .flatMap(status -> status.alarms().stream())
                .toList();
    }
}
