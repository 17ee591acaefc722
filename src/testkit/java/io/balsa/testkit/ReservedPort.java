package io.balsa.testkit;

import io.balsa.InternalApi;
import io.balsa.platform.lookup.Addresses;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A TCP port of loopback that stays free for one node, also while that node is down.
 *
 * <p>The port is below those that operating systems give to outgoing connections. A UDP socket with the same number
 * marks it as taken for all other tests on this machine, whatever their process or user, and ends with this process.
 */
@InternalApi
public final class ReservedPort implements AutoCloseable {
    static final String HOST = "127.0.0.1";

    private static final int FIRST = 12_000;
    private static final int END = 32_000;
    private static final int ATTEMPTS = 1_000;

    private final DatagramSocket mark;
    private final int number;

    private ReservedPort(int number) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getAllByName(HOST)[0], number);
        this.number = number;
        this.mark = new DatagramSocket(address);
        if (Addresses.freePort(address.getAddress(), number).isEmpty()) {
            mark.close();
            throw new BindException("the TCP port " + number + " is in use");
        }
    }

    /** Reserves any free port. */
    public static ReservedPort take() {
        return take(FIRST, END);
    }

    /** Reserves a free port from {@code first} to before {@code end}. */
    public static ReservedPort take(int first, int end) {
        IOException last = null;
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            try {
                return new ReservedPort(ThreadLocalRandom.current().nextInt(first, end));
            } catch (IOException inUse) {
                last = inUse;
            }
        }
        throw new IllegalStateException(
                "no port of " + HOST + " from " + first + " to " + (end - 1) + " can be bound: allow this process to"
                        + " listen there with TCP and UDP, and close the clusters of earlier tests",
                last);
    }

    public int number() {
        return number;
    }

    @Override
    public void close() {
        mark.close();
    }
}
