package io.balsa.typed.protocol;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.InternalApi;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A request of Balsa's own to a typed machine. Its bytes are words, such as {@code balsa.Confirm mail 17}. */
@InternalApi
public sealed interface EffectRequest {
    /** In place of a position: the one that the reader has confirmed. */
    long CONFIRMED = -1;

    /** The most tickets in one {@link Release}. */
    int MOST_TICKETS = 64;

    byte[] encode();

    /** The command that adds a reader unless it exists, and sets it to a position unless that is {@link #CONFIRMED}. */
    record Register(String reader, long after) implements EffectRequest {
        public Register {
            Words.requireName(reader);
            Words.requireAtLeast(CONFIRMED, after);
        }

        @Override
        public byte[] encode() {
            return Words.join("Register", reader, after);
        }
    }

    /** The command that says that a reader needs no event up to a position any more. */
    record Confirm(String reader, long position) implements EffectRequest {
        public Confirm {
            Words.requireName(reader);
            Words.requireAtLeast(0, position);
        }

        @Override
        public byte[] encode() {
            return Words.join("Confirm", reader, position);
        }
    }

    /**
     * Does {@link Confirm} for a reader whose program has stored an earlier position, because it does not want the
     * events in between. A {@link Register} with that position then goes on after these events. A state machine
     * refuses it below format level 7.
     */
    record Pass(String reader, long position, long stored) implements EffectRequest {
        public Pass {
            Words.requireName(reader);
            Words.requireAtLeast(0, stored);
            Words.requireAtLeast(stored, position);
        }

        @Override
        public byte[] encode() {
            return Words.join("Pass", reader, position, stored);
        }
    }

    /** The command that removes a reader. */
    record RemoveReader(String reader) implements EffectRequest {
        public RemoveReader {
            Words.requireName(reader);
        }

        @Override
        public byte[] encode() {
            return Words.join("RemoveReader", reader);
        }
    }

    /** The command that drops stashed commands and their answers, because their client needs them no more. */
    record Release(List<Ticket> tickets) implements EffectRequest {
        @Override
        public byte[] encode() {
            return Words.joinTickets("Release", tickets);
        }
    }

    /**
     * The command that says that answers were handed to their clients. They stay for repetitions while there is room.
     */
    record HandedOver(List<Ticket> tickets) implements ClientNews {
        @Override
        public byte[] encode() {
            return Words.joinTickets("HandedOver", tickets);
        }
    }

    /** The leader's command that ends the waits of the stashed commands with these indexes. */
    record Abandon(List<Long> indexes) implements ClientNews {
        @Override
        public byte[] encode() {
            return Words.join("Abandon", indexes.toArray());
        }
    }

    /**
     * The command that says that a reader does not get past an event.
     *
     * @param position of that event, or 0 for the first one that the reader has not confirmed
     * @param problem is shortened, and keeps only the printable characters of ASCII
     */
    record Stuck(String reader, long position, String problem) implements ClientNews {
        private static final int LONGEST_PROBLEM = 200;

        public Stuck {
            Words.requireName(reader);
            Words.requireAtLeast(0, position);
            problem = problem.substring(0, Math.min(problem.length(), LONGEST_PROBLEM))
                    .replaceAll("[^ -~]", "?");
        }

        @Override
        public byte[] encode() {
            return Words.join("Stuck", reader, position, problem);
        }
    }

    /** A command that needs {@link io.balsa.model.FormatLevel.Rules#tracksClients}. */
    sealed interface ClientNews extends EffectRequest {}

    /** The command that ends the wait of a stashed command, and keeps its answer for a client that asks again. */
    record EndWait(Ticket ticket) implements EffectRequest {
        @Override
        public byte[] encode() {
            return Words.join("EndWait", ticket.index(), ticket.time());
        }
    }

    /**
     * The query for the events after a position. It can wait until there is one.
     *
     * @param skip how many bytes of the first event the reader has already
     * @param dated whether the reply is to have dates and the source. A node of 1.1.0 refuses that
     */
    record ReadEvents(String reader, long after, int skip, boolean dated) implements EffectRequest {
        public ReadEvents(String reader, long after, int skip) {
            this(reader, after, skip, false);
        }

        public ReadEvents {
            Words.requireName(reader);
            Words.requireAtLeast(CONFIRMED, after);
            Words.requireAtLeast(0, skip);
        }

        @Override
        public byte[] encode() {
            return Words.join(dated ? "ReadDatedEvents" : "ReadEvents", reader, after, skip);
        }
    }

