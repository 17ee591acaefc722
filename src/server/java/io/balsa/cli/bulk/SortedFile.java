package io.balsa.cli.bulk;

import io.balsa.cli.failure.Failure;
import io.balsa.kv.KvReply.Listed;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Keeps pairs in a temporary file, and returns them sorted by key. Of pairs with the same key it returns the one that
 * was added last.
 *
 * <p>It is a merge sort. The file consists of sorted runs, and reading needs about 5 KiB of memory for each run. Input
 * that is sorted already, as every export is, makes one run. Pairs that fit into the buffer need no file.
 */
final class SortedFile implements AutoCloseable {
    /** The pairs that are sorted in memory take about this much of it. */
    static final int BUFFER_BYTES = 4 * 1024 * 1024;

    private static final int OBJECT_BYTES = 128;
    private static final int READ_BYTES = 4 * 1024;
    private static final long STAYS = -1;

    private final int bufferBytes;
    private final TreeMap<byte[], Listed> buffer = new TreeMap<>(Arrays::compareUnsigned);
    private final List<Run> runs = new ArrayList<>();

    /** Null until the first run is written. */
    private FileChannel file;

    private long buffered;
    private byte[] lastWritten;

    private record Run(long position, long pairs) {}

    SortedFile(int bufferBytes) {
        this.bufferBytes = bufferBytes;
    }

    /** Only this user can read the file. On Unix it has no name, so it is gone however this process ends. */
    private static FileChannel createFile() throws IOException {
        Path path = Files.createTempFile("balsa-keys-", ".tmp");
        return FileChannel.open(
                path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
    }

    void add(Listed pair) {
        buffer.put(pair.key(), pair);
        buffered += OBJECT_BYTES + pair.key().length + pair.value().length;
        if (buffered >= bufferBytes) {
            flush();
        }
    }

    /** Passes all pairs to the action, in the order of their keys. */
    void forEach(Consumer<Listed> action) {
        if (runs.isEmpty()) {
            buffer.values().forEach(action);
            return;
        }
        flush();
        try {
            merge(action);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private void merge(Consumer<Listed> action) throws IOException {
        PriorityQueue<RunReader> readers =
                new PriorityQueue<>(Comparator.comparing((RunReader reader) -> reader.key, Arrays::compareUnsigned)
                        .thenComparingLong(reader -> -reader.run.position()));
        for (Run run : runs) {
            new RunReader(run).advanceInto(readers);
        }
        byte[] previous = null;
        while (!readers.isEmpty()) {
            RunReader first = readers.remove();
            Listed pair = first.readPair();
            if (!Arrays.equals(pair.key(), previous)) {
                action.accept(pair);
            }
            previous = pair.key();
            first.advanceInto(readers);
        }
    }

    private void flush() {
        if (buffer.isEmpty()) {
            return;
        }
        try {
            file = file == null ? createFile() : file;
            boolean continues = lastWritten != null && Arrays.compareUnsigned(lastWritten, buffer.firstKey()) < 0;
            Run run = continues ? runs.remove(runs.size() - 1) : new Run(file.position(), 0);
            runs.add(new Run(run.position(), run.pairs() + buffer.size()));
            writeBuffer();
        } catch (IOException e) {
            throw failure(e);
        }
        lastWritten = buffer.lastKey();
        buffer.clear();
        buffered = 0;
    }

    private void writeBuffer() throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
        for (Listed pair : buffer.values()) {
            out.writeInt(pair.key().length);
            out.write(pair.key());
            out.writeInt(pair.value().length);
            out.write(pair.value());
            out.writeLong(pair.ttlMillis().orElse(STAYS));
        }
        out.flush();
    }

    /** Reads one run. It holds only the key of its next pair, because a value may be large. */
    private final class RunReader {
        private final Run run;
        private final DataInputStream in;
        private long read;
        private byte[] key;

        RunReader(Run run) {
            this.run = run;
            this.in = new DataInputStream(new BufferedInputStream(new FilePart(run.position()), READ_BYTES));
        }

        /** Reads the next key and joins the queue, unless the run has ended. */
        void advanceInto(PriorityQueue<RunReader> readers) throws IOException {
            if (read++ < run.pairs()) {
                key = in.readNBytes(in.readInt());
                readers.add(this);
            }
        }

        Listed readPair() throws IOException {
            byte[] value = in.readNBytes(in.readInt());
            long ttl = in.readLong();
            return new Listed(key, value, value.length, ttl == STAYS ? OptionalLong.empty() : OptionalLong.of(ttl));
        }
    }

    /** The file from a position on. Several can be read at the same time. */
    private final class FilePart extends InputStream {
        private long position;

        FilePart(long position) {
            this.position = position;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = file.read(ByteBuffer.wrap(bytes, offset, length), position);
            position += Math.max(0, count);
            return count;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }
    }

    private static Failure failure(IOException cause) {
        return BulkFailures.ofDisk(
                "cannot keep the keys in the folder " + System.getProperty("java.io.tmpdir"),
                cause,
                "free space there, or name another folder with JAVA_OPTS=-Djava.io.tmpdir=FOLDER");
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }
}
