package io.balsa.transport;

import io.balsa.LowLevel;
import org.apache.pekko.event.Logging;
import org.apache.pekko.event.slf4j.Slf4jLogger;
import scala.PartialFunction;
import scala.runtime.BoxedUnit;

/**
 * Passes Pekko's log messages to SLF4J, except the advice to use Pekko Cluster, which Pekko logs at every start and
 * which no filter can remove. Nodes need neither remote watch nor remote deployment.
 */
@LowLevel
public final class SystemLogger extends Slf4jLogger {
    private static final String ADVICE_SOURCE = "org.apache.pekko.remote.RemoteActorRefProvider";

    @Override
    public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
        boolean isAdvice = message instanceof Logging.Warning warning
                && warning.logSource().equals(ADVICE_SOURCE);
        if (!isAdvice) {
            super.aroundReceive(receive, message);
        }
    }
}
