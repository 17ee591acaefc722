package io.balsa.role;

import io.balsa.machine.SessionMachine;
import io.balsa.machine.Watchable;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/** A state machine without replies, which can be made slow. One thing in it can expire. */
final class HeldMachine implements SessionMachine, Watchable {
    private final Semaphore turns = new Semaphore(1);
    private volatile long expiry = NEVER;

    void hold() {
        turns.acquireUninterruptibly();
    }

    void release() {
        turns.release();
    }

    void expireAt(long logTime) {
        expiry = logTime;
    }

    @Override
    public byte[] apply(Origin origin, byte[] command) {
        return new byte[0];
    }

    @Override
    public void sessionEnded(Origin origin) {}

    @Override
    public boolean isHolder(long session) {
        return false;
    }

    @Override
    public long nextExpiry() {
        return expiry;
    }

    @Override
    public void expire(Origin origin) {
        expiry = NEVER;
    }

    @Override
    public byte[] query(byte[] query) {
        turns.acquireUninterruptibly();
        turns.release();
        return new byte[0];
    }

    @Override
    public BooleanSupplier readyFor(byte[] query) {
        return () -> false;
    }

    @Override
    public void snapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
}
