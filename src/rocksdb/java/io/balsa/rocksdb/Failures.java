package io.balsa.rocksdb;

import io.balsa.storage.CorruptionException;
import io.balsa.storage.Disk;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Turns the failures of RocksDB into those of Balsa's storage. The library has one status for an unreadable sector, a
 * quota and a broken disk, so this class tries what the disk still does.
 */
final class Failures {
    private static final int PIECE = 256 << 10;
    private static final Pattern FILE = Pattern.compile("\\d{6,}\\.sst|MANIFEST-\\d+");

    /** A trial takes the room that the log needs too, so trials run for at most this part of the time. */
    private static final int TRIAL_PART = 20;

    private final Disk disk;
    private final String folder;
    private Optional<StorageFullException> refused = Optional.empty();
    private long nextTrial;

    Failures(Disk disk, String folder) {
        this.disk = disk;
        this.folder = folder;
    }

    static boolean has(Exception failure, Status.Code code) {
        return statusOf(failure).filter(status -> status.getCode() == code).isPresent();
    }

    private static Optional<Status> statusOf(Exception failure) {
        return failure instanceof RocksDBException rocks ? Optional.ofNullable(rocks.getStatus()) : Optional.empty();
    }

    /**
     * Damage to the part of a table that names its format shows as a format that RocksDB does not support.
     *
     * @param used the folder whose files the failed call has used
     */
    RuntimeException of(String used, Exception cause) {
        if (has(cause, Status.Code.Corruption) || has(cause, Status.Code.NotSupported)) {
            return new CorruptionException(used, 0, cause.getMessage());
        }
        Matcher named = FILE.matcher(String.valueOf(cause.getMessage()));
        StorageException failed = new StorageException("RocksDB has failed in " + used, cause);
        try {
            while (named.find()) {
                readAll(used + "/" + named.group());
            }
        } catch (CorruptionException unreadable) {
            return unreadable;
        } catch (IOException e) {
            failed.addSuppressed(e);
        }
        return failed;
    }

    private void readAll(String name) throws IOException {
        if (!disk.exists(name)) {
            return;
        }
        try (Disk.File file = disk.open(name)) {
            ByteBuffer piece = ByteBuffer.allocate(PIECE);
            for (long at = 0; at < file.size(); at += PIECE) {
                file.readFully(piece.clear(), at);
            }
        }
    }

    /** Throws if the failure says that the disk is full. RocksDB goes on by itself when there is room again. */
    static void requireNotFull(Exception failure) throws StorageFullException {
        if (failure instanceof StorageFullException full) {
            throw full;
        }
        if (statusOf(failure)
                .filter(status -> status.getSubCode() == Status.SubCode.NoSpace)
                .isPresent()) {
            throw new StorageFullException(failure.getMessage());
        }
    }

    /**
     * Throws if the disk does not take so many bytes. A quota does not show in the free space, and RocksDB has deleted
     * the file that exceeded it.
     */
    void requireRoom(long bytes) throws StorageFullException {
        if (refused.isEmpty() || System.nanoTime() - nextTrial >= 0) {
            long begin = System.nanoTime();
            refused = tryWriting(bytes);
            nextTrial = begin + TRIAL_PART * (System.nanoTime() - begin);
        }
        if (refused.isPresent()) {
            throw refused.get();
        }
    }

    private Optional<StorageFullException> tryWriting(long bytes) {
        try {
            if (disk.room() < bytes) {
                return Optional.of(new StorageFullException("no room for the state on disk"));
            }
            write(folder + "/trial", bytes);
            return Optional.empty();
        } catch (StorageFullException full) {
            return Optional.of(full);
        } catch (IOException e) {
            throw new StorageException("cannot write in " + folder, e);
        }
    }

    private void write(String name, long bytes) throws IOException {
        byte[] noise = new byte[PIECE]; // a file system may compress
        ThreadLocalRandom.current().nextBytes(noise);
        try (Disk.File file = disk.open(name)) {
            for (long at = 0; at < bytes; at += PIECE) {
                file.write(ByteBuffer.wrap(noise), at);
            }
        } finally {
            if (disk.exists(name)) {
                disk.delete(name);
            }
        }
    }
}
