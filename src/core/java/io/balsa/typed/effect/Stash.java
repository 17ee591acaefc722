package io.balsa.typed.effect;

import static io.balsa.machine.SessionMachine.NEVER;

import io.balsa.machine.SessionMachine.Origin;
import io.balsa.machine.Sized;
import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import io.balsa.model.Bytes;
import io.balsa.store.KeyRange;
import io.balsa.store.SortedPairs;
import io.balsa.typed.effect.Action.StashCommand;
import io.balsa.typed.protocol.CutShort;
import io.balsa.typed.protocol.StashReply;
import io.balsa.typed.protocol.Ticket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The commands that wait for their reply, in a queue for each key, and the replies until their clients have fetched
 * them. Replicas decide by the constants, so these must not change.
 */
final class Stash {
    static final int MOST_COMMANDS = 10_000;
    static final long LONGEST_WAIT = 3_600_000;

    /** No command is stashed while the answers that no client has released take so much. */
    static final long MOST_ANSWER_BYTES = 16 << 20;

    /** The room for the answers to commands that have found the stash full. Further ones lack their mark. */
    private static final long MOST_OVERFLOW_BYTES = 4 << 20;

    /**
     * How long an answer is kept, unless its client releases it. Answers expire together, at multiples of ten seconds.
     */
    private static final long ANSWER_KEPT = 60_000;

    private static final long EXPIRY_STEP = 10_000;

    /** In a value of the kind {@code ANSWER}: the time of the ticket, the expiry, and then the reply. */
    static final int REPLY_AT = 2 * Long.BYTES;

    /**
     * The value beside the session of a command that {@link WaiterLeases} may end. One that was stashed below format
     * level 6 lacks it, and waits for as long as its session, as it was promised then.
     */
    private static final byte[] LEASED = {1};

    private final SortedPairs.Mutable pairs;
    private final EffectSummary summary;
    private final boolean tracksClients;

    /**
     * A stashed command.
     *
     * @param until the log time at which its wait is over
     * @param key of its queue, as {@link Keys#bytesOf(String)} gives it
     * @param otherwise its reply when the wait is over
     */
    record Waiter(Ticket ticket, long session, long until, byte[] key, byte[] command, byte[] otherwise) {
        private byte[] encode() {
            return new ByteWriter()
                    .number(ticket.time())
                    .number(session)
                    .number(until)
                    .bytes(key)
                    .bytes(otherwise)
                    .rest(command);
        }

        private static Waiter decode(long index, byte[] bytes) {
            ByteReader<IllegalStateException> in = new ByteReader<>(bytes, IllegalStateException::new);
            Ticket ticket = new Ticket(index, in.number());
            long session = in.number();
            long until = in.number();
            byte[] key = in.bytes();
            byte[] otherwise = in.bytes();
            return new Waiter(ticket, session, until, key, in.rest(), otherwise);
        }

        /** Returns what its client is told while it waits. */
        byte[] reply() {
            return new StashReply(ticket, until - ticket.time()).encode();
        }
    }

    Stash(SortedPairs.Mutable pairs, EffectSummary summary, boolean tracksClients) {
        this.tracksClients = tracksClients;
        this.pairs = pairs;
        this.summary = summary;
    }

    /** Answers a client's query. Any thread may call this, with pairs that do not change. */
    static byte[] answerTo(Ticket ticket, SortedPairs pairs) {
        return storedAnswer(ticket, pairs)
                .map(answer -> Arrays.copyOfRange(answer, REPLY_AT, answer.length))
                .or(() -> find(pairs, ticket.index())
                        .filter(waiter -> waiter.ticket().equals(ticket))
                        .map(Waiter::reply))
                .orElseGet(StashReply::forgotten);
    }

    private static Optional<byte[]> storedAnswer(Ticket ticket, SortedPairs pairs) {
        return Optional.ofNullable(pairs.find(Keys.of(Keys.ANSWER, ticket.index())))
                .filter(answer -> ByteBuffer.wrap(answer).getLong() == ticket.time());
    }

    private static Optional<Waiter> find(SortedPairs pairs, long index) {
        return Optional.ofNullable(pairs.find(Keys.of(Keys.COMMAND, index))).map(bytes -> Waiter.decode(index, bytes));
    }

