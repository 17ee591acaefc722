package io.balsa.sim.disk;

import io.balsa.InternalApi;
import io.balsa.model.Bytes;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.Disk;
import io.balsa.store.Engine;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An open file of the {@link SimEngine}: sorted pairs, among them deletions, and a checksum of them all. It stays
 * readable after its name is deleted.
 */
@InternalApi
public final class SimTable {
    private static final int DELETION = -1;

    private final String name;
    private final Disk.File file;
    private final int size;
    private Optional<NavigableMap<byte[], byte[]>> decoded = Optional.empty();

    private SimTable(String name, Disk.File file) throws IOException {
        this.name = name;
        this.file = file;
        this.size = Math.toIntExact(file.size());
    }

    public static NavigableMap<byte[], byte[]> noPairs() {
        return new TreeMap<>(Arrays::compareUnsigned);
    }

    /** Opens a file without reading it. */
    static SimTable open(Disk disk, String name) throws IOException {
        if (!disk.exists(name)) {
            throw new CorruptionException(name, 0, "the file is missing");
        }
        return new SimTable(name, disk.open(name));
    }

    /** Reads a file once. */
    static NavigableMap<byte[], byte[]> read(Disk disk, String name) throws IOException {
        SimTable table = open(disk, name);
        try {
            return table.pairs();
        } finally {
            table.close();
        }
    }

    /** Writes a file, in place if it exists, and does not sync it. */
    static void write(Disk disk, String name, Map<byte[], byte[]> pairs) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(pairs.size());
        for (Map.Entry<byte[], byte[]> pair : pairs.entrySet()) {
            out.writeInt(pair.getKey().length);
            out.write(pair.getKey());
            out.writeInt(pair.getValue() == Engine.DELETED ? DELETION : pair.getValue().length);
            out.write(pair.getValue());
        }
        out.writeInt(Bytes.crc32c(bytes.toByteArray()));
        try (Disk.File file = disk.open(name)) {
            file.write(ByteBuffer.wrap(bytes.toByteArray()), 0);
            file.truncate(bytes.size());
        }
    }

    String name() {
        return name;
    }

    String plainName() {
        return name.substring(name.lastIndexOf('/') + 1);
    }

    int size() {
        return size;
    }

    /**
     * Reads and checks the whole file at every call. The caller must not change the result.
     *
     * @throws CorruptionException when the file is damaged
     */
    public NavigableMap<byte[], byte[]> pairs() throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(size);
        file.readFully(bytes, 0);
        int end = size - Integer.BYTES;
        if (end < Integer.BYTES
                || bytes.hasRemaining()
                || bytes.getInt(end) != Bytes.crc32c(ByteBuffer.wrap(bytes.array(), 0, end))) {
            throw new CorruptionException(name, 0, "the checksum does not match");
        }
        if (decoded.isEmpty()) {
            decoded = Optional.of(decode(bytes.flip()));
        }
        return decoded.get();
    }

    private static NavigableMap<byte[], byte[]> decode(ByteBuffer bytes) {
        NavigableMap<byte[], byte[]> pairs = noPairs();
        for (int left = bytes.getInt(); left > 0; left--) {
            pairs.put(take(bytes), take(bytes));
        }
        return pairs;
    }

    private static byte[] take(ByteBuffer bytes) {
        int length = bytes.getInt();
        byte[] taken = length == DELETION ? Engine.DELETED : new byte[length];
        bytes.get(taken);
        return taken;
    }

    void close() throws IOException {
        file.close();
    }
}
