package io.balsa.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** A disk for several threads. It counts the bytes that are read, and reports the room that a test sets. */
public final class WatchedDisk implements Disk {
    public final AtomicLong bytesRead = new AtomicLong();
    public final AtomicLong room = new AtomicLong(Long.MAX_VALUE);

    /** The files of which no byte can be read. */
    public final Set<String> unreadable = ConcurrentHashMap.newKeySet();

    private final Disk disk;

    public WatchedDisk(Disk disk) {
        this.disk = disk;
    }

    /** Changes one bit of a file in place. */
    public static void flip(Disk disk, String name, long offset, int bit) throws IOException {
        try (Disk.File file = disk.open(name)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            file.readFully(one, offset);
            file.write(one.put(0, (byte) (one.get(0) ^ (1 << bit))).flip(), offset);
        }
    }

    @Override
    public synchronized List<String> list(String dir) throws IOException {
        return disk.list(dir);
    }

    @Override
    public synchronized boolean exists(String name) throws IOException {
        return disk.exists(name);
    }

    @Override
    public synchronized long room() {
        return room.get();
    }

    @Override
    public synchronized Disk.File open(String name) throws IOException {
        return new Counting(name, disk.open(name));
    }

    @Override
    public synchronized void rename(String from, String to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public synchronized void delete(String name) throws IOException {
        disk.delete(name);
    }

    @Override
    public synchronized void link(String from, String to) throws IOException {
        disk.link(from, to);
    }

    @Override
    public synchronized Optional<Path> path() {
        return disk.path();
    }

    @Override
    public synchronized void forceDir(String dir) throws IOException {
        disk.forceDir(dir);
    }

    @Override
    public synchronized Lock lock() throws IOException {
        return disk.lock();
    }

    private final class Counting implements Disk.File {
        private final String name;
        private final Disk.File file;

        Counting(String name, Disk.File file) {
            this.name = name;
            this.file = file;
        }

        @Override
        public long size() throws IOException {
            synchronized (WatchedDisk.this) {
                return file.size();
            }
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            if (unreadable.contains(name)) {
                throw new CorruptionException(name, position, "a sector cannot be read");
            }
            synchronized (WatchedDisk.this) {
                int read = file.read(target, position);
                bytesRead.addAndGet(Math.max(0, read));
                return read;
            }
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            synchronized (WatchedDisk.this) {
                file.write(source, position);
            }
        }

        @Override
        public void force() throws IOException {
            synchronized (WatchedDisk.this) {
                file.force();
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            synchronized (WatchedDisk.this) {
                file.truncate(size);
            }
        }

        @Override
        public void close() throws IOException {
            synchronized (WatchedDisk.this) {
                file.close();
            }
        }
    }
}
