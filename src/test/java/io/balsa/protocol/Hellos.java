package io.balsa.protocol;

import io.balsa.model.Sender;
import java.util.Optional;

/** Greetings for tests that are not about their optional parts. */
public final class Hellos {
    private Hellos() {}

    /** The greeting of a server that has a log and the usual priority. */
    public static Hello from(Sender sender, String address) {
        return withPriority(sender, address, 1);
    }

    public static Hello withPriority(Sender sender, String address, int priority) {
        return new Hello(
                sender,
                0,
                false,
                address,
                priority,
                0,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }
}
