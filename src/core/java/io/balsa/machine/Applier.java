package io.balsa.machine;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.Invariant;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.model.Snapshot;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Local;
import io.balsa.protocol.LogRead;
import io.balsa.protocol.Subscription;
import io.balsa.threads.ActorLog;
import io.balsa.threads.SharingExecutor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;

/**
 * The actor that hosts the state machine. It applies committed entries once and in order, and answers the clients that
 * wait for them (Rules for Servers, All Servers: "If commitIndex &gt; lastApplied: increment lastApplied, apply
 * log[lastApplied]", §5.3).
 *
 * <p>User code runs only on this actor's thread. If it throws while applying a command, this actor stops and the
 * process ends, because a replica that missed an entry must not continue; see {@link PoisonCommands}.
 */
@InternalApi
public final class Applier extends AbstractBehavior<Applier.Command> {
    private static final int PAGE_BYTES = 1024 * 1024;

    private final Parts parts;
    private final TimerScheduler<Command> timers;
    private final Sessions sessions;
    private final PendingReplies replies;
    private final QueriesAwaitingApply queries;
    private final LogPageReader logPageReader;
    private final Subscriptions subscriptions;
    private final MachineSnapshots snapshots;
    private final Digester digester;
    private final PoisonCommands poison;
    private final StoreHost store;
    private final StoreFileCheck fileCheck;
    private final ReplicatedState state;
    private final Runnable suspend;
    private final WaitingTimer waitingTimer;
    private final Deque<Committed> backlog = new ArrayDeque<>();
    private long commitIndex;
    private long lastApplied;

    /** First index of the entries that are being read from disk; 0 when none are. */
    private long fetching;

    /** Messages for the applier. */
    public sealed interface Command {}

    /**
     * Applies all entries up to {@code commitIndex}, which are committed. Answered with one {@link Local.Applied} when
     * they are applied. The sender should keep only a few of these messages unanswered, so that they never fill the
     * applier's mailbox.
     *
     * @param blocks entries in the order of the log. The applier reads missing entries before, between and after them
     *     from the log files. It ignores entries that are applied already or above {@code commitIndex}
     * @param waiting clients whose <em>first</em> entry is committed by this message, in the order of the log. Their
     *     last entry may be committed by a later message; if another leader's entry replaces it, their request is
     *     rejected
     */
    public record Committed(long commitIndex, List<Entries> blocks, List<Waiting> waiting) implements Command {}

    /**
     * A client that waits until its entries are applied. The payload of the entries determines the type of the answer.
     *
     * @param first the first of the client's consecutive entries
     * @param last the last of them, which has the same term
     * @param client receives one answer for all of them
     * @param request number of the client's request
     */
    public record Waiting(EntryId first, EntryId last, Client client, long request) {}

    /**
     * Queries the state machine once everything up to {@code readIndex} is applied; 0 means at once. The sender must
     * have added the query to {@link UnansweredQueries}.
     *
     * @param arrivedAt when the server has received it, by {@link Parts#nanos}
     */
    public record Query(long readIndex, ClientRequest.Query query, long arrivedAt) implements Command {
        /** Returns whether the client no longer waits for the answer. */
        boolean isAbandoned(long now) {
            return (now - arrivedAt) / 1_000_000 >= query.timeoutMillis().orElse(Long.MAX_VALUE);
        }
    }

    /** Starts a subscription, or restarts that of the same subscriber at another index. */
    public record Subscribe(ClientRequest.Subscribe request) implements Command {}

    /**
     * Replaces the state by that of a newer snapshot (Figure 13). Answered with one {@link Local.Applied}, like {@link
     * Committed}.
     */
    public record Install(Snapshot snapshot) implements Command {}

    /**
     * Takes a snapshot now. The raft actor receives the same messages as for a snapshot that the {@link
     * io.balsa.machine.snapshot.SnapshotPolicy policy} triggers.
     */
    public record TakeSnapshot() implements Command {}

    /**
     * Reports that the snapshot in progress was saved or has failed.
     *
     * @param size its size in bytes; empty when it has failed
     */
    public record SnapshotEnded(OptionalLong size) implements Command {}

    /** A committed configuration names these commands as skipped. */
    public record Skip(List<Long> indexes) implements Command {}

    /** Says whether the state is known to be wrong, so that no query may be answered. */
    public record Suspended(boolean suspended) implements Command {}

