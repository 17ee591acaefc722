package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.EntryId;
import io.balsa.sim.disk.SimDisk;
import io.balsa.store.Pairs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** The snapshots of one server, with invented files of the store. A number stands for the content of a file. */
public final class SnapshotFolder {
    static final int FILE_BYTES = 200;

    final SimDisk disk;
    public SnapshotStore store;

    public SnapshotFolder(SimDisk disk) {
        this.disk = disk;
        this.store = new SnapshotStore(disk, "demo", "main");
    }

    public SnapshotFolder() {
        this(new SimDisk());
    }

    static EntryId id(long index) {
        return new EntryId(index, 1);
    }

    /** Returns the content of a file. Number 0 is empty. */
    static byte[] content(int number) {
        return Pairs.noise(new Random(number), number == 0 ? 0 : FILE_BYTES);
    }

    /** Publishes a snapshot. Its files have the names of their positions, as if an engine used names again. */
    public List<StoreFile> publish(long index, int... contents) throws IOException {
        List<StoreFile> files = write(index, contents);
        store.publish(id(index), 2);
        return files;
    }

    List<StoreFile> write(long index, int... contents) throws IOException {
        SnapshotStore.Unfinished draft = store.begin(
                SnapshotStoreTest.snapshot(index, 1), out -> out.write(1), out -> out.write(2), contents.length > 0);
        List<StoreFile> files = new ArrayList<>();
        disk.clear("store/checkpoint");
        for (int number : contents) {
            String name = "file" + files.size();
            try (Disk.File file = disk.open("store/checkpoint/" + name)) {
                file.write(ByteBuffer.wrap(content(number)), 0);
            }
            files.add(store.pool().describe("store/checkpoint", name));
            store.pool().add("store/checkpoint", files.get(files.size() - 1), true);
        }
        store.finish(draft, files);
        disk.clear("store/checkpoint");
        return files;
    }

    /** Begins a new process. */
    void restart() throws IOException {
        disk.crashProcess();
        store = new SnapshotStore(disk, "demo", "main");
        store.clean();
    }

    /** Receives and accepts a snapshot, and returns how many bytes were sent for it. */
    long receive(SnapshotFolder sender, long index, int chunkBytes) throws IOException {
        IncomingSnapshot incoming = store.receive(id(index));
        long sent = sender.send(incoming, chunkBytes, Long.MAX_VALUE);
        store.accept(incoming, 2);
        return sent;
    }

    /** Sends what the receiver asks for, until the end or an offset. Returns the number of bytes. */
    long send(IncomingSnapshot incoming, int chunkBytes, long until) throws IOException {
        long sent = 0;
        for (boolean last = false; !last && incoming.length() < until; ) {
            SnapshotStore.Chunk chunk =
                    store.chunk(incoming.last(), incoming.length(), chunkBytes).orElseThrow();
            incoming.add(incoming.length(), chunk.bytes());
            sent += chunk.bytes().length;
            last = chunk.isLast();
            assertThat(sent).isLessThan(10_000);
        }
        return sent;
    }

    /** Returns the offset of the first file in the stream of a snapshot. */
    static long startOf(List<StoreFile> files) throws IOException {
        return PackedSnapshot.START + (long) StoreFile.encode(files).length;
    }

    public void checkNewest(long index, int... contents) throws IOException {
        assertThat(store.ids()).first().isEqualTo(id(index));
        assertThat(store.verified(id(index)).files())
                .extracting(file -> disk.bytes(FilePool.nameOf(file)))
                .containsExactly(
                        IntStream.of(contents).mapToObj(SnapshotFolder::content).toArray(byte[][]::new));
    }

    /** Checks that the folder has one snapshot, its files, and nothing else. */
    void checkOnly(long index, int... contents) throws IOException {
        checkNewest(index, contents);
        assertThat(disk.names())
                .hasSize(1 + (int) IntStream.of(contents).distinct().count());
    }
}
