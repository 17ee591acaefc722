package io.balsa.typed.effect;

import static io.balsa.machine.SessionMachine.NEVER;

import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import io.balsa.store.KeyRange;
import io.balsa.store.SortedPairs;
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

    /**
     * How long an answer is kept, unless its client releases it. Answers expire together, at multiples of ten seconds.
     */
    private static final long ANSWER_KEPT = 60_000;

    private static final long EXPIRY_STEP = 10_000;

    /** In a value of the kind {@code ANSWER}: the time of the ticket, the expiry, and then the reply. */
    static final int REPLY_AT = 2 * Long.BYTES;

    private final SortedPairs.Mutable pairs;
    private final EffectSummary summary;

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

    Stash(SortedPairs.Mutable pairs, EffectSummary summary) {
        this.pairs = pairs;
        this.summary = summary;
    }

    /** Answers a client's query. Any thread may call this, with pairs that do not change. */
    static byte[] answerTo(Ticket ticket, SortedPairs pairs) {
        byte[] answer = pairs.find(Keys.of(Keys.ANSWER, ticket.index()));
        if (answer != null && ByteBuffer.wrap(answer).getLong() == ticket.time()) {
            return Arrays.copyOfRange(answer, REPLY_AT, answer.length);
        }
        return find(pairs, ticket.index())
                .filter(waiter -> waiter.ticket().equals(ticket))
                .map(Waiter::reply)
                .orElseGet(StashReply::forgotten);
    }

    private static Optional<Waiter> find(SortedPairs pairs, long index) {
        return Optional.ofNullable(pairs.find(Keys.of(Keys.COMMAND, index))).map(bytes -> Waiter.decode(index, bytes));
    }

    boolean isFull() {
        return summary.stashed >= MOST_COMMANDS || summary.answerBytes >= MOST_ANSWER_BYTES;
    }

    void add(Waiter waiter) {
        write(waiter, waiter.encode(), Keys.NO_VALUE);
        summary.stashed++;
        expireAt(waiter.until(), waiter.ticket().index());
    }

    /** Gives a command another key or another reply for the end of its wait. It keeps its age and its time. */
    void replace(Waiter waiter, byte[] key, byte[] otherwise) {
        if (!Arrays.equals(key, waiter.key()) || !Arrays.equals(otherwise, waiter.otherwise())) {
            remove(waiter);
            add(new Waiter(waiter.ticket(), waiter.session(), waiter.until(), key, waiter.command(), otherwise));
        }
    }

    private void remove(Waiter waiter) {
        write(waiter, null, null);
        summary.stashed--;
        cancelExpiry(waiter.until(), waiter.ticket().index());
    }

    private void write(Waiter waiter, byte[] value, byte[] mark) {
        long index = waiter.ticket().index();
        pairs.exchange(Keys.of(Keys.COMMAND, index), value);
        pairs.exchange(KeyRange.join(Keys.of(Keys.QUEUE, waiter.key()), Keys.bytesOf(index)), mark);
        pairs.exchange(Keys.of(Keys.SESSION, waiter.session(), index), mark);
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
        long until = (now + ANSWER_KEPT) / EXPIRY_STEP * EXPIRY_STEP + EXPIRY_STEP;
        Ticket ticket = waiter.ticket();
        pairs.exchange(Keys.of(Keys.ANSWER, ticket.index()), KeyRange.join(Keys.bytesOf(ticket.time(), until), reply));
        expireAt(until, ticket.index());
    }

    /** Ends the wait of all commands of a session, without their handlers. */
    void sessionEnded(long session, long now) {
        endWaits(Keys.of(Keys.SESSION, session), now);
    }

    /** Ends the wait of all commands, without their handlers. */
    void clear(long now) {
        endWaits(Keys.of(Keys.SESSION), now);
    }

    private void endWaits(byte[] marks, long now) {
        List<Long> indexes = new ArrayList<>();
        pairs.iterate(KeyRange.withPrefix(marks)).forEachRemaining(mark -> indexes.add(Keys.lastNumber(mark.key())));
        indexes.forEach(index -> find(pairs, index).ifPresent(waiter -> answer(waiter, waiter.otherwise(), now)));
    }

    /** Ends the wait of a command, without its handler. An answer that it has got already stays. */
    void endWait(Ticket ticket, long now) {
        find(pairs, ticket.index())
                .filter(waiter -> waiter.ticket().equals(ticket))
                .ifPresent(waiter -> answer(waiter, waiter.otherwise(), now));
    }

    /** Drops a command or its answer. */
    void release(Ticket ticket) {
        find(pairs, ticket.index())
                .filter(waiter -> waiter.ticket().equals(ticket))
                .ifPresent(this::remove);
        byte[] answer = pairs.find(Keys.of(Keys.ANSWER, ticket.index()));
        if (answer != null && ByteBuffer.wrap(answer).getLong() == ticket.time()) {
            removeAnswer(ticket.index(), ByteBuffer.wrap(answer).getLong(Long.BYTES));
        }
    }

    /** Ends the wait, or drops the answer, that expires first. There must be one. */
    void expireFirst(long now) {
        long due = summary.nextExpiry;
        long index = Keys.lastNumber(Keys.from(pairs, Keys.EXPIRY, due).next().key());
        find(pairs, index)
                .ifPresentOrElse(waiter -> answer(waiter, waiter.otherwise(), now), () -> removeAnswer(index, due));
    }

    private void removeAnswer(long index, long due) {
        pairs.exchange(Keys.of(Keys.ANSWER, index), null);
        cancelExpiry(due, index);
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
