package io.balsa.journal;

import io.balsa.InternalApi;
import io.balsa.dispatch.ActorLog;
import io.balsa.measure.Stopwatch;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.Invariant;
import io.balsa.protocol.Local;
import io.balsa.storage.HistoryStore;
import io.balsa.storage.PurgeMark;
import io.balsa.storage.RedoMark;
import io.balsa.storage.SegmentedLog;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageFullException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;

/**
 * The actor that writes the log. Everything that queued up while it was busy becomes one write, one sync and one {@link
 * Local.Persisted}. The journal of a shard leaves the last two to the {@link RedoWriter} when it can.
 *
 * <p>Spawn it on {@code raft.journal-dispatcher}, because it blocks on disk operations. The raft actor limits how much
 * it sends. When the disk fails, this actor fails; its parent watches it, and nothing is acknowledged after that. A
 * full disk is not a failure, neither for entries nor for a truncation: the journal keeps what it has received, reports
 * {@link Local.StorageFull} to the raft actor, and tries again at intervals.
 */
@InternalApi
public final class Journal extends AbstractBehavior<Journal.Command> {
    /**
     * Largest batch in bytes. More is written as several batches, so that reading back never loads too much at once.
     */
    private static final int BATCH_BYTES = 256 << 10;

    /**
     * After a pause of this length the journal writes a seal, which records how far the log is synced. An idle journal
     * writes nothing else.
     */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private static final long NO_CUT = Long.MAX_VALUE;

    private final SegmentedLog log;
    private final ActorRef<? super Local> raft;
    private final Duration fullRetry;
    private final Stopwatch stopwatch;
    private final Logger logger;
    private final TimerScheduler<Command> timers;
    private final ActorRef<SegmentMaintenance.Command> maintenance;
    private final Optional<RedoClient> redo;
    private final List<Entries> buffer = new ArrayList<>();
    private long epoch;

    /** The index from which the log must be truncated before anything is appended. */
    private long cutFrom = NO_CUT;

    /** The entry after which the log must begin, once it has been reset and before any other change. */
    private Optional<EntryId> base = Optional.empty();

    private boolean full;
    private String shortage = "";
    private boolean preparing;
    private Optional<Compact> lastCompact = Optional.empty();

    /** Changes of the log, in the order in which they happen, and the journal's messages to itself. */
    public sealed interface Command {}

    /**
     * Appends entries, which follow all that were sent before.
     *
     * @param epoch epoch of the log, repeated in the answer
     */
    public record Append(long epoch, Entries entries) implements Command {}

    /**
     * Removes the entry at {@code fromIndex} and all after it (§5.3).
     *
     * @param epoch epoch of the log from now on; the remaining entries are acknowledged again, with this epoch
     */
    public record Truncate(long epoch, long fromIndex) implements Command {}

    /**
     * Removes the whole log, because a durable snapshot that ends at {@code base} replaces it (§7).
     *
     * @param epoch epoch of the log from now on
     */
    public record Restart(long epoch, EntryId base) implements Command {}

    /**
     * Drops the oldest segments, because a durable snapshot covers everything up to {@code index} (§7). Answered by
     * {@link Local.Compacted} if any were dropped.
     *
     * @param keepBytes how many bytes of the log to keep in any case
     * @param neededFrom the first entry that a member has not applied
     * @param neededBytes how many bytes of the log to keep for that member, unless the disk is full
     */
    public record Compact(long index, long keepBytes, long neededFrom, long neededBytes) implements Command {
        /** Creates a request that keeps no extra entries for a member that lags. */
        public Compact(long index, long keepBytes) {
            this(index, keepBytes, Long.MAX_VALUE, 0);
        }
    }

    /** Saves that an entry of the synced log is committed. Entries do not wait for that. Not answered. */
    public record SaveCommitted(HistoryStore store, EntryId entry) implements Command {}

    /**
     * Begins a segment, so that a {@link Compact} can drop all present entries. Answered by {@link Local.SegmentBegun}.
     *
     * @param purge the run that cuts the log; gets a {@link Local.PurgeStep} with the index before the cut instead
     */
    public record BeginSegment(Optional<Long> purge) implements Command {}

    /** Cuts the log like a {@link BeginSegment}, but later entries wait for the new file. */
    public record CutNow(long run) implements Command {}

    /** Removes the entries before a cut from all files and the redo log. Answered by a {@link Local.PurgeStep}. */
    public record EndPurge(long run, long cut) implements Command {}

