package io.balsa.protocol;

import io.balsa.model.DiskQuota;
import io.balsa.model.FormatLevel;
import io.balsa.model.Sender;
import io.balsa.protocol.reply.Digests;
import java.util.List;
import java.util.Optional;

/** Greetings for tests that are not about their optional parts. */
public final class Hellos {
    public static final Hello.Formats FORMATS = new Hello.Formats(FormatLevel.NEWEST, FormatLevel.NEWEST);

    public static final Hello.Replica REPLICA = replica(0, 0);

    private Hellos() {}

    /** A sound replica without shards or versions. */
    public static Hello.Replica replica(long quotaBytes, long appliedIndex) {
        return new Hello.Replica(
                quotaBytes,
                Digests.NONE,
                false,
                appliedIndex,
                0,
                -1,
                List.of(),
                List.of(),
                DiskQuota.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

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
                Optional.of(FORMATS),
                Optional.of(REPLICA),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }
}
