package io.balsa.sim.disk;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.InternalApi;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.Disk;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageFullException;
import io.balsa.store.Engine;
import io.balsa.store.KeyRange;
import io.balsa.store.StoreView.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/**
 * The simulator's engine: a small log-structured merge tree on any {@link Disk}. The same calls give the same files.
 *
 * <p>It has the habits of RocksDB that can hurt. It syncs nothing. It overwrites its manifest in place. After it is
 * opened from a checkpoint, it gives names again that its predecessor gave to other bytes. It finds damage only when it
 * reads the table. Unlike RocksDB it does not notice an intact table with the wrong content.
 */
@InternalApi
public final class SimEngine implements Engine {
    private static final String MANIFEST = "MANIFEST";
    private static final String TABLE = ".table";
    private static final byte[] TABLES = "tables".getBytes(US_ASCII);
    private static final byte[] NEXT = "next".getBytes(US_ASCII);

    /** With more tables, two of them are compacted. */
    private static final int MOST_TABLES = 4;

    private final Disk disk;
    private final String folder;
    private final long flushBytes;
    private final List<SimView> views = new ArrayList<>();

    /** The tables that are open: those in use, and those that only a view still has. */
    private final List<SimTable> opened = new ArrayList<>();

    /** Oldest first. The list is replaced and never changed, as is {@link #memtable}, so views share them. */
    private List<SimTable> tables = List.of();

    private NavigableMap<byte[], byte[]> memtable = SimTable.noPairs();
    private long nextNumber = 1;
    private boolean closed;

    /** Opens simulated engines, and counts what they keep open. */
    public static final class Provider implements Engine.Provider {
        private final long flushBytes;
        private final List<SimEngine> engines = new CopyOnWriteArrayList<>();

        /** Creates a provider whose engines write a table for each KiB. */
        public Provider() {
            this(1024);
        }

        /** @param flushBytes an engine writes a table when it has this many bytes of keys and values in memory */
        public Provider(long flushBytes) {
            this.flushBytes = flushBytes;
        }

        @Override
        public void prepare(Disk disk) {}

        @Override
        public boolean isTable(String name) {
            return name.endsWith(TABLE);
        }

        @Override
        public Engine open(Disk disk, String folder, long memoryBytes) throws StorageFullException {
            SimEngine engine = new SimEngine(disk, folder, Math.min(flushBytes, memoryBytes));
            engine.change(engine::load);
            engines.removeIf(SimEngine::isClosed);
            engines.add(engine);
            return engine;
        }

        /** Returns how many of its engines are not closed. */
        public int openEngines() {
            return (int) engines.stream().filter(engine -> !engine.isClosed()).count();
        }

        /** Returns how many views of its engines are not closed. */
        public int openViews() {
            return engines.stream().mapToInt(SimEngine::openViews).sum();
        }
    }

    private interface Change {
        void run() throws IOException;
    }

    private interface Read<T> {
        T run() throws IOException;
    }

    private record Manifest(List<String> tables, long nextNumber) {

        static Manifest read(Disk disk, String folder) throws IOException {
            Map<byte[], byte[]> fields = SimTable.read(disk, folder + "/" + MANIFEST);
            return new Manifest(
                    new String(fields.get(TABLES), US_ASCII).lines().toList(),
                    Long.parseLong(new String(fields.get(NEXT), US_ASCII)));
        }

        void write(Disk disk, String folder) throws IOException {
            Map<byte[], byte[]> fields = SimTable.noPairs();
            fields.put(TABLES, String.join("\n", tables).getBytes(US_ASCII));
            fields.put(NEXT, Long.toString(nextNumber).getBytes(US_ASCII));
            SimTable.write(disk, folder + "/" + MANIFEST, fields);
        }
    }

    private SimEngine(Disk disk, String folder, long flushBytes) {
        this.disk = disk;
        this.folder = folder;
        this.flushBytes = flushBytes;
    }

    /** An empty engine writes nothing at its start, so that a full disk leaves no file in its folder. */
    private void load() throws IOException {
        if (!disk.list(folder).isEmpty()) {
            Manifest manifest = manifestOf(folder);
            for (String name : manifest.tables()) {
                opened.add(SimTable.open(disk, folder + "/" + name));
            }
            nextNumber = manifest.nextNumber() + 1; // so the manifest changes, as that of RocksDB does
            use(opened);
        }
    }

