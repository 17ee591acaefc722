package io.balsa.storage;

import io.balsa.InternalApi;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One data folder. Names are paths relative to it, with {@code /} between their parts.
 *
 * <p>A power cut keeps the bytes of a file that were written before {@link File#force}, and the name of a file that
 * existed before {@link #forceDir} of its folder. Anything later may be lost, in any order.
 */
@InternalApi
public interface Disk {

    /** An open file. Positions and sizes are in bytes. It remains usable after the file is renamed. */
    interface File extends Closeable {

        long size() throws IOException;

        /**
         * Reads some bytes into the buffer. Returns their number, or -1 when the file ends at or before {@code
         * position}.
         *
         * @throws CorruptionException when these bytes cannot be read, although the disk works
         */
        int read(ByteBuffer target, long position) throws IOException;

        /**
         * Writes all remaining bytes of the buffer.
         *
         * @throws StorageFullException when the disk has no room. This can happen when overwriting too, because some
         *     file systems never write in place. Part of the bytes may have been written
         */
        void write(ByteBuffer source, long position) throws IOException;

        /** Makes the file's bytes and size durable. */
        void force() throws IOException;

        void truncate(long size) throws IOException;

        /** Reads until the buffer is full or the file ends. */
        default void readFully(ByteBuffer target, long position) throws IOException {
            long at = position;
            int read = 0;
            while (target.hasRemaining() && read >= 0) {
                at += read;
                read = read(target, at);
            }
        }

        /** Writes the same bytes again, so that the next sync writes them to disk even if an earlier one has failed. */
        default void rewrite(long from, long to) throws IOException {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(to - from, 1 << 20));
            for (long at = from; at < to; at += bytes.limit()) {
                bytes.clear().limit((int) Math.min(bytes.capacity(), to - at));
                readFully(bytes, at);
                write(bytes.flip(), at);
            }
        }
    }

    /** The lock on the data folder. No other process can use the folder until it is closed. */
    interface Lock extends Closeable {
        /**
         * Returns a lower bound for how long this process has held the lock. No other process has used the folder
         * since, or granted votes and leases on its behalf.
         */
        default Duration held() {
            return Duration.ZERO;
        }
    }

    /** Returns the names in a folder without their path, sorted; empty when there is no such folder. */
    List<String> list(String dir) throws IOException;

    boolean exists(String name) throws IOException;

    /** Returns about how many bytes are free. */
    long room() throws IOException;

    /** Opens a file for reading and writing; creates it, and the folders it is in, when missing. */
    File open(String name) throws IOException;

    /** Renames a file within its folder. Replaces the file that had the new name. */
    void rename(String from, String to) throws IOException;

    void delete(String name) throws IOException;

    /**
     * Gives a file a second name, which must be free, and creates its folders when missing. The file must never change
     * afterwards, so a disk without hard links may copy it.
     */
    default void link(String from, String to) throws IOException {
        copy(from, to);
    }

    /** Copies a file to a free name, and makes the bytes of the copy durable. */
    default void copy(String from, String to) throws IOException {
        try (File source = open(from);
                File target = open(to)) {
            ByteBuffer piece = ByteBuffer.allocate((int) Math.min(source.size(), 256 << 10));
            for (long at = 0; at < source.size(); at += piece.limit()) {
                source.readFully(piece.clear(), at);
                target.write(piece.flip(), at);
            }
            target.force();
        }
    }

    /** Deletes all files in a folder. */
    default void clear(String dir) throws IOException {
        for (String plain : list(dir)) {
            delete(dir + "/" + plain);
        }
    }

    /** Returns the folder in the file system, for native code; empty when the files are elsewhere. */
    default Optional<Path> path() {
        return Optional.empty();
    }

    /** Returns the folder with this name beside the data folder, only to be read; empty when there can be none. */
    default Optional<Disk> beside(String folder) {
        return Optional.empty();
    }

    /** Makes the names in a folder durable. {@code ""} is the data folder itself. */
    void forceDir(String dir) throws IOException;

    /**
     * Locks the folder against other processes until the result is closed or this process ends.
     *
     * @throws FolderRefusedException when another process holds the lock
     */
    Lock lock() throws IOException;

    /** Replaces a small file atomically. After a crash at any point it has the old content or the new one. */
    default void replace(String name, ByteBuffer content) throws IOException {
        String draft = name + ".tmp";
        try (File file = open(draft)) {
            file.truncate(0);
            file.write(content, 0);
            file.force();
        }
        rename(draft, name);
        forceDir(name.substring(0, Math.max(0, name.lastIndexOf('/'))));
    }

    /** Reads a small file completely. */
    default ByteBuffer content(String name) throws IOException {
        try (File file = open(name)) {
            ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.readFully(content, 0);
            return content.flip();
        }
    }
}
