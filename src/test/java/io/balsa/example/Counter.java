package io.balsa.example;

import io.balsa.machine.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** Counts its commands, whatever they contain. */
public final class Counter implements StateMachine {
    private long count;

    @Override
    public byte[] apply(long index, byte[] command) {
        count++;
        return query(command);
    }

    @Override
    public byte[] query(byte[] query) {
        return Long.toString(count).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        new DataOutputStream(out).writeLong(count);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        count = new DataInputStream(in).readLong();
    }
}
