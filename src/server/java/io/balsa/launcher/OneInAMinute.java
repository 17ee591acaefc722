package io.balsa.launcher;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import io.balsa.InternalApi;
import io.balsa.model.HostName;
import io.balsa.tls.LogRateLimit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A log filter that passes one line of each kind per minute. {@code conf/logback.xml} puts it on loggers whose lines an
 * unknown sender can cause without limit.
 */
@InternalApi
public final class OneInAMinute extends Filter<ILoggingEvent> {
    private static final Pattern UNKNOWN_ADDRESS =
            Pattern.compile(" to unknown local address \\[(pekko://.*)]\\. Local address is \\[(pekko://.*)]\\. ");

    private final LogRateLimit limit = new LogRateLimit();

    @Override
    public FilterReply decide(ILoggingEvent event) {
        if (isForThisNode(String.valueOf(event.getFormattedMessage()))) {
            return FilterReply.DENY;
        }
        String source = event.getLevel() + " " + event.getLoggerName();
        boolean due = limit.pass(source, String.valueOf(event.getMessage()), event.getTimeStamp())
                .isPresent();
        return due ? FilterReply.NEUTRAL : FilterReply.DENY;
    }

    /**
     * Returns true for Pekko's warning about an unknown address that is this node's own address in another spelling. A
     * sender whose configuration spells a host differently from ours tries both spellings, and Pekko knows only one.
     */
    private static boolean isForThisNode(String message) {
        Matcher addresses = UNKNOWN_ADDRESS.matcher(message);
        return addresses.find()
                && HostName.canonicalIn(addresses.group(1)).equals(HostName.canonicalIn(addresses.group(2)));
    }
}
