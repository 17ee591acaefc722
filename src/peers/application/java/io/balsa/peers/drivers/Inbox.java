package io.balsa.peers.drivers;

import io.balsa.peers.run.Orders;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A feed whose texts arrive on another thread. */
final class Inbox implements Feed {
    private final BlockingQueue<String> texts = new LinkedBlockingQueue<>();
    private Runnable stop = () -> {};
    private volatile boolean isClosed;

    /** Repeats a request that waits for texts on a thread of its own, and stops the source when it is closed. */
    static Inbox polling(Callable<List<String>> request, Runnable stopSource) {
        Inbox inbox = new Inbox();
        Thread thread = Thread.ofPlatform().start(() -> inbox.poll(request));
        return inbox.closedBy(() -> {
            thread.interrupt();
            stopSource.run();
        });
    }

    private void poll(Callable<List<String>> request) {
        try {
            while (!isClosed) {
                texts.addAll(request.call());
            }
        } catch (Exception failure) {
            if (!isClosed) {
                Orders.fail("a feed has failed", failure);
            }
        }
    }

    Inbox closedBy(Runnable action) {
        stop = action;
        return this;
    }

    void add(String text) {
        texts.add(text);
    }

    @Override
    public String next() throws InterruptedException, TimeoutException {
        String text = texts.poll(Driver.WAIT.toSeconds(), TimeUnit.SECONDS);
        if (text == null) {
            throw new TimeoutException("the feed has not delivered what was written");
        }
        return text;
    }

    @Override
    public void close() {
        isClosed = true;
        stop.run();
    }
}