    /** Requests a hash of the replicated state; see {@link Hashed}. */
    public record GetHash(ActorRef<Hashed> replyTo) implements Command {}

    /**
     * A hash by which replicas can be compared.
     *
     * @param appliedIndex the last index applied to the hashed state
     * @param hash hash of the sessions and the machine's snapshot; equal on all servers at the same index
     */
    public record Hashed(long appliedIndex, long hash) {}

    /** Runs code of a test that reads the state machine, between two commands. */
    public record Inspect(Runnable action) implements Command {}

    /** Entries from the log reader. */
    private record PageFound(LogRead.Found found) implements Command {}

    /** A subscriber's confirmation. */
    private record Confirmed(Subscription.Processed processed) implements Command {}

    /** Repeats a read of entries that were not on disk yet. */
    record ReadAgain(LogPageReader.PageRequest request) implements Command {}

    /** The result of work on another thread. */
    record Resume(Runnable action) implements Command {}

    /** A client has received large answers; see {@link AnswersInFlight}. */
    record Receipt(long number) implements Command {}

    /** Timers of the applier. */
    enum Tick implements Command {
        /** Time to look for silent subscribers. */
        SUBSCRIBERS,
        /** Time to answer queries that have waited long enough, and to look how long readers have taken. */
        WAITING_QUERIES,
        /** A failed snapshot may be tried again. */
        SNAPSHOT,
        /** The digests in progress are done. */
        DIGESTED,
        /** Time to try a command again that the machine has failed on. */
        POISON,
        /** The store has written something, or has failed. */
        STORE_NEWS,
        /** Time to look how much room the disk has for the store. */
        STORE_ROOM,
        /** Time to check another file of the store. */
        STORE_CHECK
    }

    /**
     * The dependencies of an applier.
     *
     * @param reader reads the log files
     * @param raft receives {@link Local.Applied} and the messages about snapshots
     * @param applied publishes the applied index to other threads
     * @param queries counts the queries that are not answered yet
     * @param recovered the last entry of the log at the server's start
     * @param nanos the server's monotonic clock
     */
    public record Parts(
            StateMachine machine,
            ActorRef<? super LogRead.Read> reader,
            ActorRef<? super Local> raft,
            AppliedIndex applied,
            UnansweredQueries queries,
            Settings.Subscriptions subscriptions,
            SnapshotParts snapshots,
            DiskParts disk,
            EntryId recovered,
            LongSupplier nanos) {}

    private Applier(ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
        super(context);
        this.parts = parts;
        this.sessions = new Sessions(parts.machine());
        Logger log = ActorLog.unlessOff(context.getLog(), context);
        AnswersInFlight inFlight = AnswersInFlight.of(context, parts);
        this.replies = new PendingReplies(inFlight);
        Background background = new Background(context);
        this.store = new StoreHost(parts, background);
        this.fileCheck = new StoreFileCheck(parts, background, timers);
        this.queries = new QueriesAwaitingApply(parts, sessions, store, background, inFlight, log);
        this.suspend = () -> queries.setSuspended(true);
        this.logPageReader =
                new LogPageReader(parts.reader(), context.messageAdapter(LogRead.Found.class, PageFound::new), timers);
        this.subscriptions = new Subscriptions(
                parts, logPageReader, timers, context.messageAdapter(Subscription.Processed.class, Confirmed::new));
        this.digester = new Digester(parts, sessions, context.getSelf(), log);
        VersionChanges versions = new VersionChanges(parts.machine(), log);
        this.poison = new PoisonCommands(parts, sessions, versions, store, timers, log);
        this.snapshots = new MachineSnapshots(parts, sessions, poison, digester, store, log);
        this.state = new ReplicatedState(parts, sessions, replies, poison, versions, store);
        this.waitingTimer = new WaitingTimer(timers, queries);
        this.timers = timers;
    }

    /** An actor that fails in its start gets no {@link PostStop}, so the engine is closed here then. */
    private Behavior<Command> start() {
        try {
            store.start();
            poison.replay().start();
            parts.snapshots().newest().ifPresent(this::restore);
            store.poll(lastApplied);
        } catch (RuntimeException | Error failure) {
            close();
            throw failure;
        }
        if (store.isInUse()) {
            fileCheck.start();
            watchRoom();
        }
        return this;
    }

