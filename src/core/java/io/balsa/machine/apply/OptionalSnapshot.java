package io.balsa.machine.apply;

import io.balsa.machine.snapshot.UnreadableStateException;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.SnapshotPart;
import io.balsa.storage.StorageException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CancellationException;
import org.slf4j.Logger;

/**
 * The state for a snapshot that the size of the log does not demand, such as that of a purge or a backup. If the state
 * machine throws, only the snapshot fails, and the log stays. Otherwise all nodes would exit for it, one after the
 * other. Failures of the disk and of the JVM are passed on.
 */
record OptionalSnapshot(SnapshotPart state, Logger log) implements SnapshotPart {

    @Override
    public void write(OutputStream out) throws IOException {
        WatchedStream watched = new WatchedStream(out);
        try {
            state.write(watched);
        } catch (StorageException | CorruptionException | CancellationException | UnreadableStateException known) {
            throw known;
        } catch (Throwable failure) { // Scala and Kotlin throw an Error for code that is not implemented
            if (watched.unfinishedWrites > 0
                    || (failure instanceof VirtualMachineError && !(failure instanceof StackOverflowError))) {
                throw failure;
            }
            log.error("A state machine fails to write its snapshot", failure);
            throw new UnreadableStateException(
                    "a state machine fails to write its snapshot, so the log stays; fix its code (" + failure + ")");
        }
    }

    /** Tells a failure of the file from an {@link IOException} of the state machine's own. */
    private static final class WatchedStream extends FilterOutputStream {
        private int unfinishedWrites;

        WatchedStream(OutputStream out) {
            super(out);
        }

        @Override
        public void write(int octet) throws IOException {
            unfinishedWrites++;
            out.write(octet);
            unfinishedWrites--;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            unfinishedWrites++;
            out.write(bytes, offset, length);
            unfinishedWrites--;
        }
    }
}