    private Manifest manifestOf(String checkpoint) throws IOException {
        Manifest manifest = Manifest.read(disk, checkpoint);
        Set<String> present = disk.list(checkpoint).stream()
                .filter(name -> name.endsWith(TABLE))
                .collect(Collectors.toSet());
        if (!present.equals(Set.copyOf(manifest.tables()))) {
            throw new CorruptionException(checkpoint, 0, "the manifest names " + manifest.tables());
        }
        return manifest;
    }

    private Manifest manifestFor(List<SimTable> content) {
        return new Manifest(content.stream().map(SimTable::plainName).toList(), nextNumber);
    }

    private void use(List<SimTable> content) throws IOException {
        manifestFor(content).write(disk, folder);
        tables = List.copyOf(content);
    }

    @Override
    public View view() {
        return read(() -> {
            views.add(new SimView(memtable, tables));
            return views.get(views.size() - 1);
        });
    }

    @Override
    public void write(Iterator<Entry> entries) throws StorageFullException {
        change(() -> {
            NavigableMap<byte[], byte[]> next = SimTable.noPairs();
            next.putAll(memtable);
            entries.forEachRemaining(entry -> next.put(
                    entry.key().clone(),
                    entry.value() == DELETED ? DELETED : entry.value().clone()));
            if (bytesOf(next) < flushBytes) {
                memtable = next;
            } else {
                flush(next);
            }
        });
    }

    private static long bytesOf(Map<byte[], byte[]> pairs) {
        return pairs.entrySet().stream()
                .mapToLong(pair -> pair.getKey().length + (long) pair.getValue().length)
                .sum();
    }

    private void flush(NavigableMap<byte[], byte[]> pairs) throws IOException {
        replace(tables.size(), tables.size(), pairs);
        memtable = SimTable.noPairs();
        try {
            while (tables.size() > MOST_TABLES) {
                compact();
            }
        } catch (StorageFullException noRoom) {
            closeUnused(); // the next flush tries again
        }
    }

    /** Merges the two smallest neighbours, so that large tables last over many checkpoints. */
    private void compact() throws IOException {
        int first = 0;
        for (int at = 1; at < tables.size() - 1; at++) {
            first = sizeWithNext(at) <= sizeWithNext(first) ? at : first;
        }
        List<SimTable> inputs = tables.subList(first, first + 2);
        NavigableMap<byte[], byte[]> merged = SimTable.noPairs();
        for (SimTable input : inputs) {
            merged.putAll(input.pairs());
        }
        if (first == 0) {
            merged.values().removeIf(value -> value == DELETED);
        }
        replace(first, first + 2, merged);
        for (SimTable input : inputs) {
            deleteIfPresent(input.name());
        }
        closeUnused();
    }

    /** A table that has vanished is still read through its open file. */
    private void deleteIfPresent(String name) throws IOException {
        if (disk.exists(name)) {
            disk.delete(name);
        }
    }

    private int sizeWithNext(int at) {
        return tables.get(at).size() + tables.get(at + 1).size();
    }

    /** Writes a table that takes the place of some. Nothing changes when there is no room. */
    private void replace(int from, int to, Map<byte[], byte[]> pairs) throws IOException {
        String name = String.format(Locale.ROOT, "%s/%06d%s", folder, nextNumber++, TABLE);
        try {
            SimTable.write(disk, name, pairs);
            opened.add(SimTable.open(disk, name));
            List<SimTable> next = new ArrayList<>(tables);
            next.subList(from, to).clear();
            next.add(from, opened.get(opened.size() - 1));
            use(next);
        } catch (StorageFullException noRoom) {
            deleteIfPresent(name);
            throw noRoom;
        }
    }

    private void closeUnused() throws IOException {
        for (SimTable table : List.copyOf(opened)) {
            if (!tables.contains(table) && views.stream().noneMatch(view -> view.content.contains(table))) {
                opened.remove(table);
                table.close();
            }
        }
    }

    @Override
    public void checkpoint(String target) throws StorageFullException {
        change(() -> {
            if (!disk.list(target).isEmpty()) {
                throw new IOException("the folder " + target + " has files");
            }
            if (!memtable.isEmpty()) {
                flush(memtable);
            }
            try {
                linkInto(target);
            } catch (StorageFullException noRoom) {
                disk.clear(target);
                throw noRoom;
            }
        });
    }