    /** Not answered. */
    public record SaveMark(Storage storage, PurgeMark mark) implements Command {}

    /** The file for a new segment is ready, if there was room. */
    record Prepared(Optional<Long> purge, Optional<String> obstacle) implements Command {}

    /** The redo log takes this journal's entries once its folder has this mark. */
    record Admitted(RedoMark mark) implements Command {}

    enum Signal implements Command {
        FLUSH,
        /** The redo log asks the journal to sync its own segment. */
        SYNC,
        /** The redo log is lost. */
        LEAVE,
        SEAL,
        RETRY,
        SPARE_READY,
        SPARE_REFUSED
    }

    private record Setup(
            SegmentedLog log,
            ActorRef<? super Local> raft,
            Duration fullRetry,
            Stopwatch stopwatch,
            Function<ActorRef<Command>, Optional<RedoClient>> redo) {}

    private Journal(ActorContext<Command> context, TimerScheduler<Command> timers, Setup setup) {
        super(context);
        this.logger = ActorLog.unlessOff(context.getLog(), context);
        this.timers = timers;
        this.log = setup.log();
        this.raft = setup.raft();
        this.fullRetry = setup.fullRetry();
        this.stopwatch = setup.stopwatch();
        this.redo = setup.redo().apply(context.getSelf());
        this.epoch = log.epoch();
        this.maintenance = context.spawn(SegmentMaintenance.create(log), "spares", DispatcherSelector.blocking());
        context.watch(maintenance);
    }

    /**
     * @param log the recovered log; from now on only this actor writes it
     * @param raft receives {@link Local.Persisted}, {@link Local.Compacted} and {@link Local.StorageFull}
     * @param fullRetry interval between attempts on a full disk
     * @param stopwatch measures how long syncs take, and how many entries each makes durable
     */
    public static Behavior<Command> create(
            SegmentedLog log, ActorRef<? super Local> raft, Duration fullRetry, Stopwatch stopwatch) {
        return create(new Setup(log, raft, fullRetry, stopwatch, self -> Optional.empty()));
    }

    /** Returns the journal of a shard, which shares its syncs with the other shards of the node. */
    public static Behavior<Command> ofShard(
            Storage storage, SharedSync redo, ActorRef<? super Local> raft, Duration fullRetry, Stopwatch stopwatch) {
        return create(new Setup(
                storage.log(),
                raft,
                fullRetry,
                stopwatch,
                self -> Optional.of(new RedoClient(redo, storage, self, raft, stopwatch))));
    }

