package io.balsa.storage;

import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.FormatLevel;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.LongStream;

/** Creates and opens data folders for the tests of this package. */
final class TestFolder {
    static final int SEGMENT = 4096;
    static final int REUSE = 4 * SEGMENT;
    static final StorageOptions OPTIONS =
            new StorageOptions("demo", "main", NodeId.of("node-1"), true, SEGMENT, REUSE, () -> 4711);

    private TestFolder() {}

    static Storage open(Disk disk) {
        return Storage.open(disk, OPTIONS);
    }

    /** Returns the names of the segments, and of the files for future ones. */
    static List<String> logFiles(Disk disk) throws IOException {
        return disk.list(Segment.FOLDER).stream()
                .filter(plain -> !LogEnd.WITNESS.endsWith(plain))
                .toList();
    }

    /** Writes a small snapshot, which replaces all earlier ones. */
    static void publish(Storage storage, long index, long term) throws IOException {
        storage.snapshots().write(SnapshotStoreTest.snapshot(index, term), out -> out.write(1), out -> out.write(2));
        storage.snapshots().publish(new EntryId(index, term), 1);
    }

    /** Returns entries of one term as one block. Each contains its own id and some more bytes. */
    static List<Entries> entries(long from, long to, long term) {
        return List.of(Entries.of(LongStream.rangeClosed(from, to)
                .mapToObj(index -> entry(index, term))
                .toList()));
    }

    static LogEntry entry(long index, long term) {
        byte[] command = (index + "@" + term + " of a command").getBytes(StandardCharsets.US_ASCII);
        return new LogEntry(new EntryId(index, term), 0, new Payload.Command(0, 0, 0, command));
    }

    /** Returns what a restore or a recovery appends to an old log for these members. */
    static Configuration forced(Configuration members) {
        return members.atFormatLevel(FormatLevel.FLOOR).with(Decisions.NONE.afterRestore());
    }
}
