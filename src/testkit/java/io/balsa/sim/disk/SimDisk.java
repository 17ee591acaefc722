package io.balsa.sim.disk;

import io.balsa.InternalApi;
import io.balsa.storage.Disk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.StorageFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * A data folder in memory that distinguishes what is synced from what is not, for bytes and for names of files. Tests
 * can let it fail, fill up, and crash at any operation.
 *
 * <p>After {@link #crashProcess} everything is still there, and what was not synced still is not. After
 * {@link #crashPower} any part of the unsynced changes may be gone. Files that were opened before a crash fail.
 *
 * <p>As on a real disk, several threads may work in one folder, each on files of its own.
 */
@InternalApi
public final class SimDisk implements Disk {
    /**
     * The largest file in bytes that still fits on a full disk: enough for small files, but not for a segment. The
     * files in {@code store} are tiny here and stand for large ones, so none of them fits.
     */
    private static final int LEFT_WHEN_FULL = 2048;

    /** The operations that change the disk. Each can fail or be interrupted by a crash. */
    public enum Operation {
        WRITE,
        FORCE,
        TRUNCATE,
        CREATE,
        RENAME,
        DELETE,
        FORCE_DIR
    }

    /** The process or the machine stops in the middle of an operation; only the test catches this. */
    public static final class Crash extends Error {
        private static final long serialVersionUID = 1L;
    }

    /** A name that was added or removed since its folder was last synced. */
    private record NameChange(String name, Optional<SimFile> file) {}

    /** Tests with real threads list a folder while another thread creates a file. */
    private final Map<String, SimFile> names = new ConcurrentSkipListMap<>();

    private final Map<String, SimFile> syncedNames = new TreeMap<>();
    private final List<List<NameChange>> unsyncedNames = new ArrayList<>();
    private final Map<Operation, Integer> counts = new EnumMap<>(Operation.class);
    private final Map<Operation, IOException> failures = new EnumMap<>(Operation.class);
    private final SimFile.Losses losses = new SimFile.Losses();
    private Function<String, Optional<Disk>> neighbors = name -> Optional.empty();
    private Runnable onForce = () -> {};
    private long crashAt = Long.MAX_VALUE;
    private long failAt = Long.MAX_VALUE;
    private IOException failureThere;
    private long operations;
    private long namesLost;
    private int incarnation;
    private boolean locked;
    private boolean full;
    private long room = Long.MAX_VALUE;
    private boolean hasBeenFull;
    private boolean copyOnWrite;

    /** Lets the next operation of this kind fail. A sync that fails loses for ever what it was to write. */
    public void failNext(Operation operation) {
        failures.put(operation, new IOException("Input/output error"));
    }

    /**
     * Lets one operation fail in this way.
     *
     * @param operation its number, counted from 0 since the disk was created
     */
    public void failAt(long operation, IOException failure) {
        failAt = operation;
        failureThere = failure;
    }

    /** Sets whether there is room for nothing but small files. */
    public void full(boolean full) {
        this.full = full;
        hasBeenFull |= full;
    }

    /**
     * Sets whether it copies on write, as some file systems do: when such a disk is full, it has no room for
     * overwriting either.
     */
    public void copyOnWrite(boolean copyOnWrite) {
        this.copyOnWrite = copyOnWrite;
    }

    public boolean isCopyOnWrite() {
        return copyOnWrite;
    }

    public boolean isFull() {
        return full;
    }

    public boolean hasBeenFull() {
        return hasBeenFull;
    }

    /** Sets an action that runs before each sync of a file or folder, for example to let virtual time pass. */
    public void onForce(Runnable action) {
        onForce = action;
    }

    /**
     * Lets a {@link Crash} happen in place of one operation; half of a write is done.
     *
     * @param operation its number, counted from 0 since the disk was created
     */
    public void crashAt(long operation) {
        crashAt = operation;
    }

    /** How many operations there were in all. */
    public long operations() {
        return operations;
    }

    public int count(Operation operation) {
        return counts.getOrDefault(operation, 0);
    }

    /** Ends the process: unsynced bytes and names stay, and stay unsynced. */
    public void crashProcess() {
        incarnation++;
        locked = false;
        crashAt = Long.MAX_VALUE;
        failAt = Long.MAX_VALUE;
        failures.clear();
    }

    /** Cuts the power: any part of what is not synced may be lost, and single writes may be torn. */
    public void crashPower(RandomGenerator random) {
        crashProcess();
        for (List<NameChange> change : unsyncedNames) {
            if (random.nextBoolean()) {
                change.forEach(nameChange -> apply(nameChange, syncedNames));
            } else {
                namesLost++;
            }
        }
        unsyncedNames.clear();
        names.clear();
        names.putAll(syncedNames);
        names.values().stream().distinct().forEach(file -> losses.add(file.losePower(random)));
    }

    /** What was lost in power cuts so far. */
    public SimFile.Losses losses() {
        return losses;
    }

    /** How many times a power cut has undone that a file was created, renamed or deleted. */
    public long namesLost() {
        return namesLost;
    }

    /** Changes one bit of a file, on the disk and in the cache. */
    public void flip(String name, long offset, int bit) {
        existing(name).flip(Math.toIntExact(offset), bit);
    }

    /** Replaces the bytes of a file under all its names, on the disk and in the cache. */
    public void damage(String name, UnaryOperator<byte[]> change) {
        existing(name).damage(change);
    }

    /** What a reader sees of a file. */
    public byte[] bytes(String name) {
        return existing(name).cached();
    }

    /** What the worst power cut would leave of a file; empty when it would not even leave the name. */
    public Optional<byte[]> synced(String name) {
        return Optional.ofNullable(syncedNames.get(name)).map(SimFile::synced);
    }

    /** A copy of this disk as the worst power cut would leave it: with nothing but what is synced. */
    public SimDisk syncedCopy() {
        SimDisk left = new SimDisk();
        IdentityHashMap<SimFile, SimFile> copies = new IdentityHashMap<>();
        syncedNames.forEach((name, file) ->
                left.names.put(name, copies.computeIfAbsent(file, original -> new SimFile(original.synced()))));
        left.syncedNames.putAll(left.names);
        left.neighbors = name -> beside(name).map(other -> ((SimDisk) other).syncedCopy());
        return left;
    }

    /** Puts it among other folders. A {@link #syncedCopy} sees what is synced in those when it looks. */
    public SimDisk among(Function<String, Optional<SimDisk>> folders) {
        neighbors = name -> folders.apply(name).map(Disk.class::cast);
        return this;
    }

    @Override
    public Optional<Disk> beside(String folder) {
        return neighbors.apply(folder);
    }

    /** Adds a file that is completely synced. */
    public void put(String name, byte[] content) {
        SimFile file = new SimFile(content);
        names.put(name, file);
        syncedNames.put(name, file);
    }

    /** Removes a file as if it had never been there. */
    public void remove(String name) {
        names.remove(name);
        syncedNames.remove(name);
    }

    /** The names of all files. */
    public List<String> names() {
        return List.copyOf(names.keySet());
    }

    /** Whether two names are hard links to one file. */
    public boolean isSameFile(String name, String other) {
        return existing(name).equals(existing(other));
    }

    @Override
    public List<String> list(String dir) {
        return names.keySet().stream()
                .filter(name -> folder(name).equals(dir))
                .map(name -> name.substring(dir.isEmpty() ? 0 : dir.length() + 1))
                .toList();
    }

    @Override
    public boolean exists(String name) {
        return names.containsKey(name);
    }

    /** Sets what {@link #room} returns; no operation depends on that. */
    public void reportRoom(long bytes) {
        room = bytes;
        hasBeenFull |= bytes < Long.MAX_VALUE;
    }

    /** Unlimited by default, as with a quota: then only a write shows that the disk is full. */
    @Override
    public long room() {
        return room;
    }

    @Override
    public Disk.File open(String name) throws IOException {
        if (!exists(name)) {
            beginOperation(Operation.CREATE);
            change(List.of(new NameChange(name, Optional.of(new SimFile(new byte[0])))));
        }
        return new Handle(existing(name), incarnation, name.startsWith("store/") ? 0 : LEFT_WHEN_FULL);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        beginOperation(Operation.RENAME);
        SimFile file = existing(from);
        change(List.of(new NameChange(from, Optional.empty()), new NameChange(to, Optional.of(file))));
    }

    @Override
    public void delete(String name) throws IOException {
        beginOperation(Operation.DELETE);
        existing(name);
        change(List.of(new NameChange(name, Optional.empty())));
    }

    /** Both names are of one file afterwards. The new one is durable after {@link #forceDir} of its own folder. */
    @Override
    public void link(String from, String to) throws IOException {
        beginOperation(Operation.CREATE);
        if (!exists(from)) {
            throw new NoSuchFileException(from);
        }
        if (exists(to)) {
            throw new FileAlreadyExistsException(to);
        }
        change(List.of(new NameChange(to, Optional.of(existing(from)))));
    }

    @Override
    public void forceDir(String dir) throws IOException {
        onForce.run();
        beginOperation(Operation.FORCE_DIR);
        syncNames(dir);
    }

    private synchronized void syncNames(String dir) {
        List<List<NameChange>> others = new ArrayList<>();
        for (List<NameChange> change : unsyncedNames) {
            if (folder(change.get(0).name()).equals(dir)) {
                change.forEach(nameChange -> apply(nameChange, syncedNames));
            } else {
                others.add(change);
            }
        }
        unsyncedNames.clear();
        unsyncedNames.addAll(others);
    }

    @Override
    public Lock lock() {
        if (locked) {
            throw new FolderRefusedException("the data folder is in use by another process");
        }
        locked = true;
        int owner = incarnation;
        return () -> locked = locked && owner != incarnation;
    }

    @Override
    public String toString() {
        return "in memory";
    }

    private synchronized void beginOperation(Operation operation) throws IOException {
        if (operations++ >= crashAt) {
            throw new Crash();
        }
        counts.merge(operation, 1, Integer::sum);
        if (operations - 1 == failAt) {
            throw failureThere;
        }
        IOException failure = failures.remove(operation);
        if (failure != null) {
            throw failure;
        }
    }

    private synchronized void change(List<NameChange> change) {
        change.forEach(nameChange -> apply(nameChange, names));
        unsyncedNames.add(change);
    }

    private SimFile existing(String name) {
        SimFile file = names.get(name);
        if (file == null) {
            throw new IllegalStateException("there is no file " + name);
        }
        return file;
    }

    private static void apply(NameChange nameChange, Map<String, SimFile> names) {
        nameChange
                .file()
                .ifPresentOrElse(file -> names.put(nameChange.name(), file), () -> names.remove(nameChange.name()));
    }

    private static String folder(String name) {
        return name.substring(0, Math.max(0, name.lastIndexOf('/')));
    }

    /** A file that one incarnation of the process has opened. */
    private final class Handle implements Disk.File {
        private final SimFile file;
        private final int openedBy;
        private final int leftWhenFull;

        Handle(SimFile file, int openedBy, int leftWhenFull) {
            this.leftWhenFull = leftWhenFull;
            this.file = file;
            this.openedBy = openedBy;
        }

        @Override
        public long size() {
            return file.size();
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            checkAlive();
            return file.read(target, Math.toIntExact(position));
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            checkAlive();
            long end = position + source.remaining();
            if (full && (copyOnWrite || end > file.size()) && end > leftWhenFull) {
                file.write(source.slice(0, source.remaining() / 2), Math.toIntExact(position));
                throw new StorageFullException("No space left on device");
            }
            if (operations == crashAt) {
                file.write(source.slice(0, source.remaining() / 2), Math.toIntExact(position));
            }
            beginOperation(Operation.WRITE);
            file.write(source, Math.toIntExact(position));
        }

        @Override
        public void force() throws IOException {
            checkAlive();
            onForce.run();
            try {
                beginOperation(Operation.FORCE);
            } catch (IOException e) {
                file.forgetUnsynced();
                throw e;
            }
            file.force();
        }

        @Override
        public void truncate(long size) throws IOException {
            checkAlive();
            if (size < file.size()) {
                beginOperation(Operation.TRUNCATE);
                file.truncate(Math.toIntExact(size));
            }
        }

        @Override
        public void close() {}

        private void checkAlive() throws IOException {
            if (openedBy != incarnation) {
                throw new IOException("the process that opened this file is gone");
            }
        }
    }
}
