package io.balsa.typed;

import io.balsa.threads.QueuedLogger;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Writes a state and reads it back, before a snapshot of it replaces the log.
 *
 * <p>That needs heap for the bytes and for a second state. The bytes and a reserve are kept by a soft reference, which
 * the JVM clears before it runs out of memory. The trial then ends, and only a snapshot that the size of the log or an
 * operator demands is taken without it.
 */
final class StateReadBack {
    private static final Logger LOG = QueuedLogger.of(StateReadBack.class);
    private static final int PIECE = 16 << 10;
    private static final long LARGEST_RESERVE = 64 << 20;

    private final long largest;

    /** Whether the heap has been too small once. Another trial would only make the JVM collect all its garbage. */
    private volatile boolean givenUp;

    StateReadBack() {
        this(Runtime.getRuntime().maxMemory() / 4);
    }

    /** @param largest the number of bytes at which a trial ends at the latest */
    StateReadBack(long largest) {
        this.largest = largest;
    }

    boolean hasGivenUp() {
        return givenUp;
    }

    /** Says what a snapshot would lose of the state. */
    <S> Optional<String> loss(Codec<S> codec, S state) {
        if (givenUp) {
            return Optional.empty();
        }
        SpareBytes bytes = new SpareBytes(largest);
        Optional<String> loss;
        try {
            codec.write(state, bytes);
            loss = CodecTrials.loss(codec, state, bytes.input());
        } catch (IOException | RuntimeException | StackOverflowError e) {
            loss = Optional.of("it cannot be written: " + CodecTrials.reason(e));
        }
        if (bytes.isLost) {
            givenUp = true;
            LOG.warn(
                    "The heap has no room for a second {}, so its snapshots are not read back before they replace"
                            + " the log: give the node more heap",
                    state.getClass().getName());
        }
        return givenUp ? Optional.empty() : loss;
    }

    private record Buffers(List<byte[]> pieces, List<byte[]> reserve) {}

    /** Bytes in memory whose streams fail when the heap runs short. */
    private static final class SpareBytes extends OutputStream {
        private final SoftReference<Buffers> buffers =
                new SoftReference<>(new Buffers(new ArrayList<>(), new ArrayList<>()));
        private final long largest;
        private long size;
        private boolean isLost;

        SpareBytes(long largest) {
            this.largest = largest;
        }

        private Buffers buffers() throws IOException {
            Buffers now = buffers.get();
            if (now == null || size > largest) {
                isLost = true;
                throw new IOException("the heap is short");
            }
            return now;
        }

        @Override
        public void write(int octet) throws IOException {
            write(new byte[] {(byte) octet}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            for (int done = 0; done < length; ) {
                int at = (int) (size % PIECE);
                int count = Math.min(PIECE - at, length - done);
                System.arraycopy(bytes, from + done, at == 0 ? nextPiece() : pieceAt(size), at, count);
                done += count;
                size += count;
            }
        }

        private byte[] nextPiece() throws IOException {
            Buffers now = buffers();
            if (size < Math.min(LARGEST_RESERVE, largest / 8)) {
                now.reserve().add(new byte[PIECE]);
            }
            now.pieces().add(new byte[PIECE]);
            return pieceAt(size);
        }

        private byte[] pieceAt(long position) throws IOException {
            return buffers().pieces().get((int) (position / PIECE));
        }

        InputStream input() {
            return new InputStream() {
                private long position;

                @Override
                public int read() throws IOException {
                    return position == size ? -1 : pieceAt(position)[(int) (position++ % PIECE)] & 0xFF;
                }

                @Override
                public int read(byte[] bytes, int from, int length) throws IOException {
                    if (position == size) {
                        return length == 0 ? 0 : -1;
                    }
                    int at = (int) (position % PIECE);
                    int count = (int) Math.min(Math.min(PIECE - at, length), size - position);
                    System.arraycopy(pieceAt(position), at, bytes, from, count);
                    position += count;
                    return count;
                }
            };
        }
    }
}
