package io.balsa.role.replica;

import io.balsa.journal.Journal;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.apply.Applier;
import io.balsa.machine.context.AppliedIndex;
import io.balsa.machine.snapshot.SnapshotWriter;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Local;
import io.balsa.protocol.reply.AdminReply.Begun;
import io.balsa.protocol.reply.Alarm;
import io.balsa.role.state.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Removes deleted and overwritten data from all files of this server, in any role. Each step leaves a folder that
 * ordinary snapshots and compaction could have left, so a crash needs no recovery of its own: the purge begins again.
 * Commands go on meanwhile.
 *
 * <p>An operator's purge drops the whole log. One by the deadline drops the entries before a cut that the {@link
 * PurgeSchedule} has made earlier.
 */
final class Purge {

    /** A purge that no operator has asked for goes on without a new entry after this time. */
    private static final Duration ENTRY_WAIT = Duration.ofSeconds(5);

    /** A purge that still waits for an entry after this time says so in the log, once. */
    private static final Duration LONG_WAIT = Duration.ofMinutes(1);

    /** The pause after a failure doubles at most this often. */
    private static final int MOST_DOUBLINGS = 6;

    /** One failure may be a backup in the way. So many in a row raise the alarm. */
    private static final int ALARMING_FAILURES = 2;

    /** What a run is for. */
    private enum Cause {
        OPERATOR,
        DEADLINE,
        /** Only a snapshot without deleted data is needed, and no file is removed. */
        BACKUP
    }

    /** What a run waits for, in this order. No cause needs all of the steps. */
    private enum Step {
        NONE,
        /** A new entry is applied, at which all that has expired leaves the state, such as the replies of sessions. */
        ENTRY,
        /** The engine rewrites its tables. */
        STATE,
        /** The log is cut: it continues in a new file. */
        SEGMENT,
        /** A snapshot covers the segments before the cut. */
        SNAPSHOT,
        OLD_SNAPSHOTS,
        /** The older snapshots could not be deleted, for instance because a backup reads one. Only that is repeated. */
        HELD_UP,
        OLD_SEGMENTS
    }

    private record Waiter(long index, Consumer<Optional<String>> then) {}

    private final Node node;
    private final AppliedIndex applied;
    private final PurgeSchedule schedule;
    private final PurgeAlarm alarm;
    private final List<Waiter> waiters = new ArrayList<>();

    /** The highest index that an operator has asked for. */
    private long requested;

    private Step step = Step.NONE;
    private long run;
    private long reportedRun;
    private Cause cause = Cause.BACKUP;
    private long begunAt;

    /** This run removes what the entries up to here have deleted. */
    private long upTo;

    /** The last entry that this run drops. */
    private long cut;

    /** Only the log still has what the entries up to here have deleted, so one snapshot serves several cuts. */
    private long cleanUpTo;

    /** The entry that the step {@code ENTRY} or {@code SNAPSHOT} needs. */
    private long needed;

    private boolean awaitsSnapshot;
    private Optional<String> obstacle = Optional.empty();
    private String lastFailure = "";
    private long failedAt;
    private int failures;

    /** Only a start sets a redo log aside, so requests look at the disk only while there is one. */
    private Optional<String> keptRedoLog;

    Purge(Node node, AppliedIndex applied, HostedMachines machines) {
        this.node = node;
        this.applied = applied;
        this.alarm = new PurgeAlarm(node, machines);
        this.schedule =
                new PurgeSchedule(node, applied, () -> alarm.uncheckedMachine().isEmpty());
        this.keptRedoLog = node.workers().storage().keptRedoLog();
    }

    /** Begins the purge that an operator asks for, and says how far it is. */
    Begun request(AdminRequest.Purge request, Placement placement) {
        if (request.index() > node.log().last().index() + 1) {
            return underWay(request, 0);
        }
        long begun = request.index() > requested ? request.index() : 0;
        if (begun > 0) {
            node.recorder().adminRequested(request, "purge");
            requested = begun;
            step = step == Step.HELD_UP ? Step.NONE : step;
            obstacle = Optional.empty();
        }
        tick();
        if (schedule.isPurged(request.index())) {
            return keptFiles(placement.alarms())
                    .or(placement::leftover)
                    .map(kept -> Answers.refused(request, kept))
                    .orElseGet(() -> Answers.begun(request, begun));
        }
        return obstacle.map(reason -> Answers.refused(request, reason)).orElseGet(() -> underWay(request, begun));
    }

    private Begun underWay(AdminRequest.Purge request, long begun) {
        String reason =
                applied.get() < request.index() ? "it has not caught up with its leader" : "it is still at work";
        return new Begun(request.request(), begun, Optional.of(Begun.Refusal.NOT_READY), reason);
    }

