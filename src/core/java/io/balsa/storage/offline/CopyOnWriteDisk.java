package io.balsa.storage.offline;

import io.balsa.InternalApi;
import io.balsa.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A data folder whose changes are kept in memory. The folder on disk is only read, but it is locked.
 *
 * <p>Only pages of {@value #PAGE} bytes that differ from the folder on disk take memory.
 */
@InternalApi
public final class CopyOnWriteDisk implements Disk {
    private static final int PAGE = 4096;

    private final Disk disk;

    /** Files that were opened, by their current name. */
    private final Map<String, OverlayFile> files = new HashMap<>();

    /** Names of files on disk that were deleted or renamed here. */
    private final Set<String> removed = new HashSet<>();

    public CopyOnWriteDisk(Disk disk) {
        this.disk = disk;
    }

    @Override
    public List<String> list(String dir) throws IOException {
        String prefix = dir.isEmpty() ? "" : dir + "/";
        Set<String> names = new TreeSet<>(disk.list(dir));
        names.removeIf(name -> removed.contains(prefix + name));
        for (String name : files.keySet()) {
            boolean inside = name.startsWith(prefix) && name.indexOf('/', prefix.length()) < 0;
            if (inside) {
                names.add(name.substring(prefix.length()));
            }
        }
        return List.copyOf(names);
    }

    @Override
    public boolean exists(String name) throws IOException {
        return files.containsKey(name) || (!removed.contains(name) && disk.exists(name));
    }

    @Override
    public long room() {
        return Long.MAX_VALUE;
    }

    @Override
    public Disk.File open(String name) throws IOException {
        OverlayFile file = files.get(name);
        if (file == null) {
            file = exists(name) ? new OverlayFile(name) : new OverlayFile();
            files.put(name, file);
        }
        file.use();
        return file;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        open(from).close();
        files.put(to, files.remove(from));
        removed.add(from);
    }

    @Override
    public void delete(String name) {
        files.remove(name);
        removed.add(name);
    }

    @Override
    public Optional<Disk> beside(String other) {
        return disk.beside(other);
    }

    @Override
    public void forceDir(String dir) {}

    @Override
    public Lock lock() throws IOException {
        return disk.lock();
    }

    @Override
    public String toString() {
        return disk.toString();
    }

    /** A file on disk, or a new one, with the pages that were changed. */
    private final class OverlayFile implements Disk.File {
        private final NavigableMap<Long, byte[]> pages = new TreeMap<>();
        private final String original;
        private Disk.File file;
        private int users;
        private long visible;
        private long size;

        OverlayFile() {
            this.original = "";
        }

        OverlayFile(String original) throws IOException {
            this.original = original;
            try (Disk.File whole = disk.open(original)) {
                size = whole.size();
            }
            visible = size;
        }

        void use() throws IOException {
            if (users == 0 && !original.isEmpty()) {
                file = disk.open(original);
            }
            users++;
        }

        @Override
        public long size() {
            return size;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            int count = (int) Math.min(target.remaining(), size - position);
            if (count <= 0) {
                return -1;
            }
            ByteBuffer part = target.slice(target.position(), count);
            readBeneath(part.duplicate(), position);
            pages.subMap(position - PAGE + 1, position + count).forEach((at, page) -> {
                int from = (int) Math.max(0, position - at);
                int to = (int) Math.min(PAGE, position + count - at);
                part.put((int) (at + from - position), page, from, to - from);
            });
            target.position(target.position() + count);
            return count;
        }

        private void readBeneath(ByteBuffer part, long position) throws IOException {
            int count = part.remaining();
            int there = (int) Math.max(0, Math.min(count, visible - position));
            if (there > 0) {
                file.readFully(part.limit(there), position);
            }
            part.limit(count);
            while (part.hasRemaining()) {
                part.put((byte) 0);
            }
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            long end = position + source.remaining();
            for (long at = position - position % PAGE; at < end; at += PAGE) {
                byte[] before = pageAt(at);
                byte[] after = before.clone();
                int from = (int) Math.max(0, position - at);
                int to = (int) Math.min(PAGE, end - at);
                source.get(after, from, to - from);
                if (!Arrays.equals(before, after)) {
                    pages.put(at, after);
                }
            }
            size = Math.max(size, end);
        }

        private byte[] pageAt(long at) throws IOException {
            ByteBuffer page = ByteBuffer.allocate(PAGE);
            readFully(page, at);
            return page.array();
        }

        @Override
        public void force() {}

        @Override
        public void truncate(long newSize) throws IOException {
            if (newSize >= size) {
                return;
            }
            long cut = newSize - newSize % PAGE;
            byte[] page = pageAt(cut);
            Arrays.fill(page, (int) (newSize - cut), PAGE, (byte) 0);
            pages.tailMap(cut, true).clear();
            pages.put(cut, page);
            visible = Math.min(visible, newSize);
            size = newSize;
        }

        @Override
        public void close() throws IOException {
            users--;
            if (users == 0 && file != null) {
                file.close();
            }
        }
    }
}