    static boolean isFull(EffectSummary summary) {
        return summary.stashed >= MOST_COMMANDS
                || summary.answerBytes - summary.overflowBytes - summary.handedOverBytes >= MOST_ANSWER_BYTES;
    }

    /** Lets the command of an entry wait if there is room, and returns the reply for its client. */
    byte[] offer(Origin entry, byte[] command, StashCommand wait, byte[] otherwise) {
        Ticket ticket = new Ticket(entry.index(), entry.time());
        dropHandedOver();
        if (isFull(summary)) {
            return overflow(ticket, marked(CutShort.STASH_FULL, otherwise));
        }
        Waiter waiter = new Waiter(
                ticket,
                entry.session(),
                entry.time() + Math.min(wait.longestWait(), LONGEST_WAIT),
                Keys.bytesOf(wait.key()),
                command,
                wait.longestWait() > LONGEST_WAIT ? marked(CutShort.LONGEST_WAIT, otherwise) : otherwise);
        add(waiter, tracksClients ? LEASED : Keys.NO_VALUE);
        return waiter.reply();
    }

    /** A client of 1.1.0 cannot read a mark. So the reply is kept as an answer, which it fetches without the mark. */
    private byte[] overflow(Ticket ticket, byte[] reply) {
        if (!tracksClients || summary.overflowBytes >= MOST_OVERFLOW_BYTES) {
            return CutShort.unmarked(reply);
        }
        keepAnswer(ticket, reply, ticket.time());
        return new StashReply(ticket, 0).encode();
    }

    private byte[] marked(CutShort reason, byte[] reply) {
        return tracksClients ? reason.mark(reply) : reply;
    }

    /** Makes room by dropping the oldest answers that their clients have got. */
    private void dropHandedOver() {
        while (summary.handedOverBytes > 0 && summary.answerBytes - summary.overflowBytes >= MOST_ANSWER_BYTES) {
            removeAnswer(Keys.firstNumber(
                    Keys.from(pairs, Keys.HANDED_OVER, 0).next().key()));
        }
    }

    private void add(Waiter waiter, byte[] lease) {
        write(waiter, waiter.encode(), Keys.NO_VALUE, lease);
        summary.stashed++;
        expireAt(waiter.until(), waiter.ticket().index());
    }

    /** Gives a command another key or another reply for the end of its wait. It keeps its age and its time. */
    void replace(Waiter waiter, byte[] key, byte[] reply) {
        byte[] otherwise = CutShort.in(waiter.otherwise())
                .map(reason -> reason.mark(reply))
                .orElse(reply);
        if (!Arrays.equals(key, waiter.key()) || !Arrays.equals(otherwise, waiter.otherwise())) {
            byte[] lease = pairs.find(
                    Keys.of(Keys.SESSION, waiter.session(), waiter.ticket().index()));
            remove(waiter);
            add(new Waiter(waiter.ticket(), waiter.session(), waiter.until(), key, waiter.command(), otherwise), lease);
        }
    }

    private void remove(Waiter waiter) {
        write(waiter, null, null, null);
        summary.stashed--;
        cancelExpiry(waiter.until(), waiter.ticket().index());
    }

    private void write(Waiter waiter, byte[] value, byte[] mark, byte[] lease) {
        long index = waiter.ticket().index();
        pairs.exchange(Keys.of(Keys.COMMAND, index), value);
        pairs.exchange(Bytes.join(Keys.of(Keys.QUEUE, waiter.key()), Keys.bytesOf(index)), mark);
        pairs.exchange(Keys.of(Keys.SESSION, waiter.session(), index), lease);
    }

    /** Returns the oldest command under a key. */
    Optional<Waiter> first(byte[] key) {
        return summary.stashed == 0
                ? Optional.empty()
                : Keys.first(pairs.iterate(KeyRange.withPrefix(Keys.of(Keys.QUEUE, key))))
                        .flatMap(place -> find(pairs, Keys.lastNumber(place.key())));
    }

    void answer(Waiter waiter, byte[] reply, long now) {
        remove(waiter);
        keepAnswer(waiter.ticket(), reply, now);
    }

    private void keepAnswer(Ticket ticket, byte[] reply, long now) {
        long until = (now + ANSWER_KEPT) / EXPIRY_STEP * EXPIRY_STEP + EXPIRY_STEP;
        byte[] answer = Bytes.join(Keys.bytesOf(ticket.time(), until), reply);
        long before = summary.answerBytes;
        pairs.exchange(Keys.of(Keys.ANSWER, ticket.index()), answer);
        expireAt(until, ticket.index());
        summary.overflowBytes += isOverflow(answer) ? summary.answerBytes - before : 0;
    }

