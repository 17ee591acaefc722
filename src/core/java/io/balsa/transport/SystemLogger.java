package io.balsa.transport;

import io.balsa.LowLevel;
import io.balsa.tls.RateLimitedLogger;
import org.apache.pekko.event.Logging;
import org.apache.pekko.event.slf4j.Slf4jLogger;
import org.apache.pekko.remote.artery.QuarantinedEvent;
import scala.PartialFunction;
import scala.runtime.BoxedUnit;

/**
 * Passes Pekko's log messages to SLF4J, except the advice to use Pekko Cluster, which Pekko logs at every start and
 * which no filter can remove. Nodes need neither remote watch nor remote deployment.
 *
 * <p>Also reports a quarantine, because {@link LinkLogFilter} removes Artery's own warning with all its others.
 */
@LowLevel
public final class SystemLogger extends Slf4jLogger {
    private static final String ADVICE_SOURCE = "org.apache.pekko.remote.RemoteActorRefProvider";

    private final RateLimitedLogger quarantines = new RateLimitedLogger(SystemLogger.class.getName());

    @Override
    public void preStart() {
        context().system().eventStream().subscribe(self(), QuarantinedEvent.class);
    }

    @Override
    public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
        boolean isAdvice = message instanceof Logging.Warning warning
                && warning.logSource().equals(ADVICE_SOURCE);
        if (message instanceof QuarantinedEvent event) {
            quarantines.warn(
                    "Pekko has quarantined a process: " + event.uniqueAddress().address()
                            + " gets no more messages from this one. If it still runs, restart one of the two");
        } else if (!isAdvice) {
            super.aroundReceive(receive, message);
        }
    }
}
