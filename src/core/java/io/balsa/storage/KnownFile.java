package io.balsa.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Optional;

/** A file that keeps its size, as {@link GuardedDisk} has seen it under its name. Any thread may use it. */
final class KnownFile {
    private final Path path;
    private final BasicFileAttributes seen;
    private final Optional<FileChannel> channel;

    /** @param hold whether to keep the file open, so that it can be read after it has lost its name */
    KnownFile(Path path, boolean hold) throws IOException {
        this.path = path;
        this.seen = Files.readAttributes(path, BasicFileAttributes.class);
        this.channel = hold ? open(path) : Optional.empty();
    }

    private static Optional<FileChannel> open(Path path) {
        try {
            return Optional.of(FileChannel.open(path));
        } catch (IOException unreadable) {
            return Optional.empty(); // the code that reads the file reports that
        }
    }

    /** Returns what has happened to the file, as words that follow its name; empty while it is there. */
    Optional<String> fate() {
        try {
            BasicFileAttributes now = Files.readAttributes(path, BasicFileAttributes.class);
            boolean same = Objects.equals(now.fileKey(), seen.fileKey()) && now.size() == seen.size();
            return same ? Optional.empty() : Optional.of("was replaced or cut short");
        } catch (NoSuchFileException gone) {
            return Optional.of("is gone");
        } catch (IOException failing) {
            return Optional.empty(); // the next write finds out whether the disk has failed
        }
    }

    /** Returns the content as it was, for reading; empty when the file is not held open. */
    Optional<Disk.File> content() {
        return channel.map(ReadOnly::new);
    }

    void close() throws IOException {
        if (channel.isPresent()) {
            channel.get().close();
        }
    }

    /** One reader's view of the channel, which stays open for the next one. */
    private record ReadOnly(FileChannel channel) implements Disk.File {
        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return channel.read(target, position);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            throw refusal();
        }

        @Override
        public void force() throws IOException {
            throw refusal();
        }

        @Override
        public void truncate(long size) throws IOException {
            throw refusal();
        }

        @Override
        public void close() {}

        private static IOException refusal() {
            return new StorageFullException("the data folder is lost");
        }
    }
}
