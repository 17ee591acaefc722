package io.balsa.bench;

import io.balsa.machine.StateMachine;
import io.balsa.threads.Waits;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A state machine that hangs or fails on request. */
final class Troublemaker implements StateMachine {
    static final String NAME = "trouble";

    static byte[] hang(int seconds) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(seconds).array();
    }

    static byte[] poison() {
        return hang(-1);
    }

    @Override
    public byte[] apply(long index, byte[] command) {
        int seconds = ByteBuffer.wrap(command).getInt();
        if (seconds < 0) {
            throw new IllegalArgumentException("a poison command");
        }
        Waits.uninterruptibly(new CompletableFuture<Void>(), Duration.ofSeconds(seconds));
        return command;
    }

    @Override
    public byte[] query(byte[] query) {
        return query;
    }

    @Override
    public void snapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
}