    /** Names files beside the main group's folder that may be the only copy of some entries. */
    private Optional<String> keptFiles(List<Alarm> alarms) {
        keptRedoLog = keptRedoLog.flatMap(any -> node.workers().storage().keptRedoLog());
        return alarms.stream()
                .filter(alarm -> alarm.name().equals(Alarm.FOLDER_KEPT))
                .map(alarm -> alarm.problem() + "; " + alarm.nextStep())
                .findFirst()
                .or(() -> keptRedoLog.map(file -> file + " in its data folder may have the only copy of some entries;"
                        + " see shards-operations.md#the-redo-log"));
    }

    /** See {@link io.balsa.role.state.Replica#takeCleanSnapshot}. */
    void takeCleanSnapshot(long index, Consumer<Optional<String>> then) {
        waiters.add(new Waiter(index, then));
        obstacle = Optional.empty();
        tick();
    }

    /** Returns the index of an entry that the leader should append, if it has not. */
    Optional<Long> wantedEntry() {
        long index = Math.max(requested, step == Step.ENTRY || step == Step.SNAPSHOT ? needed : 0);
        long last = node.log().last().index();
        return index > last ? Optional.of(last + 1) : Optional.empty();
    }

    /** Returns whether a snapshot that no operator has asked for may replace the log. */
    boolean mayReplaceLog() {
        return alarm.uncheckedMachine().isEmpty();
    }

    Optional<Alarm> alarm() {
        boolean keepsFailing = failures >= ALARMING_FAILURES && (isRequested() || schedule.untilDue() == 0);
        return alarm.of(schedule, keepsFailing ? Optional.of(lastFailure) : schedule.cutObstacle());
    }

    long untilWork() {
        return Math.min(untilStep(), schedule.untilTick());
    }

    private long untilStep() {
        if (obstacle.isPresent()) {
            return node.clock().until(pause(), failedAt);
        }
        return step != Step.NONE || !waiters.isEmpty() || isRequested() ? 0 : schedule.untilDue();
    }

    private Duration pause() {
        return node.settings().snapshots().retry().multipliedBy(1L << Math.clamp(failures - 1, 0, MOST_DOUBLINGS));
    }

    private boolean isRequested() {
        return requested > 0 && !schedule.isPurged(requested);
    }

    void tick() {
        schedule.tick();
        if (untilStep() == 0 && !failsOnLostFolder()) {
            obstacle = Optional.empty();
            proceed();
        }
    }

    /** The open files of a lost folder may be the only copy, so they stay. */
    private boolean failsOnLostFolder() {
        boolean isLost = node.hasLostFolder();
        if (isLost) {
            run++;
            step = Step.NONE;
            fail("its data folder is lost");
        }
        return isLost;
    }

    private void proceed() {
        if (step == Step.NONE || (step == Step.HELD_UP && !waiters.isEmpty())) {
            step = Step.NONE;
            begin();
        }
        if (step == Step.ENTRY && (applied.get() >= needed || !node.clock().isWithin(ENTRY_WAIT, begunAt))) {
            compactState();
        } else if (step == Step.SNAPSHOT || step == Step.HELD_UP) {
            takeSnapshot();
        }
    }

    private void begin() {
        run++;
        begunAt = node.clock().now();
        if (applied.get() >= requested && isRequested()) {
            cause = Cause.OPERATOR;
            compactState();
        } else if (schedule.untilDue() == 0) {
            beginByDeadline();
        } else if (waiters.stream().anyMatch(waiter -> waiter.index() <= applied.get())) {
            cause = Cause.BACKUP;
            compactState();
        }
    }

    private void beginByDeadline() {
        cause = Cause.DEADLINE;
        cut = schedule.dueIndex();
        if (cleanUpTo >= cut && waiters.isEmpty()) {
            dropSegments();
        } else {
            needed = node.log().last().index() + 1;
            step = Step.ENTRY;
        }
    }

    private void dropSegments() {
        step = Step.OLD_SEGMENTS;
        node.workers().journal().tell(new Journal.EndPurge(run, cut));
    }

    private void compactState() {
        step = Step.STATE;
        upTo = applied.get();
        node.workers().applier().tell(new Applier.CompactState(run));
    }

    void onStep(Local.PurgeStep done) {
        if (done.run() == PurgeSchedule.CUT) {
            schedule.onCut(done);
        } else if (done.run() == run && !failsOnLostFolder()) {
            onOwnStep(done);
        }
    }

