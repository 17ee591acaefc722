package io.balsa.pekko;

import io.balsa.Applied;
import io.balsa.client.Connection;
import io.balsa.client.LogGapException;
import io.balsa.client.LogSubscription;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.protocol.AppliedCommands;
import io.balsa.threads.Waits;
import io.balsa.typed.protocol.Bookmark;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The applied commands of one state machine in one Raft group. The entries come from a {@link LogSubscription}.
 *
 * <p>The log also has repetitions and refused commands, and only the state before an entry tells whether it is one. So
 * this class asks the leader for the {@link AppliedCommands} whenever it has entries that the last answer does not
 * cover. Each call of {@link #next} takes one step: it asks, reads entries, or returns those that are covered.
 */
final class GroupCommands {
    /** The bits of a bookmark's source that always come from its entry. */
    private static final long OF_ENTRY = (1L << 27) - 1;

    private final Connection connection;
    private final String name;
    private final CommandFormat<?> format;

    /** Entries that have arrived and are not returned yet: at most one block of the log subscription. */
    private final Deque<LogEntry> unchecked = new ArrayDeque<>();

    private Optional<AppliedCommands> applied = Optional.empty();
    private Optional<LogSubscription> log = Optional.empty();

    /** The last entry that was returned, or the subscriber's bookmark. */
    private Bookmark reached;

    /** Whether the subscriber has asked for the oldest command, and no entry has arrived yet. */
    private boolean seeksOldest;

    /** Whether the entry of the subscriber's bookmark is still to be compared with it. */
    private boolean comparesBookmark;

    private boolean isClosed;

    /**
     * An entry that the subscription has passed.
     *
     * @param command empty unless the entry has an applied command of the state machine
     */
    record Entry(Bookmark bookmark, long term, Optional<byte[]> command) {}

    /** @param name names the log in messages */
    GroupCommands(Connection connection, String name, CommandFormat<?> format, Bookmark after) {
        this.connection = connection;
        this.name = name;
        this.format = format;
        this.seeksOldest = after.position() < 0;
        this.comparesBookmark = after.hasSource() && after.position() > 0;
        this.reached = seeksOldest ? bare(0) : after;
    }

    /** Returns the next entries, which may be none, or nothing when the program has closed the connection. */
    CompletionStage<Optional<List<Entry>>> next() {
        return Attempts.of(connection, Replies.begin(this::step));
    }

    private synchronized CompletionStage<List<Entry>> step() {
        if (isClosed) {
            return CompletableFuture.completedFuture(List.of());
        } else if (applied.isEmpty() || (!unchecked.isEmpty() && !isCovered(unchecked.getFirst()))) {
            byte[] query = new AppliedCommands.Query(reached.position() + 1, format.machine()).encode();
            return connection.read(query).thenApply(this::onAnswer);
        }
        return unchecked.isEmpty() ? read() : CompletableFuture.completedFuture(covered());
    }

    private boolean isCovered(LogEntry entry) {
        return entry.index() <= applied.orElseThrow().last();
    }

    private synchronized List<Entry> onAnswer(Applied reply) {
        AppliedCommands answer = AppliedCommands.decode(reply.reply());
        requireMachine(answer);
        long newest =
                unchecked.isEmpty() ? reached.position() : unchecked.getLast().index();
        if (reply.index() < newest
                || answer.generation() != applied.orElse(answer).generation()) {
            throw otherLog();
        }
        if (seeksOldest) {
            reached = bare(Math.max(reached.position(), answer.first() - 1));
        }
        applied = Optional.of(answer);
        return List.of();
    }

    private void requireMachine(AppliedCommands answer) {
        String machine = format.machine().isEmpty() ? "the main state machine" : "\"" + format.machine() + "\"";
        if (answer.names().isEmpty()) {
            throw refused("the nodes have no state machine called " + machine
                    + "; raft.machines or NamedMachines adds it where they are started");
        } else if (answer.isTyped() && !format.isTyped()) {
            throw refused(machine + " is a typed state machine: subscribe to its own commands");
        } else if (!answer.isTyped() && format.isTyped()) {
            throw refused(machine + " is not a typed state machine: subscribe to KeyValueCommand for the key-value"
                    + " store, or at the actor of the state machine or set that has these commands");
        }
    }

    private CompletionStage<List<Entry>> read() {
        if (log.isEmpty()) {
            long from = reached.position() + (comparesBookmark ? 0 : 1);
            log = Optional.of(LogSubscription.forCommandsOf(format.machine(), connection, from)
                    .inGeneration(applied.orElseThrow().generation()));
        }
        return log.get().next(BalsaStreams.WAIT).thenApply(this::onEntries).exceptionallyCompose(this::onLogFailure);
    }

    private synchronized List<Entry> onEntries(List<LogEntry> entries) {
        unchecked.addAll(entries);
        seeksOldest &= entries.isEmpty();
        if (comparesBookmark && !entries.isEmpty()) {
            comparesBookmark = false;
            if (!isBookmarkOfThisLog()) {
                throw otherLog();
            }
        }
        return List.of();
    }

    /** The log subscription passes over the bookmark's entry if that is dropped, and was no command for this reader. */
    private boolean isBookmarkOfThisLog() {
        long first = unchecked.getFirst().index();
        if (first == reached.position()) {
            return ((bookmarkOf(unchecked.removeFirst()).source() ^ reached.source()) & OF_ENTRY) == 0;
        }
        return first == reached.position() + 1 || withGeneration(reached).equals(reached);
    }

    /** The next step opens a new subscription, unless the failure is final. */
    private synchronized CompletionStage<List<Entry>> onLogFailure(Throwable failure) {
        log.ifPresent(LogSubscription::close);
        log = Optional.empty();
        if (Waits.causeOf(failure) instanceof LogGapException gap) {
            onGap(gap);
        } else if (!isClosed) {
            return CompletableFuture.failedFuture(failure);
        }
        return CompletableFuture.completedFuture(List.of());
    }

    private void onGap(LogGapException gap) {
        long next = reached.position() + 1;
        if (gap.firstAvailable() <= gap.firstMissing()) {
            throw otherLog();
        } else if (seeksOldest) {
            reached = bare(gap.firstAvailable() - 1);
        } else if (gap.lastCommand() >= next) {
            throw missing(
                    next, Math.max(gap.firstAvailable(), applied.orElseThrow().first()));
        }
        comparesBookmark = false; // a snapshot has replaced the bookmark's entry, but no command after it
    }

    /** Returns the commands that the last answer covers, and the last covered entry for the sake of its bookmark. */
    private List<Entry> covered() {
        List<Entry> entries = new ArrayList<>();
        while (!unchecked.isEmpty() && isCovered(unchecked.getFirst())) {
            LogEntry entry = unchecked.removeFirst();
            Optional<byte[]> command = commandIn(entry, applied.orElseThrow());
            reached = command.isPresent() ? bookmarkOf(entry) : withGeneration(bookmarkOf(entry));
            if (command.isPresent() || unchecked.isEmpty()) {
                entries.add(new Entry(reached, entry.term(), command));
            }
        }
        return entries;
    }

    /** The log may reach further back than the leader's knowledge. That matters only for a command of this machine. */
    private Optional<byte[]> commandIn(LogEntry entry, AppliedCommands answer) {
        Optional<byte[]> command = answer.names().stream()
                .flatMap(machine -> (machine.isEmpty() ? Optional.of(entry) : entry.forMachine(machine)).stream())
                .flatMap(own -> own.command().stream())
                .findFirst();
        if (command.isPresent() && entry.index() < answer.first()) {
            throw missing(entry.index(), answer.first());
        }
        return command.filter(any -> answer.wasApplied(entry.index()));
    }

    /**
     * Index and term identify an entry only within one history. Its log time and its session, which is a random number,
     * also tell it from the entries of another shard or cluster, and of a history that a restore has replaced.
     */
    private static Bookmark bookmarkOf(LogEntry entry) {
        long session = entry.payload() instanceof Payload.Command command ? command.session() : 0;
        return new Bookmark(entry.index(), Bookmark.sourceOf(session ^ entry.time() ^ (entry.term() << 40)));
    }

    /**
     * The bookmark of a set also names the entries that were passed in the other shards, which may be no commands. When
     * such an entry has been dropped, only the generation tells whether the log before it is the one that was read.
     */
    private Bookmark withGeneration(Bookmark bookmark) {
        long generation = Bookmark.sourceOf(applied.orElseThrow().generation() + 1);
        return new Bookmark(bookmark.position(), (generation & ~OF_ENTRY) | (bookmark.source() & OF_ENTRY));
    }

    private static Bookmark bare(long index) {
        return new Bookmark(index, Bookmark.NO_SOURCE);
    }

    private LogGapException missing(long from, long firstAvailable) {
        return new LogGapException(
                from,
                firstAvailable,
                "the commands from index " + from + " to " + (firstAvailable - 1) + " of " + name
                        + " are no longer available: a snapshot has replaced them, or the leader no longer knows which"
                        + " of them were applied");
    }

    private LogGapException otherLog() {
        long next = reached.position() + 1;
        return new LogGapException(
                next,
                next,
                "the subscriber has got to index " + reached.position() + ", but not in " + name + " as it is now: the"
                        + " cluster was restored, recovered or set up anew, or the bookmark is from another one");
    }

    private static RefusedException refused(String reason) {
        return new RefusedException(Refusal.UNSUPPORTED, reason);
    }

    synchronized void close() {
        isClosed = true;
        log.ifPresent(LogSubscription::close);
    }
}
