package io.balsa.rocksdb;

import io.balsa.storage.CorruptionException;
import io.balsa.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Takes and checks checkpoints: links to the tables, a copy of the manifest, and the file that names it. RocksDB's own
 * checkpoint first waits for compactions, without a limit.
 */
final class Checkpoints {
    private static final int PIECE = 256 << 10;

    private Checkpoints() {}

    /** Puts what a database has flushed into an empty folder. */
    static void take(RocksDB database, Disk disk, String folder, String target) throws RocksDBException, IOException {
        database.disableFileDeletions();
        try {
            copy(database.getLiveFiles(false), disk, folder, target);
        } finally {
            database.enableFileDeletions();
        }
    }

    private static void copy(RocksDB.LiveFiles live, Disk disk, String folder, String target) throws IOException {
        for (String file : live.files) {
            String name = file.replace("/", "");
            if (name.endsWith(RocksEngine.TABLE)) {
                disk.link(folder + "/" + name, target + "/" + name);
            } else if (name.startsWith("MANIFEST")) {
                write(disk, target + "/" + name, beginning(disk, folder + "/" + name, live.manifestFileSize));
                write(disk, target + "/CURRENT", StandardCharsets.US_ASCII.encode(name + "\n"));
            }
        }
    }

    /** The manifest may have grown since the tables were listed. */
    private static ByteBuffer beginning(Disk disk, String manifest, long bytes) throws IOException {
        ByteBuffer content = disk.content(manifest);
        if (content.limit() < bytes) {
            throw new CorruptionException(manifest, content.limit(), "the end of the manifest is missing");
        }
        return content.limit((int) bytes);
    }

    private static void write(Disk disk, String name, ByteBuffer content) throws IOException {
        try (Disk.File file = disk.open(name)) {
            file.write(content, 0);
        }
    }

    /**
     * Returns the checksum that each table had when it was written.
     *
     * @throws CorruptionException unless the manifest is intact and names exactly the tables in the folder
     */
    static Map<String, byte[]> checksums(Disk disk, String target, Options options)
            throws RocksDBException, IOException {
        Manifests.check(disk, target);
        Set<String> present = disk.list(target).stream()
                .filter(name -> name.endsWith(RocksEngine.TABLE))
                .collect(Collectors.toSet());
        try (Options fewFiles = new Options(options).setMaxOpenFiles(20);
                RocksDB copy = RocksDB.openReadOnly(
                        fewFiles, disk.path().orElseThrow().resolve(target).toString())) {
            Map<String, byte[]> tables = tablesOf(copy.getLiveFilesMetaData());
            if (!tables.keySet().equals(present)) {
                throw new CorruptionException(target, 0, "the engine's manifest does not name the tables that it has");
            }
            return tables;
        }
    }

    static Map<String, byte[]> tablesOf(List<LiveFileMetaData> live) {
        return live.stream()
                .collect(Collectors.toMap(table -> table.fileName().replace("/", ""), LiveFileMetaData::fileChecksum));
    }

    /** RocksDB's own check of a table leaves out the parts of its filter, and the blocks that are in the cache. */
    static String requireChecksum(Disk disk, String table, byte[] expected) throws IOException {
        CRC32C crc = new CRC32C();
        try (Disk.File file = disk.open(table)) {
            ByteBuffer piece = ByteBuffer.allocate(PIECE);
            for (long at = 0; at < file.size(); at += PIECE) {
                file.readFully(piece.clear(), at);
                crc.update(piece.flip());
            }
        }
        if (!Arrays.equals(
                expected,
                ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array())) {
            throw new CorruptionException(table, 0, "the checksum of the table does not match");
        }
        return table;
    }
}