    private void linkInto(String target) throws IOException {
        for (SimTable table : tables) {
            if (!disk.exists(table.name())) {
                throw new CorruptionException(table.name(), 0, "the file is missing");
            }
            disk.link(table.name(), target + "/" + table.plainName());
        }
        manifestFor(tables).write(disk, target);
    }

    @Override
    public void verify(String target, List<String> names) {
        read(() -> {
            for (String name : names) {
                SimTable.read(disk, target + "/" + name);
            }
            return manifestOf(target);
        });
    }

    @Override
    public Compaction compaction() {
        return () -> {
            change(this::compactAll);
            return Progress.DONE;
        };
    }

    private void compactAll() throws IOException {
        flush(memtable);
        if (tables.size() == 1) {
            flush(memtable); // only a merge drops removed keys
        }
        while (tables.size() > 1) {
            compact();
        }
    }

    @Override
    public Stats stats() {
        return read(() -> new Stats(
                tables.stream().mapToLong(SimTable::size).sum(),
                bytesOf(memtable),
                tables.stream().skip(MOST_TABLES).mapToLong(SimTable::size).sum()));
    }

    private synchronized void change(Change change) throws StorageFullException {
        requireOpen();
        try {
            change.run();
        } catch (StorageFullException noRoom) {
            throw noRoom;
        } catch (IOException e) {
            throw new StorageException("the engine has failed in " + folder, e);
        }
    }

    private synchronized <T> T read(Read<T> read) {
        requireOpen();
        try {
            return read.run();
        } catch (IOException e) {
            throw new StorageException("the engine has failed in " + folder, e);
        }
    }

    private void requireOpen() {
        if (closed) {
            throw new CancellationException("the engine is closed");
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private synchronized int openViews() {
        return views.size();
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            views.clear();
            tables = List.of();
            try {
                closeUnused();
            } catch (IOException e) {
                throw new StorageException("cannot close the engine in " + folder, e);
            } finally {
                closed = true;
            }
        }
    }

    private final class SimView implements View {
        private final NavigableMap<byte[], byte[]> newest;
        private final List<SimTable> content;

        SimView(NavigableMap<byte[], byte[]> newest, List<SimTable> content) {
            this.newest = newest;
            this.content = content;
        }

        @Override
        public byte[] find(byte[] key) {
            return read(() -> {
                requireHeld();
                byte[] value = newest.get(key);
                for (int at = content.size() - 1; at >= 0 && value == null; at--) {
                    value = content.get(at).pairs().get(key);
                }
                return value == null || value == DELETED ? null : value.clone();
            });
        }

        @Override
        public Page page(KeyRange range, int maxEntries, int maxBytes) {
            NavigableMap<byte[], byte[]> merged = read(() -> merged(range));
            List<Entry> page = new ArrayList<>();
            long bytes = 0;
            for (Map.Entry<byte[], byte[]> pair : (range.descending() ? merged.descendingMap() : merged).entrySet()) {
                if (page.size() >= maxEntries || bytes >= maxBytes) {
                    break;
                }
                page.add(new Entry(pair.getKey().clone(), pair.getValue().clone()));
                bytes += pair.getKey().length + (long) pair.getValue().length;
            }
            return new Page(page, page.size() < maxEntries && bytes < maxBytes, false);
        }

        private NavigableMap<byte[], byte[]> merged(KeyRange range) throws IOException {
            requireHeld();
            if (range.to()
                    .filter(to -> Arrays.compareUnsigned(range.from(), to) >= 0)
                    .isPresent()) {
                throw new IllegalArgumentException("the end of a range must be above its beginning");
            }
            NavigableMap<byte[], byte[]> merged = SimTable.noPairs();
            for (SimTable table : content) {
                merged.putAll(within(table.pairs(), range));
            }
            merged.putAll(within(newest, range));
            merged.values().removeIf(value -> value == DELETED);
            return merged;
        }

        private static Map<byte[], byte[]> within(NavigableMap<byte[], byte[]> pairs, KeyRange range) {
            return range.to().map(to -> pairs.subMap(range.from(), to)).orElseGet(() -> pairs.tailMap(range.from()));
        }

        /** RocksDB would read freed memory. */
        private void requireHeld() {
            if (!views.contains(this)) {
                throw new IllegalStateException("a view is read after it was closed");
            }
        }

        @Override
        public void close() {
            synchronized (SimEngine.this) {
                views.remove(this);
            }
        }
    }
}
