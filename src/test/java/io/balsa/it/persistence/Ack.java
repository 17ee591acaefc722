package io.balsa.it.persistence;

import io.balsa.it.persistence.Account.Summary;
import java.util.Optional;

/** The reply to a write. An application prints it as a line, which outlasts its process. */
record Ack(int account, String write, long sequenceNr, long digest, int replayed) {
    private static final String PREFIX = "acknowledged ";

    static Ack of(int account, String write, Summary reply) {
        return new Ack(account, write, reply.sequenceNr(), reply.digest(), reply.replayed());
    }

    static Optional<Ack> parse(String line) {
        return Optional.of(line)
                .filter(text -> text.startsWith(PREFIX))
                .map(text -> text.split(" ", -1))
                .map(words -> new Ack(
                        Integer.parseInt(words[1]),
                        words[2],
                        Long.parseLong(words[3]),
                        Long.parseLong(words[4]),
                        Integer.parseInt(words[5])));
    }

    String line() {
        return PREFIX + account + " " + write + " " + sequenceNr + " " + digest + " " + replayed;
    }

    String persistenceId() {
        return Account.TYPE + "|" + account;
    }
}
