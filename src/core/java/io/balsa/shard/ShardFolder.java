package io.balsa.shard;

import io.balsa.machine.codec.ByteReader;
import io.balsa.machine.codec.ByteWriter;
import io.balsa.storage.CheckedFile;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.Disk;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageIdentity;
import io.balsa.storage.StorageOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The data folder of one shard on this node. It decides whether its server is one of the shard's founders.
 *
 * <p>A node founds a shard with one folder only. An empty folder in its place has forgotten votes and entries, and
 * such folders could begin a second history. A folder is set up in three steps, each of which is durable before
 * the next, and may be repeated after a crash:
 *
 * <ol>
 *   <li>It gets the files of an empty server, with a storage id.
 *   <li>If it is the founder, the folder of the main group gets the file {@code founded-GROUP} with that id.
 *   <li>It gets the file {@code shard}: the id, whether it is the founder, and its {@link Assignment}.
 * </ol>
 *
 * <p>If the node loses the shard's folder, the file of step 2 keeps the next one from founding. If it loses that of the
 * main group too, the layout does, because it names the lost one.
 */
final class ShardFolder {
    private static final CheckedFile CLAIM = new CheckedFile("shard", 0x62534844);
    private static final int FOUNDED_MAGIC = 0x62464E44;

    private final Disk disk;
    private final Disk mainDisk;
    private final CheckedFile founded;

    private record Claim(long storageId, boolean founder, Assignment assignment) {}

    ShardFolder(String group, Disk disk, Disk mainDisk) {
        this.disk = disk;
        this.mainDisk = mainDisk;
        this.founded = new CheckedFile("founded-" + group, FOUNDED_MAGIC);
    }

    /** Whether the folder has the files of a server. */
    boolean exists() throws IOException {
        return disk.exists(StorageIdentity.FILE);
    }

    /** Whether its server has seen entries committed. The format version rises with the first ones. */
    boolean hasCommitted() throws IOException {
        return StorageIdentity.read(disk).formatVersion() > StorageIdentity.FORMAT_VERSION;
    }

    /** Returns what the folder was set up for; empty until that is complete. */
    Optional<Assignment> assignment() throws IOException {
        return claim().map(Claim::assignment);
    }

    /** Sets the folder up unless that is done, and returns whether its server is a founder. */
    boolean setUp(Assignment assignment, StorageOptions options) throws IOException {
        Optional<Claim> earlier = claim();
        if (earlier.isPresent()) {
            return earlier.get().founder();
        }
        try (Storage storage = Storage.open(disk, options)) {
            long storageId = storage.identity().storageId();
            boolean unused = storage.hardStateStore().current().currentTerm() == 0;
            boolean founder = mainDisk.exists(founded.name())
                    ? founded.read(mainDisk).getLong() == storageId
                    : assignment.mayFound() && unused;
            if (founder) { // also if the file is there, because a killed process may have left it without a sync
                founded.write(mainDisk, ByteBuffer.allocate(Long.BYTES).putLong(0, storageId));
            }
            ByteWriter out = new ByteWriter().number(storageId).flag(founder);
            assignment.write(out);
            CLAIM.write(disk, ByteBuffer.wrap(out.end()));
            return founder;
        }
    }

    /** A file that was copied here, or was left when the others were deleted, does not count. */
    private Optional<Claim> claim() throws IOException {
        if (!exists() || !disk.exists(CLAIM.name())) {
            return Optional.empty();
        }
        ByteReader<CorruptionException> in =
                new ByteReader<>(CLAIM.read(disk), reason -> new CorruptionException(CLAIM.name(), 0, reason));
        Claim claim = new Claim(in.number(), in.flag(), Assignment.read(in));
        return claim.storageId() == StorageIdentity.read(disk).storageId() ? Optional.of(claim) : Optional.empty();
    }
}
