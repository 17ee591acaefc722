package io.balsa.trace;

import io.balsa.InternalApi;
import io.balsa.model.CorruptEntryException;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.protocol.AppendEntries;
import io.balsa.threads.QueuedLogger;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;

/**
 * Logs received AppendEntries requests with the names of Figure 2 and the content of the entries, for people who want
 * to watch replication.
 */
@InternalApi
public final class AppendEntriesLog {
    private static final Logger LOG = QueuedLogger.of("io.balsa.AppendEntries");
    private static final Logger PARENT = QueuedLogger.of("io.balsa");
    private static final int LONGEST = 80;

    private AppendEntriesLog() {}

    /**
     * Logs a request that a follower has received, unless it is a heartbeat, if the user has asked for it.
     *
     * @param server the follower's logger, which is off for the servers of the warm-up after a node's start
     */
    public static void received(AppendEntries.Request request, Supplier<Logger> server) {
        if (request.block().length > 0 && isAskedFor() && server.get().isErrorEnabled()) {
            LOG.debug(text(request));
        }
    }

    /**
     * Returns whether this logger has a finer level than its parent. An inherited DEBUG is not enough: it is Logback's
     * default, and the lines contain what clients store. SLF4J has no other way to tell that a level is inherited.
     */
    private static boolean isAskedFor() {
        return PARENT.isDebugEnabled() ? LOG.isTraceEnabled() && !PARENT.isTraceEnabled() : LOG.isDebugEnabled();
    }

    /** Returns one line with the arguments, named and ordered as in the paper. */
    static String text(AppendEntries.Request request) {
        return "term=" + request.term() + " leaderId="
                + request.from().name() + " prevLogIndex="
                + request.previous().index() + " prevLogTerm="
                + request.previous().term() + " entries=["
                + entries(request) + "] leaderCommit=" + request.leaderCommit();
    }

    private static String entries(AppendEntries.Request request) {
        try {
            return StreamSupport.stream(request.entries().spliterator(), false)
                    .map(AppendEntriesLog::entry)
                    .collect(Collectors.joining(", "));
        } catch (CorruptEntryException damaged) {
            return "damaged: " + damaged.getMessage();
        }
    }

    private static String entry(LogEntry entry) {
        Payload payload = entry.payload();
        String text = payload instanceof Payload.Command command
                ? readable(command.command())
                : payload.getClass().getSimpleName();
        return entry.index() + "@" + entry.term() + " " + text;
    }

    /** Returns the readable parts of a command, for any state machine. */
    private static String readable(byte... command) {
        String text = new String(command, StandardCharsets.UTF_8)
                .replaceAll("[\\p{Cntrl}\\ufffd]+", " ")
                .strip();
        return text.length() > LONGEST ? text.substring(0, LONGEST) + "…" : text;
    }
}
