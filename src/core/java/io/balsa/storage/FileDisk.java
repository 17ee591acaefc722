package io.balsa.storage;

import io.balsa.InternalApi;
import io.balsa.dispatch.GrowingPool;
import io.balsa.model.OwnerOnly;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** A data folder in the file system. Everything in it is accessible only to the {@link FolderOwner folder's owner}. */
@InternalApi
public final class FileDisk implements Disk {
    private static final String LOCK = "lock";

    /** A file that is written and deleted at once, to test whether there is room. */
    private static final String PROBE = "trial";

    /** If a write fails with less free space than this, in bytes, the disk counts as full. */
    private static final long ALMOST_FULL = 64 << 10;

    private static final Set<StandardOpenOption> READ_WRITE =
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    private static final Set<StandardOpenOption> WRITE_ONLY =
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE);

    /**
     * The folders that this process has locked. POSIX keeps one lock per process and file, not per open file, so
     * opening and closing a locked file again would release the lock.
     */
    private static final Set<Path> LOCKED = ConcurrentHashMap.newKeySet();

    private final Path folder;
    private final FileNames names;
    private boolean isReadOnly;
    private Optional<Lock> reserved = Optional.empty();
    private volatile Optional<HeldLock> held = Optional.empty();

    /** Creates the folder only when it is first written to. */
    public FileDisk(Path folder) {
        this(folder, FileNames.ofThisSystem());
    }

    FileDisk(Path folder, FileNames names) {
        this.folder = folder.toAbsolutePath().normalize();
        this.names = names;
    }

    /** Returns a folder that opens files only to read them, and takes no lock. A server may change it meanwhile. */
    public static FileDisk readOnly(Path folder) {
        FileDisk disk = new FileDisk(folder);
        disk.isReadOnly = true;
        return disk;
    }

    @Override
    public List<String> list(String dir) throws IOException {
        Path path = folder.resolve(dir);
        if (!Files.isDirectory(path)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(path)) {
            return files.filter(file -> !names.isDeleted(file))
                    .map(file -> file.getFileName().toString())
                    .sorted()
                    .toList();
        }
    }

    @Override
    public boolean exists(String name) {
        return Files.exists(folder.resolve(name));
    }

    @Override
    public long room() throws IOException {
        makeFolder(folder);
        return usable().orElseThrow(() -> new IOException("the system does not report the free space of " + folder));
    }

    /**
     * Returns the free bytes; empty when the system fails to report them, for which Java answers 0. Does not use {@link
     * java.nio.file.FileStore}, which needs the mount table. A plain chroot has none.
     */
    private OptionalLong usable() {
        long free = folder.toFile().getUsableSpace();
        return free == 0 && folder.toFile().getTotalSpace() == 0 ? OptionalLong.empty() : OptionalLong.of(free);
    }

    @Override
    public File open(String name) throws IOException {
        Path path = folder.resolve(name);
        if (isReadOnly) {
            return new ChannelFile(name, FileChannel.open(path, StandardOpenOption.READ));
        }
        try {
            makeParents(path);
            return new ChannelFile(name, openOrCreate(path, READ_WRITE));
        } catch (IOException e) {
            throw detectFull(e, 0);
        }
    }

    private void makeParents(Path file) throws IOException {
        makeFolder(folder);
        FolderOwner.makeFolder(file.getParent());
    }

    private static FileChannel openOrCreate(Path file, Set<StandardOpenOption> options) throws IOException {
        boolean isNew = !Files.exists(file);
        FileChannel channel = FileChannel.open(file, options, OwnerOnly.file());
        if (isNew) {
            FolderOwner.copy(file.getParent(), file);
        }
        return channel;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        try {
            names.move(folder.resolve(from), folder.resolve(to));
        } catch (IOException e) {
            throw detectFull(e, 0);
        }
    }

    /** Returns whether {@link #rename} is atomic also when the file that it replaces is open. */
    boolean replacesOpenFiles() {
        return names.replacesOpenFiles();
    }

    @Override
    public void delete(String name) throws IOException {
        names.delete(folder.resolve(name));
    }

    @Override
    public void link(String from, String to) throws IOException {
        Path link = folder.resolve(to);
        try {
            makeParents(link);
            Files.createLink(link, folder.resolve(from));
        } catch (IOException e) {
            throw detectFull(e, 0);
        }
    }

    @Override
    public Optional<Path> path() {
        return Optional.of(folder);
    }

    @Override
    public Optional<Disk> beside(String other) {
        return Optional.of(readOnly(folder.resolveSibling(other)));
    }

    @Override
    public void forceDir(String dir) throws IOException {
        GrowingPool.beforeBlocking();
        names.sync(folder.resolve(dir));
    }

    /**
     * Locks the folder early, if it was used before and is free; {@link #lock} must follow. The previous process can
     * have promised nothing since then, so the server may vote sooner.
     */
    public void reserve() {
        try {
            reserved = exists(LOCK) ? Optional.of(acquire()) : Optional.empty();
        } catch (IOException | FolderRefusedException e) {
            // Opening the folder tries again and reports the failure.
        }
    }

    @Override
    public Lock lock() throws IOException {
        if (isReadOnly) {
            return () -> {};
        }
        Lock lock = reserved.isPresent() ? reserved.get() : acquire();
        reserved = Optional.empty();
        return lock;
    }

    private Lock acquire() throws IOException {
        names.requireAllowed(folder);
        makeFolder(folder);
        Path real = folder.toRealPath();
        if (!LOCKED.add(real)) {
            throw inUse();
        }
        Optional<HeldLock> lock = Optional.empty();
        try {
            lock = lock(real);
            lock.ifPresent(HeldLock::allocate);
            lock.ifPresent(taken -> names.removeLeftovers(real));
            held = lock;
            return lock.orElseThrow(this::inUse);
        } finally {
            if (lock.isEmpty()) {
                LOCKED.remove(real);
            }
        }
    }

    private FolderRefusedException inUse() {
        return new FolderRefusedException("the data folder " + folder + " is in use by another process");
    }

    private static Optional<HeldLock> lock(Path real) throws IOException {
        FileChannel channel = openOrCreate(real.resolve(LOCK), WRITE_ONLY);
        boolean held = false;
        try {
            held = channel.tryLock() != null;
        } finally {
            if (!held) {
                channel.close();
            }
        }
        return held ? Optional.of(new HeldLock(real, channel, System.nanoTime())) : Optional.empty();
    }

    @Override
    public String toString() {
        return folder.toString();
    }

    /** Creates missing folders from the top, and makes each name durable in its parent folder. */
    public static void makeFolder(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            return;
        }
        if (path.getParent() == null) {
            throw new NoSuchFileException(path.toString(), null, "there is no such drive");
        }
        makeFolder(path.getParent());
        try {
            Files.createDirectory(path, OwnerOnly.folder());
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(path)) {
                throw e;
            }
            // Another node that shares the parent folder may create it at the same time.
        }
        FileNames.ofThisSystem().sync(path.getParent());
    }

    /**
     * Turns an exception into a {@link StorageFullException} when the disk is full. Java has no exception for ENOSPC
     * and EDQUOT, and the system's messages are in the user's language. So this method tries what the disk still does.
     * A disk that is read-only, or of which it cannot tell, has failed.
     *
     * @param needed how many bytes were to be written; 0 for a new name, -1 for a sync
     */
    private synchronized IOException detectFull(IOException failure, int needed) {
        boolean known = failure.getClass() != IOException.class && failure.getClass() != FileSystemException.class;
        boolean noSpace = usable().orElse(Long.MAX_VALUE) < ALMOST_FULL;
        boolean full = !known && Files.isWritable(folder) && (noSpace || (needed >= 0 && refusesOnlyGrowth(needed)));
        return full ? new StorageFullException(failure.getMessage(), !noSpace) : failure;
    }

    /**
     * Returns whether the inodes or a quota are used up: another file of this size cannot be written either, but what
     * is there can still be changed and synced. A broken disk refuses both. Only a locked folder is tried: in any
     * other, such as that of a backup, a file with the name of the probe is the user's.
     */
    private boolean refusesOnlyGrowth(int bytes) {
        return held.isPresent()
                && !hasRoomFor(bytes)
                && canSync()
                && (bytes == 0 || held.filter(HeldLock::overwrite).isPresent());
    }

    private boolean hasRoomFor(int bytes) {
        Path probe = folder.resolve(PROBE);
        try {
            Files.write(probe, new byte[bytes]);
            names.sync(probe);
            return true;
        } catch (IOException full) {
            return false;
        } finally {
            probe.toFile().delete();
        }
    }

    private boolean canSync() {
        try {
            Files.setLastModifiedTime(folder, FileTime.from(Instant.now()));
            names.sync(folder);
            return true;
        } catch (IOException broken) {
            return false;
        }
    }

    /** A lock on a file. The system releases it when the channel is closed or the process ends. */
    private record HeldLock(Path real, FileChannel channel, long since) implements Lock {
        /** Gives the file its one byte while there is room, so that {@link #overwrite} needs none. */
        void allocate() {
            if (real.resolve(LOCK).toFile().length() == 0) {
                overwrite();
            }
        }

        /** Returns whether the disk writes and syncs the byte of this file, which has no meaning. */
        boolean overwrite() {
            try {
                channel.write(ByteBuffer.allocate(1), 0);
                channel.force(false);
                return true;
            } catch (IOException broken) {
                return false;
            }
        }

        @Override
        public Duration held() {
            return Duration.ofNanos(System.nanoTime() - since);
        }

        @Override
        public void close() throws IOException {
            if (channel.isOpen()) { // a second close must not release a lock that was taken since
                channel.close();
                LOCKED.remove(real);
            }
        }
    }

    /** A file that is read and written through a channel. */
    private final class ChannelFile implements File {
        /**
         * Largest read in bytes. The JDK copies heap buffers through a direct buffer as large as the request, and never
         * frees it.
         */
        private static final int MAX_READ = 1 << 20;

        private final String name;
        private final FileChannel channel;

        ChannelFile(String name, FileChannel channel) {
            this.name = name;
            this.channel = channel;
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            int limit = target.limit();
            target.limit(Math.min(limit, target.position() + MAX_READ));
            try {
                return channel.read(target, position);
            } catch (IOException first) {
                return readAgain(target, position, first);
            } finally {
                target.limit(limit);
            }
        }

        /** Bytes that fail twice on a disk that works otherwise are lost: a restart would meet them again. */
        private int readAgain(ByteBuffer target, long position, IOException first) throws IOException {
            if (!channel.isOpen() || held.isEmpty() || !canSync()) {
                throw first;
            }
            try {
                return channel.read(target, position);
            } catch (ClosedChannelException interrupted) {
                throw interrupted;
            } catch (IOException second) {
                throw new CorruptionException(name, position, "a sector cannot be read: " + second.getMessage());
            }
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            long at = position;
            try {
                while (source.hasRemaining()) {
                    at += channel.write(source, at);
                }
            } catch (IOException e) {
                throw detectFull(e, source.remaining());
            }
        }

        @Override
        public void force() throws IOException {
            GrowingPool.beforeBlocking();
            try {
                channel.force(false);
            } catch (IOException e) {
                throw detectFull(e, -1);
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            channel.truncate(size);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
