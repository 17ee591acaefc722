package io.balsa.client.tunnel;

import io.balsa.InternalApi;
import io.balsa.config.HttpEndpoint;
import io.balsa.threads.TimerThread;
import io.balsa.tls.ClientCredentials;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The clock, timers, random numbers and sockets of a client on HTTP. A simulation overrides all four, and so runs the
 * unchanged client in one thread and in virtual time.
 */
@InternalApi
public class TunnelEnvironment {
    public static final TunnelEnvironment REAL = new TunnelEnvironment();

    TunnelEnvironment() {}

    /** Returns monotonic time in nanoseconds. */
    public long nanos() {
        return System.nanoTime();
    }

    /** Runs a task after a delay, unless the returned future is cancelled first. */
    public Future<?> after(Duration delay, Runnable task) {
        return TimerThread.after(delay, task);
    }

    Random random() {
        return ThreadLocalRandom.current();
    }

    /** Returns a socket that is not open yet. */
    TunnelSocket socket(
            HttpEndpoint endpoint,
            ClientCredentials credentials,
            TunnelSocket.Listener listener,
            TunnelSocket.LookUp<HostAddresses> choice) {
        return new TcpTunnelSocket(endpoint, credentials, listener, choice);
    }

    /** Says that the search of this listener has ended. */
    void endSearch(TunnelSocket.Listener listener) {}

    /** Returns the same for one client, whose groups then share their connections. */
    public TunnelEnvironment sharingConnections() {
        return new SharedConnections(this);
    }
}
