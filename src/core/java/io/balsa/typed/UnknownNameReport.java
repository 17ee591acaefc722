package io.balsa.typed;

import io.balsa.threads.QueuedLogger;
import io.balsa.typed.json.HostLacksNameException;
import io.balsa.typed.json.NameLookup;
import io.balsa.typed.json.UnreadableRequest;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * Logs the commands that this JDK refuses below format level 7, and that another one may read. The replica goes on,
 * as one of an older release does: it cannot tell a new time zone from a misspelt one.
 */
final class UnknownNameReport {
    private static final Logger LOG = QueuedLogger.of(UnknownNameReport.class);

    private final AtomicLong count = new AtomicLong();

    /** Logs the first such command, the second, the fourth and so on. */
    void refused(RequestFormat<?, ?> format, byte[] command, long index) {
        if (dependsOnJdk(format, command) && Long.bitCount(count.incrementAndGet()) == 1) {
            LOG.error(
                    "The {} at index {} is refused, because this node did not know a time zone, currency or charset in"
                            + " it when it first read it. A node with a newer JDK may have applied it: run client.sh"
                            + " verify",
                    format.name(),
                    index);
        }
    }

    private static boolean dependsOnJdk(RequestFormat<?, ?> format, byte[] command) {
        try {
            format.decode(command, NameLookup.LISTED);
            return true;
        } catch (HostLacksNameException listed) {
            return true;
        } catch (IOException unreadable) {
            return UnreadableRequest.unlistedName(unreadable).isPresent();
        }
    }
}
