package io.balsa.machine.apply;

import io.balsa.InternalApi;
import io.balsa.dispatch.ActorLog;
import io.balsa.dispatch.SharingExecutor;
import io.balsa.machine.context.ApplierContext;
import io.balsa.machine.context.ApplierMessage;
import io.balsa.machine.context.ApplierParts;
import io.balsa.machine.context.Task;
import io.balsa.machine.disk.StoreHost;
import io.balsa.machine.query.AnswersInFlight;
import io.balsa.machine.query.PendingQuery;
import io.balsa.machine.query.QueriesAwaitingApply;
import io.balsa.machine.replica.Digester;
import io.balsa.machine.replica.PoisonCommands;
import io.balsa.machine.session.Sessions;
import io.balsa.machine.version.VersionChanges;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.Invariant;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.model.SkipCause;
import io.balsa.model.Snapshot;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Local;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The actor that hosts the state machine. It applies committed entries once and in order, and answers the clients that
 * wait for them (Rules for Servers, All Servers: "If commitIndex &gt; lastApplied: increment lastApplied, apply
 * log[lastApplied]", §5.3).
 *
 * <p>Commands run only on this actor's thread; queries on disk, digests and frozen snapshots run on others. If the
 * machine throws while it applies a command, this actor stops and with it the node, because a replica that missed an
 * entry must not continue; see {@link PoisonCommands}.
 */
@InternalApi
public final class Applier extends AbstractBehavior<ApplierMessage> implements StoreHost.OnApplier {
    private static final int PAGE_BYTES = 1024 * 1024;

    private final ApplierParts parts;
    private final Sessions sessions;
    private final PendingReplies replies;
    private final QueriesAwaitingApply queries;
    private final LogPageReader logPageReader;
    private final Subscriptions subscriptions;
    private final MachineSnapshots snapshots;
    private final Digester digester;
    private final PoisonCommands poison;
    private final StoreHost store;
    private final ReplicatedState state;
    private final Runnable suspend;
    private final Deque<Committed> backlog = new ArrayDeque<>();
    private long commitIndex;
    private long lastApplied;

    /** First index of the entries that are being read from disk; 0 when none are. */
    private long fetching;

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
    public record Committed(long commitIndex, List<Entries> blocks, List<Waiting> waiting) implements ApplierMessage {}

    /**
     * A client that waits until its entries are applied. The payload of the entries determines the type of the answer.
     *
     * @param first the first of the client's consecutive entries
     * @param last the last of them, which has the same term
     * @param client receives one answer for all of them
     * @param request number of the client's request
     * @param withheldRoom the bytes that a refusal for the quota names as kept for groups that are out of reach
     */
    public record Waiting(EntryId first, EntryId last, Client client, long request, long withheldRoom) {}

    /** Starts a subscription, or restarts that of the same subscriber at another index. */
    public record Subscribe(ClientRequest.Subscribe request) implements ApplierMessage {}

    /**
     * Replaces the state by that of a newer snapshot (Figure 13). Answered with one {@link Local.Applied}, like {@link
     * Committed}.
     */
    public record Install(Snapshot snapshot) implements ApplierMessage {}

    /**
     * Takes a snapshot now. The raft actor receives the same messages as for a snapshot that the {@link
     * io.balsa.machine.snapshot.SnapshotPolicy policy} triggers.
     */
    public record TakeSnapshot() implements ApplierMessage {}

    /** Like {@link TakeSnapshot}, but it fails for {@link io.balsa.machine.snapshot.UncheckedSnapshots}. */
    public record TakeCheckedSnapshot() implements ApplierMessage {}

    /**
     * Removes what has been deleted or overwritten so far from the state on disk, if there is any. Answered by a {@link
     * Local.PurgeStep} with the index from which on a snapshot of this server has none of it.
     */
    public record CompactState(long run) implements ApplierMessage {}

    /** Makes the machines forget their history of changes up to this index, which watchers could still read. */
    public record ForgetChanges(long index) implements ApplierMessage {}

    /**
     * Reports that the snapshot in progress was saved or has failed.
     *
     * @param size its size in bytes; empty when it has failed
     */
    public record SnapshotEnded(OptionalLong size) implements ApplierMessage {}

    /** A committed configuration names these commands as skipped. */
    public record Skip(List<Long> indexes, List<SkipCause> causes) implements ApplierMessage {}

    /** Looks for stashed commands whose clients have gone. Answered with {@link Local.Abandoned}. */
    public record FindAbandoned(long term) implements ApplierMessage {}

    /** Says whether the state is known to be wrong, so that no query may be answered. */
    public record Suspended(boolean suspended) implements ApplierMessage {}

    /** Names the machines that other members have, and this server lacks. */
    public record MachinesMissing(Set<String> names) implements ApplierMessage {}

    /** This server no longer leads and may get no more entries, so the queries that wait for a change are refused. */
    public record LeadershipEnded() implements ApplierMessage {}

    private Applier(ActorContext<ApplierMessage> actor, TimerScheduler<ApplierMessage> timers, ApplierParts parts) {
        super(actor);
        ApplierContext context = new ApplierContext(parts, actor, timers, ActorLog.unlessOff(actor.getLog(), actor));
        AnswersInFlight inFlight = AnswersInFlight.of(context);
        VersionChanges versions = new VersionChanges(parts.machine(), context.log());
        this.parts = parts;
        this.sessions = new Sessions(parts.machine());
        this.replies = new PendingReplies(inFlight);
        this.store = new StoreHost(context, this);
        this.logPageReader = new LogPageReader(context);
        this.subscriptions = new Subscriptions(context, logPageReader);
        this.digester = new Digester(context, sessions, this::takeSnapshotIfDue);
        this.poison = new PoisonCommands(context, sessions, versions, store, this::advance);
        this.state = new ReplicatedState(context, sessions, replies, poison, versions, store);
        this.snapshots = new MachineSnapshots(context, sessions, poison, digester, store, state.entries());
        this.queries =
                new QueriesAwaitingApply(context, sessions, state.entries().ignored(), store, inFlight);
        this.suspend = () -> queries.setSuspended(true);
    }

    /**
     * Starts the store and restores the newest snapshot. If that fails, it closes the store itself, because an actor
     * that fails during its start gets no {@link PostStop}.
     */
    private Behavior<ApplierMessage> start() {
        try {
            store.start();
            state.replay().start();
            parts.snapshots().newest().ifPresent(this::restore);
            store.poll();
        } catch (RuntimeException | Error failure) {
            close();
            throw failure;
        }
        store.watch();
        return this;
    }

    /**
     * Creates an applier for a machine that has applied nothing yet. It restores the newest snapshot first, if there is
     * one.
     */
    public static Behavior<ApplierMessage> create(ApplierParts parts) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new Applier(context, timers, parts).start()));
    }

    @Override
    public Receive<ApplierMessage> createReceive() {
        return newReceiveBuilder()
                .onMessage(Committed.class, this::onCommitted)
                .onMessage(PendingQuery.class, query -> run(() -> queries.ask(query, lastApplied)))
                .onMessage(Task.class, task -> run(task.action()))
                .onMessage(AnswersInFlight.Receipt.class, receipt -> run(() -> queries.confirmed(receipt.number())))
                .onMessage(Subscribe.class, subscribe -> run(() -> subscriptions.add(subscribe.request())))
                .onMessage(Install.class, this::onInstall)
                .onMessage(TakeSnapshot.class, take -> run(() -> snapshots.request(false)))
                .onMessage(TakeCheckedSnapshot.class, take -> run(() -> snapshots.request(true)))
                .onMessage(CompactState.class, compact -> run(() -> snapshots.compactState(compact.run(), lastApplied)))
                .onMessage(ForgetChanges.class, forget -> run(() -> state.forgetChanges(forget.index())))
                .onMessage(SnapshotEnded.class, ended -> run(() -> snapshots.ended(ended.size())))
                .onMessage(Skip.class, this::onSkip)
                .onMessage(MachinesMissing.class, now -> run(() -> snapshots.setMissingMachines(now.names())))
                .onMessage(Suspended.class, replica -> run(() -> queries.setSuspended(replica.suspended())))
                .onMessage(LeadershipEnded.class, ended -> run(queries::refuseWaitingForChange))
                .onMessage(
                        FindAbandoned.class, find -> run(() -> state.effects().findAbandoned(find.term())))
                .onMessage(Digester.GetHash.class, get -> run(() -> digester.answer(get, lastApplied)))
                .onSignal(PostStop.class, stop -> run(this::close))
                .build();
    }

    private void close() {
        store.close();
        state.replay().close();
    }

    private Behavior<ApplierMessage> run(Runnable action) {
        action.run();
        return this;
    }

    private Behavior<ApplierMessage> onCommitted(Committed committed) {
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
    private Behavior<ApplierMessage> onInstall(Install install) {
        long index = install.snapshot().last().index();
        if (index > lastApplied) {
            restore(install.snapshot());
            fetching = 0;
            replies.skipTo(index);
            publish(false);
        }
        parts.raft().tell(new Local.Applied(lastApplied));
        return run(this::advance);
    }

    @Override
    public void restore(Snapshot snapshot) {
        state.restore(snapshot, snapshots);
        parts.applied().uses(sessions.usage());
        lastApplied = snapshot.last().index();
        parts.applied().changedAt(state.lastChange(), state.entries().lastDeletion());
        state.replay().restored(lastApplied);
        poison.restored(lastApplied, snapshot.members());
        commitIndex = Math.max(commitIndex, lastApplied);
        parts.applied().advance(lastApplied);
        state.effects().applied(lastApplied);
        subscriptions.skipTo(lastApplied);
    }

    private Behavior<ApplierMessage> onSkip(Skip skip) {
        poison.announce(skip.indexes(), skip.causes(), lastApplied);
        return run(this::advance);
    }

    @Override
    public long lastApplied() {
        return lastApplied;
    }

    @Override
    public void takeSnapshotIfDue() {
        snapshots.takeIfDue();
    }

    /** Applies the backlog until it is empty, entries must be read from disk, or a command cannot be applied. */
    @Override
    public void advance() {
        while (!backlog.isEmpty() && fetching == 0 && !isBlocked()) {
            Committed first = backlog.getFirst();
            for (Entries block : first.blocks()) {
                apply(block.upTo(first.commitIndex()));
            }
            publish(backlog.size() == 1);
            if (lastApplied >= first.commitIndex()) {
                backlog.removeFirst();
                parts.raft().tell(new Local.Applied(lastApplied));
            } else if (!isBlocked()) {
                fetch(first);
            }
        }
    }

    private boolean isBlocked() {
        return poison.isBlocked() || store.isBlocked();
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
        if (isBlocked()) {
            publish(false);
        }
        advance();
    }

    /** Applies the entries of the block that are next. Does nothing when entries before them are missing. */
    private void apply(Entries block) {
        try {
            if (store.isUsable()
                    && (!poison.hasSuspect() || poison.getPast(block, this::applyNext, this::lastApplied))) {
                applyNext(block);
            }
        } catch (RuntimeException e) {
            store.requireDamage(e); // the block is half applied, and only a snapshot can follow
        }
    }

    private void applyNext(Entries block) {
        Entries due = block.from(lastApplied + 1);
        if (due.isEmpty() || due.first().index() > lastApplied + 1) {
            return;
        }
        due.forEach(entry -> applyOrStop(entry, due));
        lastApplied = due.last().index();
        parts.applied().changedAt(state.lastChange(), state.entries().lastDeletion());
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
        parts.applied().uses(sessions.usage()); // first, so that it is never older than the index
        parts.applied().advance(lastApplied);
        parts.applied().expiresAt(sessions.nextExpiry());
        state.effects().applied(lastApplied);
        store.requireHeap(parts.applied().usage().onDisk());
        store.poll();
        if (last && queries.isEmpty() && !snapshots.isDue()) {
            SharingExecutor.userCodeHasEnded();
        }
        state.replay().appliedThrough(lastApplied);
        replies.send(); // queries may take long, and must not delay the replies
        queries.serve(lastApplied);
        snapshots.takeIfDue();
    }
}