    private void onOwnStep(Local.PurgeStep done) {
        if (step == Step.OLD_SNAPSHOTS
                && done.index() < node.logCompaction().last().index()
                && done.obstacle().isPresent()) {
            takeSnapshot(); // a newer one was published in the meantime
        } else if (done.obstacle().isPresent()) {
            onObstacle(done.obstacle().get());
        } else if (step == Step.STATE && cause == Cause.OPERATOR) {
            step = Step.SEGMENT;
            needed = done.index();
            node.workers().journal().tell(new Journal.BeginSegment(Optional.of(run)));
        } else if (step == Step.STATE || step == Step.SEGMENT) {
            needed = Math.max(step == Step.SEGMENT ? needed : 0, done.index());
            cut = step == Step.SEGMENT ? done.index() : cut;
            step = Step.SNAPSHOT;
            takeSnapshot();
        } else if (step == Step.OLD_SNAPSHOTS) {
            cleanUpTo = upTo;
            dropSegments();
        } else {
            finish();
        }
    }

    /** Old files that stay are no obstacle to a clean snapshot, so the next run begins at once if one is awaited. */
    private void onObstacle(String reason) {
        boolean isCleanUp = step == Step.OLD_SNAPSHOTS || step == Step.OLD_SEGMENTS;
        // In the end a whole run is repeated, because only a new snapshot replaces a damaged one.
        step = step == Step.OLD_SNAPSHOTS && failures < MOST_DOUBLINGS ? Step.HELD_UP : Step.NONE;
        if (!isCleanUp || waiters.isEmpty()) {
            fail(reason);
        }
    }

    private void takeSnapshot() {
        if (hasSnapshot()) {
            step = cause == Cause.BACKUP ? Step.NONE : Step.OLD_SNAPSHOTS;
            if (cause != Cause.BACKUP) {
                node.workers()
                        .writer()
                        .tell(new SnapshotWriter.KeepOnly(
                                run, node.logCompaction().last()));
            }
            answer(upTo, Optional.empty()); // last, because a waiter may ask for the next snapshot
        } else if (!awaitsSnapshot && applied.get() >= needed) {
            awaitsSnapshot = true;
            node.logCompaction().take(cause == Cause.OPERATOR, this::onSnapshotEnded);
        } else if (!awaitsSnapshot && reportedRun != run && !node.clock().isWithin(LONG_WAIT, begunAt)) {
            reportedRun = run;
            warn("it has not applied entry " + needed + ", which needs a leader and no poison command");
        }
    }

    private boolean hasSnapshot() {
        return node.logCompaction().last().index() >= needed;
    }

    /** After a failure an operator's purge stays at this step, because each new run would add a segment to the log. */
    private void onSnapshotEnded(Optional<String> refusal) {
        awaitsSnapshot = false;
        if (step == Step.SNAPSHOT && hasSnapshot()) {
            takeSnapshot();
        } else if (step == Step.SNAPSHOT && refusal.isPresent()) {
            step = cause == Cause.OPERATOR ? step : Step.NONE;
            fail("it takes no snapshot: " + refusal.get());
        }
    }

    private void finish() {
        step = Step.NONE;
        failures = 0;
        long index = cause == Cause.OPERATOR ? upTo : cut;
        node.workers().applier().tell(new Applier.ForgetChanges(index));
        if (cause == Cause.OPERATOR) {
            // The snapshot counts as a change after a restart, so the mark includes it if nothing has changed since.
            schedule.onPurgedEarly(
                    applied.lastChange() > upTo
                            ? upTo
                            : node.logCompaction().last().index(),
                    begunAt);
        } else {
            schedule.onPurged(cut);
        }
        node.logger().info("{} has purged what was deleted up to index {}", node.id(), index);
    }

    private void fail(String reason) {
        if (cause != Cause.BACKUP || node.hasLostFolder()) {
            obstacle = Optional.of(reason);
            lastFailure = reason;
            failedAt = node.clock().now();
            failures++;
            warn(reason);
        }
        answer(Long.MAX_VALUE, Optional.of(reason));
    }

    private void warn(String reason) {
        node.logger().warn("{} still has deleted data in its files, because {}", node.id(), reason);
    }

    private void answer(long index, Optional<String> failure) {
        List<Waiter> due =
                waiters.stream().filter(waiter -> waiter.index() <= index).toList();
        waiters.removeAll(due);
        due.forEach(waiter -> waiter.then().accept(failure));
    }

    /** The leader's snapshot has replaced the state and its files, so the purge begins again. */
    void onInstalled() {
        run++;
        step = Step.NONE;
        obstacle = Optional.empty();
        cleanUpTo = 0;
        schedule.onInstalled();
    }
}