    private static boolean isOverflow(byte[] answer) {
        return CutShort.in(Arrays.copyOfRange(answer, REPLY_AT, REPLY_AT + Long.BYTES))
                .equals(Optional.of(CutShort.STASH_FULL));
    }

    /** Ends the wait of all commands of a session, without their handlers. */
    void sessionEnded(long session, long now) {
        endWaits(Keys.of(Keys.SESSION, session), CutShort.SESSION_ENDED, now);
    }

    /** Ends the wait of all commands, without their handlers. */
    void clear(long now) {
        endWaits(Keys.of(Keys.SESSION), CutShort.SKIP, now);
    }

    private void endWaits(byte[] marks, CutShort reason, long now) {
        List<Long> indexes = new ArrayList<>();
        pairs.iterate(KeyRange.withPrefix(marks)).forEachRemaining(mark -> indexes.add(Keys.lastNumber(mark.key())));
        indexes.forEach(index -> cutShort(index, reason, now));
    }

    /** Ends the wait of the command of an index, if it still waits. */
    void cutShort(long index, CutShort reason, long now) {
        find(pairs, index).ifPresent(waiter -> answer(waiter, marked(reason, waiter.otherwise()), now));
    }

    /** Ends the wait of a command, without its handler. An answer that it has got already stays. */
    void endWait(Ticket ticket, long now) {
        find(pairs, ticket.index())
                .filter(waiter -> waiter.ticket().equals(ticket))
                .ifPresent(waiter -> cutShort(ticket.index(), CutShort.DISCONNECTED, now));
    }

    /** Drops a command or its answer. */
    void release(Ticket ticket) {
        find(pairs, ticket.index())
                .filter(waiter -> waiter.ticket().equals(ticket))
                .ifPresent(this::remove);
        storedAnswer(ticket, pairs).ifPresent(answer -> removeAnswer(ticket.index()));
    }

    /** Lets an answer be dropped as soon as its room is needed. */
    void handedOver(Ticket ticket) {
        storedAnswer(ticket, pairs).ifPresent(answer -> {
            if (isOverflow(answer) && summary.overflowBytes > MOST_OVERFLOW_BYTES / 2) {
                removeAnswer(ticket.index());
            } else if (!isOverflow(answer)
                    && pairs.exchange(Keys.of(Keys.HANDED_OVER, ticket.index()), Keys.NO_VALUE) == null) {
                summary.handedOverBytes += Sized.ofArray(answer.length);
            }
        });
    }

    /** Ends the wait, or drops the answer, that expires first. There must be one. */
    void expireFirst(long now) {
        long due = summary.nextExpiry;
        long index = Keys.lastNumber(Keys.from(pairs, Keys.EXPIRY, due).next().key());
        find(pairs, index)
                .ifPresentOrElse(waiter -> answer(waiter, waiter.otherwise(), now), () -> removeAnswer(index));
    }

    private void removeAnswer(long index) {
        long before = summary.answerBytes;
        byte[] answer = pairs.exchange(Keys.of(Keys.ANSWER, index), null);
        cancelExpiry(ByteBuffer.wrap(answer).getLong(Long.BYTES), index);
        summary.overflowBytes -= isOverflow(answer) ? before - summary.answerBytes : 0;
        if (summary.handedOverBytes > 0 && pairs.exchange(Keys.of(Keys.HANDED_OVER, index), null) != null) {
            summary.handedOverBytes -= Sized.ofArray(answer.length);
        }
    }

    private void expireAt(long due, long index) {
        pairs.exchange(Keys.of(Keys.EXPIRY, due, index), Keys.NO_VALUE);
        summary.nextExpiry = Math.min(summary.nextExpiry, due);
    }

    private void cancelExpiry(long due, long index) {
        pairs.exchange(Keys.of(Keys.EXPIRY, due, index), null);
        if (due == summary.nextExpiry) {
            summary.nextExpiry = Keys.first(Keys.from(pairs, Keys.EXPIRY, due))
                    .map(next -> Keys.firstNumber(next.key()))
                    .orElse(NEVER);
        }
    }
}
