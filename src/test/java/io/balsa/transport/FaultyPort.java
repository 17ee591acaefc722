package io.balsa.transport;

import io.balsa.it.fixture.Ports;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/** A relay before the port of an actor system. Artery uses a connection in one direction only. */
final class FaultyPort implements AutoCloseable {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ServerSocket relay = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final int behind = Ports.free();
    private final AtomicInteger outages = new AtomicInteger();
    private final AtomicInteger misdirected = new AtomicInteger();
    private final AtomicInteger abandoned = new AtomicInteger();
    private final AtomicInteger cutOff = new AtomicInteger();
    private final Duration firstRead;
    private volatile boolean misdirects;

    /** @param firstRead the age at which a connection is first read; one that is reset before loses its bytes */
    FaultyPort(Duration firstRead) throws IOException {
        this.firstRead = firstRead;
        threads.execute(this::accept);
    }

    /** The settings of the actor system behind this relay. */
    String settings() {
        return "pekko.remote.artery { canonical.port = " + relay.getLocalPort() + ", bind.port = " + behind + " }";
    }

    /** The open connections deliver nothing any more, not even their end, as after a partition. New ones work. */
    void strandConnections() {
        outages.incrementAndGet();
    }

    /** Returns how many stranded connections the sender has closed, and the actor system behind has not. */
    int abandoned() {
        return abandoned.get();
    }

    /** Returns how many working connections the actor system behind has closed. */
    int cutOff() {
        return cutOff.get();
    }

    /** Decides whether connections that are opened from now on deliver nothing, as if another process had them. */
    void misdirect(boolean astray) {
        misdirects = astray;
    }

    /** Returns how many connections were misdirected. */
    int misdirected() {
        return misdirected.get();
    }

    private void accept() {
        try {
            while (true) {
                Socket from = relay.accept();
                threads.execute(() -> forward(from));
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    private void forward(Socket from) {
        int before = misdirects ? -misdirected.incrementAndGet() : outages.get();
        try (from;
                Socket to = new Socket(InetAddress.getLoopbackAddress(), behind)) {
            CompletableFuture<Void> ended = CompletableFuture.runAsync(() -> awaitEnd(to, before), threads);
            copy(from, to, before);
            if (before >= 0 && outages.get() != before) {
                abandoned.incrementAndGet();
                ended.join();
                abandoned.decrementAndGet();
            }
        } catch (IOException | RejectedExecutionException ended) {
            // The sender connects again if it still runs.
        }
    }

    private void awaitEnd(Socket to, int before) {
        try {
            to.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException reset) {
            // That is an end too.
        }
        cutOff.addAndGet(!to.isClosed() && outages.get() == before ? 1 : 0);
    }

    private void copy(Socket from, Socket to, int before) {
        try {
            to.getOutputStream().write(firstBytes(from));
            byte[] bytes = new byte[8192];
            for (int count = 0; count >= 0; count = from.getInputStream().read(bytes)) {
                to.getOutputStream().write(bytes, 0, outages.get() == before ? count : 0);
            }
        } catch (IOException reset) {
            // One of the two has ended.
        }
    }

    private byte[] firstBytes(Socket from) throws IOException {
        ByteArrayOutputStream waiting = new ByteArrayOutputStream();
        long end = System.nanoTime() + firstRead.toNanos();
        from.setSoTimeout(50);
        while (end - System.nanoTime() > 0) {
            readInto(waiting, from);
        }
        from.setSoTimeout(0);
        return waiting.toByteArray();
    }

    private static void readInto(ByteArrayOutputStream waiting, Socket from) throws IOException {
        try {
            int next = from.getInputStream().read();
            if (next < 0) {
                throw new IOException("the sender has closed the connection");
            }
            waiting.write(next);
        } catch (SocketTimeoutException quiet) {
            // The connection is still open.
        }
    }

    @Override
    public void close() throws IOException {
        relay.close();
        threads.shutdown();
    }
}
