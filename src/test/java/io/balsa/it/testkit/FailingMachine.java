package io.balsa.it.testkit;

import io.balsa.machine.StateMachine;
import java.io.InputStream;
import java.io.OutputStream;

/** Has no state, and throws on the command {@link #POISON}. */
final class FailingMachine implements StateMachine {
    static final byte[] POISON = {13};
    static final String BUG = "the bug in apply";

    @Override
    public byte[] apply(long index, byte[] command) {
        if (command[0] == POISON[0]) {
            throw new ArithmeticException(BUG);
        }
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
