package io.balsa.tls;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.Terminated;
import org.apache.pekko.actor.UntypedAbstractActorWithTimers;

/**
 * The TLS connections that this process has opened. They are closed when its actor system ends.
 *
 * <p>When an actor system terminates, Artery waits for the stream of each connection and expects it to fail. Sometimes
 * a stream completes instead, which TLS ignores, and the connection stays open until the other side closes it. Pekko
 * 2.0 limits that wait, Pekko 1.x does not.
 */
final class DialledConnections {
    private final Set<TlsConnection> open = ConcurrentHashMap.newKeySet();

    DialledConnections(ActorSystem system) {
        Props closer = Props.create(Closer.class, open).withDispatcher("pekko.actor.internal-dispatcher");
        ((ExtendedActorSystem) system).systemActorOf(closer, "balsa-tls-closer");
    }

    void add(TlsConnection connection) {
        open.removeIf(TlsConnection::isClosed);
        open.add(connection);
    }

    /** Closes the connections after {@code /user} has stopped, which is when the shutdown of Artery begins. */
    static final class Closer extends UntypedAbstractActorWithTimers {
        private static final String FLUSH = "pekko.remote.artery.advanced.shutdown-flush-timeout";

        /** Additional time for Artery to close the connections itself, which it nearly always does. */
        private static final Duration GRACE = Duration.ofSeconds(1);

        private final Set<TlsConnection> open;

        private enum Order {
            CLOSE
        }

        Closer(Set<TlsConnection> open) {
            this.open = open;
        }

        @Override
        public void preStart() {
            getContext().watch(((ExtendedActorSystem) getContext().getSystem()).guardian());
        }

        @Override
        public void onReceive(Object message) {
            if (message instanceof Terminated) {
                startTimer();
            } else if (message == Order.CLOSE) {
                open.forEach(one -> one.close("the actor system ends"));
            } else {
                unhandled(message);
            }
        }

        /** Starts a repeated timer, because Artery may open another connection during its shutdown. */
        private void startTimer() {
            Duration flush = getContext().getSystem().settings().config().getDuration(FLUSH);
            getTimers().startTimerWithFixedDelay(Order.CLOSE, Order.CLOSE, flush.plus(GRACE));
        }
    }
}