    /**
     * Creates an applier for a machine that has applied nothing yet. It restores the newest snapshot first, if there is
     * one.
     */
    public static Behavior<Command> create(Parts parts) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new Applier(context, timers, parts).start()));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Committed.class, this::onCommitted)
                .onMessage(Query.class, query -> serve(() -> queries.ask(query, lastApplied)))
                .onMessage(Receipt.class, receipt -> serve(() -> queries.confirmed(receipt.number())))
                .onMessage(PageFound.class, page -> run(() -> logPageReader.found(page.found())))
                .onMessage(ReadAgain.class, again -> run(() -> logPageReader.again(again.request())))
                .onMessage(Subscribe.class, subscribe -> run(() -> subscriptions.add(subscribe.request())))
                .onMessage(Confirmed.class, confirmed -> run(() -> subscriptions.confirm(confirmed.processed())))
                .onMessageEquals(Tick.SUBSCRIBERS, () -> run(subscriptions::tick))
                .onMessage(Install.class, this::onInstall)
                .onMessage(TakeSnapshot.class, take -> run(snapshots::take))
                .onMessage(SnapshotEnded.class, this::onSnapshotEnded)
                .onMessageEquals(Tick.SNAPSHOT, () -> run(snapshots::retry))
                .onMessageEquals(Tick.WAITING_QUERIES, () -> run(waitingTimer::tick))
                .onMessageEquals(Tick.DIGESTED, () -> run(snapshots::digested))
                .onMessageEquals(Tick.POISON, () -> advanceAfter(poison::allowRetry))
                .onMessage(Resume.class, resume -> serve(resume.action()))
                .onMessageEquals(Tick.STORE_NEWS, () -> advanceAfter(this::pollStore))
                .onMessageEquals(Tick.STORE_ROOM, () -> advanceAfter(this::retryStore))
                .onMessageEquals(Tick.STORE_CHECK, () -> run(fileCheck::next))
                .onSignal(PostStop.class, stop -> run(this::close))
                .onMessage(Inspect.class, inspect -> run(inspect.action()))
                .onMessage(Skip.class, skip -> advanceAfter(() -> poison.announce(skip.indexes(), lastApplied)))
                .onMessage(Suspended.class, replica -> run(() -> queries.setSuspended(replica.suspended())))
                .onMessage(
                        GetHash.class,
                        get -> run(() -> get.replyTo().tell(new Hashed(lastApplied, digester.hashAll()))))
                .build();
    }

    private void close() {
        store.close();
        poison.replay().close();
    }

    private Behavior<Command> run(Runnable action) {
        action.run();
        return this;
    }

    private Behavior<Command> onCommitted(Committed committed) {
        for (Waiting waiting : committed.waiting()) {
            Invariant.check(waiting.first().index() > lastApplied, "%s came after %s", waiting, lastApplied);
            replies.expect(waiting, committed.commitIndex());
        }
        commitIndex = Math.max(commitIndex, committed.commitIndex());
        backlog.addLast(committed);
        advance();
        return this;
    }

    /** Installs a snapshot. Requests that waited for entries it includes are handled as if those had been applied. */
    private Behavior<Command> onInstall(Install install) {
        long index = install.snapshot().last().index();
        if (index > lastApplied) {
            restore(install.snapshot());
            fetching = 0;
            replies.skipTo(index);
            publish(false);
        }
        parts.raft().tell(new Local.Applied(lastApplied));
        advance();
        return this;
    }

    private void restore(Snapshot snapshot) {
        state.restore(snapshot, snapshots);
        if (store.awaited().isPresent()) {
            watchRoom();
        }
        parts.applied().uses(sessions.usage());
        lastApplied = snapshot.last().index();
        poison.restored(lastApplied, snapshot.members());
        commitIndex = Math.max(commitIndex, lastApplied);
        parts.applied().advance(lastApplied);
        subscriptions.skipTo(lastApplied);
    }

    private void watchRoom() {
        store.measure();
        timers.startTimerWithFixedDelay(Tick.STORE_ROOM, parts.disk().fullRetry());
    }

    private void pollStore() {
        store.poll(lastApplied);
        store.measure();
    }

    private void retryStore() {
        store.awaited().ifPresentOrElse(this::restore, store::retry);
        snapshots.takeIfDue();
        pollStore();
    }

    private Behavior<Command> advanceAfter(Runnable action) {
        action.run();
        return run(this::advance);
    }

    private Behavior<Command> onSnapshotEnded(SnapshotEnded ended) {
        snapshots.ended(ended.size());
        if (ended.size().isEmpty()) {
            timers.startSingleTimer(Tick.SNAPSHOT, parts.snapshots().limits().retry());
        }
        return this;
    }

    /** Runs an action after which queries may begin to wait. */
    private Behavior<Command> serve(Runnable action) {
        action.run();
        waitingTimer.startIfNeeded();
        return this;
    }

    /** Applies the backlog until it is empty, entries must be read from disk, or a command cannot be applied. */
    private void advance() {
        while (!backlog.isEmpty() && fetching == 0 && !isHeld()) {
            Committed first = backlog.getFirst();
            for (Entries block : first.blocks()) {
                apply(block.upTo(first.commitIndex()));
            }
            publish(backlog.size() == 1);
            if (lastApplied >= first.commitIndex()) {
                backlog.removeFirst();
                parts.raft().tell(new Local.Applied(lastApplied));
            } else if (!isHeld()) {
                fetch(first);
            }
        }
    }

    private boolean isHeld() {
        return poison.isHeld() || store.isHeld();
    }

    /** Reads the entries between the last applied one and the next one in memory. */
    private void fetch(Committed committed) {
        long end = committed.commitIndex();
        for (Entries block : committed.blocks()) {
            if (block.first().index() > lastApplied) {
                end = Math.min(end, block.first().index() - 1);
            }
        }
        long from = lastApplied + 1;
        fetching = from;
        logPageReader.read(from, end, PAGE_BYTES, page -> onFetched(from, page.entries()));
    }

    /**
     * Applies entries that were read from disk. Ignores them if a snapshot that includes them was installed meanwhile.
     */
    private void onFetched(long from, Entries entries) {
        if (from != fetching) {
            return;
        }
        Invariant.check(!entries.isEmpty(), "entry %s is committed but not in the log", from, "");
        fetching = 0;
        apply(entries);
        if (isHeld()) {
            publish(false);
        }
        advance();
    }

    /** Applies the entries of the block that are next. Does nothing when entries before them are missing. */
    private void apply(Entries block) {
        try {
            if (store.isUsable()) {
                applyPastSuspect(block);
            }
        } catch (RuntimeException e) {
            store.requireDamage(e); // the block is half applied, and only a snapshot can follow
        }
    }

    private void applyPastSuspect(Entries block) {
        long suspect = poison.suspect();
        if (suspect != 0) {
            applyNext(block.upTo(suspect - 1));
            retryIfNext(block, suspect);
        }
        if (poison.suspect() == 0) {
            applyNext(block);
        }
    }

    private void retryIfNext(Entries block, long suspect) {
        Entries one = block.from(suspect).upTo(suspect);
        if (lastApplied == suspect - 1 && !one.isEmpty()) {
            poison.retry(() -> applyNext(one));
        }
    }

    private void applyNext(Entries block) {
        Entries due = block.from(lastApplied + 1);
        if (due.isEmpty() || due.first().index() > lastApplied + 1) {
            return;
        }
        due.forEach(entry -> applyOrStop(entry, due));
        lastApplied = due.last().index();
        snapshots.applied(due);
        subscriptions.applied(due, commitIndex);
    }

    /**
     * Turns an {@link Error} into an exception that stops the actor. Pekko lets an actor continue after some errors,
     * and this one would continue with a machine that has applied half an entry.
     */
    private void applyOrStop(LogEntry entry, Entries block) {
        try {
            snapshots.applied(entry);
            state.apply(entry, suspend);
            if (entry.payload() instanceof Payload.Verify) {
                digester.digest(entry.id(), block, snapshots.isInProgress());
            }
        } catch (Error fatal) {
            throw new IllegalStateException("the state machine has failed at index " + entry.index(), fatal);
        }
    }

    /**
     * Publishes the applied index before it sends answers, so that a client with an answer never sees a lower index.
     *
     * @param last whether the applier will apply nothing more before its next message
     */
    private void publish(boolean last) {
        parts.applied().advance(lastApplied);
        parts.applied().expiresAt(sessions.nextExpiry());
        parts.applied().uses(sessions.usage());
        store.requireHeap(parts.applied().usage().onDisk());
        store.poll(lastApplied);
        if (last && queries.isEmpty() && !snapshots.isDue()) {
            SharingExecutor.userCodeHasEnded();
        }
        poison.replay().appliedThrough(lastApplied);
        replies.send();
        queries.serve(lastApplied);
        waitingTimer.startIfNeeded();
        snapshots.takeIfDue();
    }
}
