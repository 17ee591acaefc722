package io.balsa.shard;

import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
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
 * <p>A node founds a shard with one folder only. An empty folder in its place has forgotten votes and entries,
 * and such folders could begin a second history. A folder is set up in three steps, each of which is durable
 * before the next, and may be repeated after a crash:
 *
 * <ol>
 *   <li>It gets the files of an empty server, with a storage id.
 *   <li>If it is the founder, the folder of the main group gets the file {@code founded-GROUP} with that id.
 *   <li>It gets the file {@code shard}: its {@link Claim}.
 * </ol>
 *
 * <p>If the node loses the shard's folder, the file of step 2 keeps the next one from founding. If it loses
 * that of the main group too, the layout does, because it names the lost one.
 */
final class ShardFolder {
    private static final CheckedFile CLAIM = new CheckedFile("shard", 0x62534844);
    private static final int FOUNDED_MAGIC = 0x62464E44;

    private final Disk disk;
    private final Disk mainDisk;
    private final CheckedFile founded;

    /** What the folder was set up for.
     * @param keyValues whether its state machine is the key-value store */
    record Claim(long storageId, boolean founder, boolean keyValues, Assignment assignment) {}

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

    /** Sets the folder up unless that is done. */
    Claim setUp(Assignment assignment, boolean keyValues, StorageOptions options) throws IOException {
        Optional<Claim> earlier = claim();
        if (earlier.isPresent()) {
            Claim old = earlier.get();
            return old.keyValues() == keyValues
                    ? old
                    : write(new Claim(old.storageId(), old.founder(), keyValues, old.assignment()));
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
            return write(new Claim(storageId, founder, keyValues, assignment));
        }
    }

    /** Saves a newer order or share, and returns what the folder then has; empty if it is not set up. */
    Optional<Assignment> update(Assignment newer) throws IOException {
        Optional<Claim> found = claim();
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Claim old = found.get();
        Assignment next = (hasCommitted() ? old.assignment().at(newer.first()) : old.assignment()).following(newer);
        if (!next.equals(old.assignment())) {
            write(new Claim(old.storageId(), old.founder(), old.keyValues(), next));
        }
        return Optional.of(next);
    }

    private Claim write(Claim claim) throws IOException {
        ByteWriter out =
                new ByteWriter().number(claim.storageId()).flag(claim.founder()).flag(claim.keyValues());
        claim.assignment().write(out);
        CLAIM.write(disk, ByteBuffer.wrap(out.end()));
        return claim;
    }

    /**
     * Empty until the folder is set up. A file that was copied here, or was left when the others were deleted, does
     * not count.
     */
    Optional<Claim> claim() throws IOException {
        if (!exists() || !disk.exists(CLAIM.name())) {
            return Optional.empty();
        }
        ByteReader<CorruptionException> in =
                new ByteReader<>(CLAIM.read(disk), reason -> new CorruptionException(CLAIM.name(), 0, reason));
        Claim claim = new Claim(in.number(), in.flag(), in.flag(), Assignment.read(in));
        return claim.storageId() == StorageIdentity.read(disk).storageId() ? Optional.of(claim) : Optional.empty();
    }
}
