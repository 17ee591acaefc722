package io.balsa.journal;

import io.balsa.InternalApi;
import io.balsa.dispatch.ActorLog;
import io.balsa.storage.RedoLog;
import io.balsa.storage.RedoMark;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageFullException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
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
 * The actor that writes a node's {@link RedoLog}. What the journals of all shards have sent while it was busy becomes
 * one write and one sync. No timer waits for more.
 *
 * <p>A journal can always sync its own segment instead, and is asked to when the redo log or the disk has no room, and
 * before its records are overwritten. When the disk fails, this actor fails, and the node with it.
 */
@InternalApi
public final class RedoWriter extends AbstractBehavior<RedoWriter.Command> {
    private static final Duration LOOK_INTERVAL = Duration.ofSeconds(10);

    private final RedoFolder folder;
    private final TimerScheduler<Command> timers;
    private final Logger logger;
    private final Map<ActorRef<Journal.Command>, Member> members = new LinkedHashMap<>();
    private final Map<ActorRef<Journal.Command>, String> applicants = new LinkedHashMap<>();
    private final Deque<Write> waiting = new ArrayDeque<>();

    /** The members with records in the current half that may be in no synced segment, and those in the other half. */
    private Set<Member> inThisHalf = new LinkedHashSet<>();

    private Set<Member> inOtherHalf = new LinkedHashSet<>();
    private Optional<RedoLog> log = Optional.empty();
    private long stamps;

    /** The requests that wait for the next turn to the other half, and those that wait for its release. */
    private final List<Erase> beforeTurn = new ArrayList<>();

    private final List<Erase> afterTurn = new ArrayList<>();

    private boolean isFlushDue;
    private boolean isGivenUp;

    /** The messages of journals, and the actor's messages to itself. */
    public sealed interface Command {}

    /** Answered by {@link Journal.Admitted} once the redo log exists. */
    record Join(ActorRef<Journal.Command> journal, String group) implements Command {}

    /** Makes bytes durable that follow all that the journal has sent or synced before, and then runs the receipt. */
    record Write(ActorRef<Journal.Command> journal, RedoLog.Stamped record, Runnable receipt) implements Command {}

    /** The journal has synced its segment, and acknowledged all that it had sent here. */
    record Synced(ActorRef<Journal.Command> journal) implements Command {}

    /** The journal has synced its segment, and sends nothing more under its stamp. */
    record Leave(ActorRef<Journal.Command> journal) implements Command {}

    /** Overwrites all records that were sent before, and then passes on the obstacle, if there was one. */
    record Erase(Consumer<Optional<String>> then) implements Command {}

    enum Signal implements Command {
        /** A journal has failed, and will never sync what it has sent here. */
        ABANDON,
        CREATE,
        FLUSH,
        LOOK
    }

    /** A journal whose folder has a mark of this redo log. */
    private static final class Member {
        private final ActorRef<Journal.Command> journal;

        /** Whether one of its writes was refused. Until it has synced, a later one would leave a gap. */
        private boolean isBehind;

        Member(ActorRef<Journal.Command> journal) {
            this.journal = journal;
        }
    }

    private RedoWriter(ActorContext<Command> context, TimerScheduler<Command> timers, RedoFolder folder) {
        super(context);
        this.folder = folder;
        this.timers = timers;
        this.logger = ActorLog.unlessOff(context.getLog(), context);
    }