    private static Behavior<Command> create(Setup setup) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new Journal(context, timers, setup)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Append.class, this::onAppend)
                .onMessage(Truncate.class, this::onTruncate)
                .onMessage(Restart.class, this::onRestart)
                .onMessage(Compact.class, this::onCompact)
                .onMessage(SaveCommitted.class, save -> maintain(new SegmentMaintenance.SaveCommitted(save)))
                .onMessage(BeginSegment.class, this::onBeginSegment)
                .onMessage(CutNow.class, this::onCutNow)
                .onMessage(Prepared.class, this::onPrepared)
                .onMessage(EndPurge.class, this::onEndPurge)
                .onMessage(SaveMark.class, save -> maintain(new SegmentMaintenance.SaveMark(save)))
                .onMessageEquals(Signal.FLUSH, this::onFlush)
                .onMessage(Admitted.class, admitted -> onAdmitted(admitted.mark()))
                .onMessageEquals(Signal.SYNC, this::onSyncAsked)
                .onMessageEquals(Signal.LEAVE, this::onLeaveAsked)
                .onMessageEquals(Signal.RETRY, this::onRetry)
                .onMessageEquals(Signal.SEAL, this::onSeal)
                .onMessageEquals(Signal.SPARE_READY, this::onSpareReady)
                .onMessageEquals(Signal.SPARE_REFUSED, this::onSpareRefused)
                .onSignal(ChildFailed.class, this::onChildFailed)
                .onSignal(PostStop.class, stop -> onStop())
                .build();
    }

    /**
     * Buffers the entries. The flush message goes to the end of the mailbox, so all entries before it become part of
     * the same write.
     */
    private Behavior<Command> onAppend(Append append) {
        Invariant.check(append.epoch() >= epoch, "%s comes after epoch %s", append, epoch);
        epoch = append.epoch();
        if (buffer.isEmpty() && !full) {
            getContext().getSelf().tell(Signal.FLUSH);
        }
        buffer.add(append.entries());
        return this;
    }

    private Behavior<Command> onTruncate(Truncate truncate) {
        Invariant.check(truncate.epoch() > epoch, "%s comes after epoch %s", truncate, epoch);
        epoch = truncate.epoch();
        buffer.replaceAll(entries -> entries.upTo(truncate.fromIndex() - 1));
        buffer.removeIf(Entries::isEmpty);
        cutFrom = Math.min(cutFrom, truncate.fromIndex());
        if (!applyCut()) {
            noteRoom(false);
        }
        return this;
    }

    private Behavior<Command> onRestart(Restart restart) {
        Invariant.check(restart.epoch() > epoch, "%s comes after epoch %s", restart, epoch);
        epoch = restart.epoch();
        buffer.clear();
        cutFrom = NO_CUT;
        base = Optional.of(restart.base());
        if (!applyCut()) {
            noteRoom(false);
        }
        return this;
    }

    private Behavior<Command> onCompact(Compact compact) {
        lastCompact = Optional.of(new Compact(compact.index(), compact.keepBytes()));
        EntryId before = log.base();
        if (base.isEmpty()) {
            log.compact(Math.min(compact.index(), compact.neededFrom() - 1), compact.keepBytes());
            log.compact(compact.index(), Math.max(compact.keepBytes(), compact.neededBytes()));
        }
        if (!log.base().equals(before)) {
            maintenance.tell(new SegmentMaintenance.RemoveDropped());
            raft.tell(new Local.Compacted(log.base()));
        }
        return this;
    }

    private Behavior<Command> maintain(SegmentMaintenance.Command command) {
        maintenance.tell(command);
        return this;
    }

    private Behavior<Command> onBeginSegment(BeginSegment begin) {
        return maintain(
                new SegmentMaintenance.PrepareNow(begin.purge(), getContext().getSelf()));
    }

    private Behavior<Command> onCutNow(CutNow cut) {
        return onPrepared(new Prepared(Optional.of(cut.run()), log.purge().beginCut()));
    }

    private Behavior<Command> onPrepared(Prepared prepared) {
        onFlush();
        Optional<String> obstacle = prepared.obstacle().or(this::beginSegment);
        prepared.purge().ifPresent(_ -> log.purge().endCut());
        raft.tell(prepared.purge()
                .<Local>map(run -> new Local.PurgeStep(run, log.last().index(), obstacle))
                .orElseGet(Local.SegmentBegun::new));
        return this;
    }

    private Optional<String> beginSegment() {
        boolean begun = !full && log.purge().beginSegment();
        return begun ? Optional.empty() : Optional.of("its disk is full; free some space");
    }

    private Behavior<Command> onEndPurge(EndPurge end) {
        onCompact(new Compact(end.cut(), 0));
        Optional<String> kept = log.purge().confirmDropped(end.cut());
        Consumer<Optional<String>> finish = obstacle -> maintenance.tell(
                new SegmentMaintenance.EndPurge(new Local.PurgeStep(end.run(), end.cut(), obstacle), raft));
        redo.filter(_ -> kept.isEmpty()).ifPresentOrElse(shared -> shared.erase(finish), () -> finish.accept(kept));
        return this;
    }

    /** Carries out a pending reset or truncation. Returns false when the disk has no room for it. */
    private boolean applyCut() {
        if (cutFrom == NO_CUT && base.isEmpty()) {
            return true;
        }
        try {
            if (redo.isPresent()) {
                redo.get().leave();
            }
            if (base.isPresent()) {
                log.restart(epoch, base.get());
                base = Optional.empty();
            }
            if (cutFrom != NO_CUT) {
                log.truncateFrom(epoch, cutFrom);
            }
        } catch (StorageFullException e) {
            shortage = e.getMessage();
            return false;
        }
        cutFrom = NO_CUT;
        raft.tell(new Local.Persisted(epoch, log.last()));
        return true;
    }

    private Behavior<Command> onFlush() {
        redo.ifPresent(RedoClient::collectReceipts);
        boolean ready = applyCut();
        EntryId before = log.last();
        boolean enough = ready && write();
        if (!log.last().equals(before)) {
            persist(log.last().index() - before.index());
            prepareSpare();
            timers.startSingleTimer(Signal.SEAL, PAUSE);
        }
        noteRoom(enough);
        return this;
    }

    private void persist(long entries) {
        Local.Persisted persisted = new Local.Persisted(epoch, log.last());
        if (redo.isPresent() && redo.get().handOver(persisted, entries)) {
            return;
        }
        long begin = stopwatch.now();
        redo.ifPresentOrElse(RedoClient::syncAlone, log::sync);
        long end = stopwatch.now();
        stopwatch.measures().synced(end, end - begin, entries);
        raft.tell(persisted);
    }

    private Behavior<Command> onAdmitted(RedoMark mark) {
        redo.orElseThrow().onAdmitted(mark);
        return this;
    }

    /** A seal says only how far the segment itself is synced, so that the log is sound even without the redo log. */
    private Behavior<Command> onSyncAsked() {
        redo.orElseThrow().syncAlone();
        timers.startSingleTimer(Signal.SEAL, PAUSE);
        return this;
    }

    private Behavior<Command> onLeaveAsked() {
        redo.orElseThrow().leaveIfPossible();
        timers.startSingleTimer(Signal.SEAL, PAUSE);
        return this;
    }

    /**
     * Writes the buffered entries. Returns false when the disk has no room for all of them; the rest stays buffered.
     */
    private boolean write() {
        try {
            while (!buffer.isEmpty()) {
                List<Entries> batch = buffer.subList(0, batchLength());
                log.append(epoch, batch);
                batch.clear();
            }
            return true;
        } catch (StorageFullException e) {
            shortage = e.getMessage();
            return false;
        }
    }

    private int batchLength() {
        int length = 1;
        int bytes = buffer.get(0).bytes();
        while (length < buffer.size() && bytes + buffer.get(length).bytes() <= BATCH_BYTES) {
            bytes += buffer.get(length).bytes();
            length++;
        }
        return length;
    }

    private void noteRoom(boolean enough) {
        if (full == enough) {
            full = !enough;
            if (full) {
                logger.warn("no room for more of the log: {}", shortage);
            }
            stopwatch.measures().noteRoom(stopwatch.now(), enough);
            raft.tell(new Local.StorageFull(full));
        }
        if (full) {
            timers.startSingleTimer(Signal.RETRY, fullRetry);
        }
    }

    /**
     * Tries again after the disk was full. Prepares a segment even when nothing is buffered, because the raft actor
     * sends no entries until there is room.
     */
    private Behavior<Command> onRetry() {
        log.keepFrom(Long.MAX_VALUE); // a backup gives way, and fails if it loses entries
        lastCompact.ifPresent(this::onCompact);
        try {
            if (applyCut()) {
                log.prepareSpare();
                return onFlush();
            }
        } catch (StorageFullException e) {
            shortage = e.getMessage(); // handled below, like a truncation without room
        }
        noteRoom(false);
        return this;
    }

    private Behavior<Command> onSeal() {
        redo.ifPresent(RedoClient::collectReceipts);
        log.seal();
        if (redo.filter(RedoClient::isWaiting).isPresent()) {
            timers.startSingleTimer(Signal.SEAL, PAUSE);
        }
        return this;
    }

    private void prepareSpare() {
        if (!preparing && log.wantsSpare()) {
            preparing = true;
            maintenance.tell(
                    new SegmentMaintenance.Prepare(getContext().getSelf().narrow()));
        }
    }

    private Behavior<Command> onSpareReady() {
        preparing = false;
        return this;
    }

    /** Waits before the next attempt, which could otherwise fill the disk completely again and again. */
    private Behavior<Command> onSpareRefused() {
        timers.startSingleTimer(Signal.SPARE_READY, fullRetry);
        return this;
    }

    /** Writes and syncs the rest, and seals the log, so that recovery knows how far it was synced. */
    private Behavior<Command> onStop() {
        try {
            if (cutFrom == NO_CUT && base.isEmpty()) {
                write();
            }
            log.sync();
            log.seal();
            log.sync();
            log.recordEnd();
            redo.ifPresent(RedoClient::close);
        } catch (StorageException e) {
            logger.debug("the rest of the log could not be written", e);
            redo.ifPresent(RedoClient::abandon);
        }
        return this;
    }

    /** Fails with the child's exception, because a disk failure there has the same consequences as one here. */
    private Behavior<Command> onChildFailed(ChildFailed failure) {
        throw failure.cause() instanceof RuntimeException cause ? cause : new IllegalStateException(failure.cause());
    }
}