    /** The query for all readers. */
    record ListReaders() implements EffectRequest {
        @Override
        public byte[] encode() {
            return Words.join("ListReaders");
        }
    }

    /**
     * The query for the answer to a stashed command. It can wait until there is one.
     *
     * @param marked whether the answer may be marked as {@link CutShort}. A node of 1.1.0 refuses that
     */
    record ReadAnswer(Ticket ticket, boolean marked) implements EffectRequest {
        public ReadAnswer(Ticket ticket) {
            this(ticket, false);
        }

        @Override
        public byte[] encode() {
            return Words.joinTickets(marked ? "ReadMarkedAnswer" : "ReadAnswer", List.of(ticket));
        }
    }

    /** Returns whether bytes begin as such a request does. It is called for each command, and allocates nothing. */
    static boolean isIn(byte[] request) {
        int length = Words.BEGINNING.length;
        return request.length > length && Arrays.equals(request, 0, length, Words.BEGINNING, 0, length);
    }

    /** Returns the request; empty when the bytes are none. Any client can choose them. */
    static Optional<EffectRequest> decode(byte[] request) {
        // A waiting query has the same beginning, and would cost an exception whenever its condition is evaluated.
        if (!isIn(request) || request.length > Words.LONGEST || WaitingQuery.isIn(request)) {
            return Optional.empty();
        }
        try {
            return Optional.of(Words.parse(request)).filter(parsed -> Arrays.equals(parsed.encode(), request));
        } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
            return Optional.empty();
        }
    }

    /** Writes and parses the words. */
    final class Words {
        private static final String PREFIX = "balsa.";
        private static final byte[] BEGINNING = PREFIX.getBytes(US_ASCII);
        private static final int LONGEST = 64 * MOST_TICKETS;
        private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

        private Words() {}

        private static byte[] join(String name, Object... arguments) {
            return Stream.of(arguments)
                    .map(String::valueOf)
                    .collect(Collectors.joining(" ", PREFIX + name + " ", ""))
                    .getBytes(US_ASCII);
        }

        private static byte[] joinTickets(String name, List<Ticket> tickets) {
            return join(
                    name,
                    tickets.stream()
                            .flatMap(ticket -> Stream.of(ticket.index(), ticket.time()))
                            .toArray());
        }

        private static EffectRequest parse(byte[] request) {
            String[] words =
                    new String(request, US_ASCII).substring(PREFIX.length()).split(" ", -1);
            return switch (words[0]) {
                case "Register" -> new Register(words[1], Long.parseLong(words[2]));
                case "Confirm" -> new Confirm(words[1], Long.parseLong(words[2]));
                case "Pass" -> new Pass(words[1], Long.parseLong(words[2]), Long.parseLong(words[3]));
                case "RemoveReader" -> new RemoveReader(words[1]);
                case "Release" -> new Release(tickets(words));
                case "EndWait" -> new EndWait(tickets(words).get(0));
                case "ReadEvents" -> new ReadEvents(words[1], Long.parseLong(words[2]), Integer.parseInt(words[3]));
                case "ReadDatedEvents" ->
                    new ReadEvents(words[1], Long.parseLong(words[2]), Integer.parseInt(words[3]), true);
                case "ReadMarkedAnswer" -> new ReadAnswer(tickets(words).get(0), true);
                case "HandedOver" -> new HandedOver(tickets(words));
                case "Abandon" ->
                    new Abandon(Stream.of(words).skip(1).map(Long::valueOf).toList());
                case "Stuck" ->
                    new Stuck(
                            words[1],
                            Long.parseLong(words[2]),
                            String.join(" ", List.of(words).subList(3, words.length)));
                case "ListReaders" -> new ListReaders();
                case "ReadAnswer" -> new ReadAnswer(tickets(words).get(0));
                default -> throw new IllegalArgumentException(words[0]);
            };
        }

        private static List<Ticket> tickets(String[] words) {
            List<Ticket> tickets = new ArrayList<>();
            for (int at = 1; at < words.length; at += 2) {
                tickets.add(new Ticket(Long.parseLong(words[at]), Long.parseLong(words[at + 1])));
            }
            return tickets;
        }

        private static void requireName(String reader) {
            if (!NAME.matcher(reader).matches()) {
                throw new IllegalArgumentException("a reader cannot be called \"" + reader + "\": use 1 to 63"
                        + " letters, digits, points, hyphens and underscores, and begin with a letter or digit");
            }
        }

        private static void requireAtLeast(long least, long position) {
            if (position < least) {
                throw new IllegalArgumentException(
                        "no event has the position " + position + ": the first has 1, and 0 is before it");
            }
        }
    }
}