    /** Returns the actor, which blocks on disk operations. It creates the file when the first journal joins. */
    public static Behavior<Command> create(RedoFolder folder) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new RedoWriter(context, timers, folder)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Write.class, this::onWrite)
                .onMessageEquals(Signal.FLUSH, this::onFlush)
                .onMessage(Synced.class, synced -> onSynced(synced.journal()))
                .onMessage(Join.class, this::onJoin)
                .onMessage(Leave.class, this::onLeave)
                .onMessage(Erase.class, this::onErase)
                .onMessageEquals(Signal.CREATE, this::admit)
                .onMessageEquals(Signal.ABANDON, () -> giveUp("must keep the entries of a shard that has failed"))
                .onMessageEquals(Signal.LOOK, this::onLook)
                .onSignal(PostStop.class, stop -> onStop())
                .build();
    }

    private Behavior<Command> onJoin(Join join) {
        if (isGivenUp) {
            return this;
        }
        applicants.put(join.journal(), join.group());
        return timers.isTimerActive(Signal.CREATE) ? this : admit();
    }

    private Behavior<Command> admit() {
        try {
            log = log.isPresent() ? log : Optional.of(createLog());
        } catch (StorageFullException full) {
            timers.startSingleTimer(Signal.CREATE, LOOK_INTERVAL);
            return this;
        } catch (IOException failed) {
            throw new StorageException("cannot create the redo log in " + folder.disk(), failed);
        }
        applicants.forEach((journal, group) -> {
            members.put(journal, new Member(journal));
            long stamp = RedoMark.stamp(group, ++stamps);
            journal.tell(
                    new Journal.Admitted(new RedoMark(folder.name(), log.get().id(), stamp)));
        });
        applicants.clear();
        return this;
    }

    private RedoLog createLog() throws IOException {
        RedoLog created = folder.create();
        if (created.isGuarded()) {
            timers.startTimerWithFixedDelay(Signal.LOOK, LOOK_INTERVAL);
        }
        return created;
    }

    private Behavior<Command> onWrite(Write write) {
        waiting.add(write);
        flushLater();
        return this;
    }

    /** The message goes to the end of the mailbox, so all writes before it become part of the same block. */
    private void flushLater() {
        if (!isFlushDue && !waiting.isEmpty()) {
            isFlushDue = true;
            getContext().getSelf().tell(Signal.FLUSH);
        }
    }

    private Behavior<Command> onFlush() {
        List<Write> block = nextBlock();
        isFlushDue = false;
        if (!block.isEmpty() && append(block)) {
            block.forEach(write -> inThisHalf.add(members.get(write.journal())));
            block.forEach(write -> write.receipt().run());
        } else {
            block.forEach(this::refuse);
        }
        flushLater();
        return this;
    }

    private List<Write> nextBlock() {
        int capacity = log.orElseThrow().blockCapacity();
        List<Write> block = new ArrayList<>();
        int bytes = 0;
        while (!waiting.isEmpty()
                && (block.isEmpty() || bytes + waiting.element().record().bytes() <= capacity)) {
            Write next = waiting.remove();
            if (isGivenUp
                    || members.get(next.journal()).isBehind
                    || next.record().bytes() > capacity) {
                refuse(next);
            } else {
                block.add(next);
                bytes += next.record().bytes();
            }
        }
        return block;
    }

    /** Returns whether the block is durable. */
    private boolean append(List<Write> block) {
        List<RedoLog.Stamped> records = block.stream().map(Write::record).toList();
        try {
            if (!makeRoom(records.stream().mapToInt(RedoLog.Stamped::bytes).sum())) {
                return false;
            }
            log.orElseThrow().append(records);
        } catch (StorageFullException full) {
            return false;
        } catch (IOException failed) {
            throw new StorageException("cannot write to the redo log", failed);
        }
        onLook(); // a sync succeeds even on a deleted file
        return !isGivenUp;
    }

    private boolean makeRoom(int bytes) throws IOException {
        RedoLog redo = log.orElseThrow();
        if (inOtherHalf.isEmpty()) {
            redo.releaseOtherHalf();
            if (!redo.hasRoomFor(bytes)) {
                turnOver(redo);
            }
        }
        return redo.hasRoomFor(bytes);
    }

    private void turnOver(RedoLog redo) throws IOException {
        redo.turnOver();
        inOtherHalf = inThisHalf;
        inThisHalf = new LinkedHashSet<>();
        inOtherHalf.forEach(member -> member.journal.tell(Journal.Signal.SYNC));
    }

    private Behavior<Command> onErase(Erase erase) {
        beforeTurn.add(erase);
        return eraseIfSynced();
    }

    /** Records are overwritten as they always are: after their half was left, and their journals have synced. */
    private Behavior<Command> eraseIfSynced() {
        try {
            while (!(beforeTurn.isEmpty() && afterTurn.isEmpty()) && (isGivenUp || inOtherHalf.isEmpty())) {
                eraseStep();
            }
        } catch (StorageFullException full) {
            answerAll(Optional.of("the disk has no room to overwrite the redo log; free some space"));
        } catch (IOException failed) {
            throw new StorageException("cannot write to the redo log", failed);
        }
        return this;
    }

    private void eraseStep() throws IOException {
        if (log.filter(RedoLog::hasRecords).isEmpty()) {
            answerAll(Optional.empty());
        } else if (isGivenUp) {
            answerAll(Optional.of("the redo log is out of use, and cannot be overwritten; restart the node"));
        } else if (afterTurn.isEmpty()) {
            log.get().releaseOtherHalf();
            turnOver(log.get());
            afterTurn.addAll(beforeTurn);
            beforeTurn.clear();
        } else {
            log.get().releaseOtherHalf();
            log.get().eraseOlder();
            afterTurn.forEach(erase -> erase.then().accept(Optional.empty()));
            afterTurn.clear();
        }
    }

    private void answerAll(Optional<String> obstacle) {
        for (List<Erase> requests : List.of(afterTurn, beforeTurn)) {
            requests.forEach(erase -> erase.then().accept(obstacle));
            requests.clear();
        }
    }

    private void refuse(Write write) {
        Member member = members.get(write.journal());
        if (!member.isBehind) {
            member.isBehind = true;
            member.journal.tell(Journal.Signal.SYNC);
        }
    }

    private Behavior<Command> onSynced(ActorRef<Journal.Command> journal) {
        Member member = members.get(journal);
        if (member != null) {
            member.isBehind = false;
            waiting.removeIf(write -> write.journal().equals(journal));
            inThisHalf.remove(member);
            inOtherHalf.remove(member);
        }
        return eraseIfSynced();
    }

    private Behavior<Command> onLeave(Leave leave) {
        onSynced(leave.journal());
        members.remove(leave.journal());
        applicants.remove(leave.journal());
        return this;
    }

    private Behavior<Command> onLook() {
        return log.orElseThrow().isLost() ? giveUp("was removed or replaced") : this;
    }

    /** The shards do without the file. No new one is created, because the path may lead to another disk. */
    private Behavior<Command> giveUp(String reason) {
        if (!isGivenUp) {
            isGivenUp = true;
            logger.warn(
                    "The redo log in {} {}. Nothing is lost: each shard now syncs its own log, which is slower. Restart"
                            + " the node to get a new redo log",
                    folder.disk(),
                    reason);
            members.keySet().forEach(journal -> journal.tell(Journal.Signal.LEAVE));
            timers.cancel(Signal.LOOK);
        }
        return eraseIfSynced();
    }

    private Behavior<Command> onStop() throws IOException {
        if (log.isPresent()) {
            log.get().close();
        }
        return this;
    }
}
