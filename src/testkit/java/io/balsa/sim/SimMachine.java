package io.balsa.sim;

import io.balsa.machine.CanonicalSnapshot;
import io.balsa.machine.Freezable;
import io.balsa.machine.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The state machine of the simulator: a list of words. A command appends a word, and the answer is its position. A
 * query returns the whole list, or its {@link Fingerprint}. What follows a blank in a command is not kept, so that
 * large commands do not make a large state. A watcher sees what is applied, so that the copies can be compared
 * command by command.
 */
class SimMachine implements StateMachine, CanonicalSnapshot {
    /** The query that asks for the fingerprint. */
    static final byte[] FINGERPRINT = {1};

    private final List<String> words = new ArrayList<>();
    private final Watcher watcher;
    private Fingerprint fingerprint = Fingerprint.EMPTY;

    /** Is called for each word that is applied, before the answer, and for each state that is restored. */
    interface Watcher {
        Watcher NONE = new Watcher() {
            @Override
            public void applied(long index, String word) {}

            @Override
            public void restored(List<String> words) {}
        };

        void applied(long index, String word);

        void restored(List<String> words);
    }

    private SimMachine(Watcher watcher) {
        this.watcher = watcher;
    }

    static SimMachine of(boolean freezable, Watcher watcher) {
        return freezable ? new FreezableMachine(watcher) : new SimMachine(watcher);
    }

    /** A state machine that can go on applying commands while a snapshot is written. */
    private static final class FreezableMachine extends SimMachine implements Freezable {
        FreezableMachine(Watcher watcher) {
            super(watcher);
        }

        @Override
        public Consumer<OutputStream> freeze() {
            List<String> frozen = List.copyOf(words());
            return out -> {
                try {
                    write(frozen, out);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            };
        }
    }

    List<String> words() {
        return words;
    }

    @Override
    public byte[] apply(long index, byte[] command) {
        String word = new String(command, StandardCharsets.UTF_8).split(" ", 2)[0];
        watcher.applied(index, word);
        words.add(word);
        fingerprint = fingerprint.and(word);
        return Integer.toString(words.size()).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] query(byte[] query) {
        return query.length > 0 ? fingerprint.bytes() : String.join(" ", words).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        write(words, out);
    }

    static void write(List<String> words, OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeInt(words.size());
        for (String word : words) {
            data.writeUTF(word);
        }
        data.flush();
    }

    @Override
    public void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        List<String> restored = new ArrayList<>();
        for (int left = data.readInt(); left > 0; left--) {
            restored.add(data.readUTF());
        }
        words.clear();
        words.addAll(restored);
        fingerprint = Fingerprint.EMPTY;
        words.forEach(word -> fingerprint = fingerprint.and(word));
        watcher.restored(List.copyOf(words));
    }
}
