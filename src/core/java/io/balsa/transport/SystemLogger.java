package io.balsa.transport;

import io.balsa.threads.LogLine;
import io.balsa.threads.LogQueue;
import io.balsa.threads.LogText;
import java.time.Instant;
import java.util.Objects;
import org.apache.pekko.actor.ActorContext;
import org.apache.pekko.event.LogMarker;
import org.apache.pekko.event.Logging;
import org.apache.pekko.event.slf4j.Slf4jLogger;
import scala.PartialFunction;
import scala.runtime.BoxedUnit;

/**
 * Passes Pekko's log messages to SLF4J, except the advice to use Pekko Cluster, which Pekko logs at every start and
 * which no filter can remove. Nodes need neither remote watch nor remote deployment.
 *
 * <p>The messages pass the {@link LogQueue}. If this actor waited for an appender, its mailbox would grow without a
 * limit, and its actor system could neither start nor end.
 */
public final class SystemLogger extends Slf4jLogger {
    private static final String ADVICE_SOURCE = "org.apache.pekko.remote.RemoteActorRefProvider";

    private final ActorContext kept = super.context();

    @Override
    public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
        boolean isAdvice = message instanceof Logging.Warning warning
                && warning.logSource().equals(ADVICE_SOURCE);
        if (message instanceof Logging.InitializeLogger) {
            sender().tell(Logging.loggerInitialized(), self());
        } else if (!(message instanceof Logging.LogEvent event)) {
            super.aroundReceive(receive, message);
        } else if (!isAdvice) {
            boolean hasCause = event instanceof Logging.LogEventWithCause;
            String text = String.valueOf(event.message());
            String thread = event.thread().getName();
            Instant time = Instant.ofEpochMilli(event.timestamp());
            LogQueue.shared()
                    .add(new LogLine(false, text, hasCause, time, thread, late -> receive.apply(escaped(event))));
        }
    }

    /** Returns the event itself, with its time and thread, unless it has a control character. */
    private static Logging.LogEvent escaped(Logging.LogEvent event) {
        Throwable cause = event instanceof Logging.LogEventWithCause failed ? failed.cause() : null;
        Throwable escapedCause = LogText.escaped(cause);
        String text = String.valueOf(event.message());
        String escapedText = LogText.escaped(text);
        if (text.equals(escapedText) && Objects.equals(cause, escapedCause)) {
            return event;
        }
        String source = event.logSource();
        Class<?> owner = event.logClass();
        LogMarker marker = event instanceof Logging.LogEventWithMarker marked ? marked.marker() : null;
        if (event instanceof Logging.Error) {
            return new Logging.Error3(escapedCause, source, owner, escapedText, event.mdc(), marker);
        } else if (event instanceof Logging.Warning) {
            return new Logging.Warning4(source, owner, escapedText, event.mdc(), marker, escapedCause);
        }
        return event instanceof Logging.Info
                ? new Logging.Info3(source, owner, escapedText, event.mdc(), marker)
                : new Logging.Debug3(source, owner, escapedText, event.mdc(), marker);
    }

    /**
     * Returns the actor's context even after it has stopped. Pekko may clear it then, but the log lines that are still
     * queued need it for their MDC.
     */
    @Override
    public ActorContext context() {
        return kept == null ? super.context() : kept;
    }
}
