package io.balsa.storage;

import io.balsa.InternalApi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

/**
 * The data folder of a running server, which notices when the files that a restart needs are removed, moved, unmounted
 * or replaced by anything but the server. The system lets a process go on writing to such files without an error.
 *
 * <p>It knows these files while the folder is locked, and holds them open. It looks at the newest segment after each
 * sync of the log, at the identity before it uses any name, and at all of them in {@link #checkAll}.
 *
 * <p>The first miss makes the folder <em>lost</em> for the rest of the process. From then on no name is created or
 * changed, because the path may lead to another folder or disk: such calls fail as on a full disk. The known files can
 * still be read, which is all that a backup needs; Windows cannot keep them so. Any thread may use this class.
 */
@InternalApi
public final class GuardedDisk implements Disk {
    /**
     * The names of the files that a restart needs. Each of them gets its name by a rename, and keeps its size
     * afterwards.
     */
    private static final Pattern NEEDED = Pattern.compile("identity\\.json|ballot|history|redo|redo\\.log"
            + "|log/\\d+\\.log|snapshot/[-\\d]+\\.snapshot|store/files/\\p{XDigit}+");

    private static final List<String> FOLDERS = List.of("", Segment.FOLDER, SnapshotFile.FOLDER, FilePool.FOLDER);
    private static final String LOG = Segment.FOLDER + "/";
    private static final String SNAPSHOTS = SnapshotFile.FOLDER + "/";
    private static final String AFTER_SEGMENTS = LOG + "~";

    private final FileDisk disk;
    private final Path folder;
    private final NavigableMap<String, KnownFile> known = new ConcurrentSkipListMap<>();
    private final AtomicReference<Optional<String>> loss = new AtomicReference<>(Optional.empty());
    private final DiskCalls calls;
    private volatile long lastRoom;

    public GuardedDisk(FileDisk disk) {
        this(disk, new DiskCalls());
    }

    private GuardedDisk(FileDisk disk, DiskCalls calls) {
        this.calls = calls;
        this.disk = disk;
        this.folder = disk.path().orElseThrow();
    }

    /** Guards another folder of the same node. The {@link #longestWait} of each includes the calls of the other. */
    public GuardedDisk alsoGuard(FileDisk other) {
        return new GuardedDisk(other, calls);
    }

    /** Returns which file was missed first, if any. Does not use the disk. */
    public Optional<String> loss() {
        return loss.get();
    }

    /** Returns for how long the log or a small file, such as the ballot, has been waiting for the disk. */
    public Duration longestWait() {
        return calls.longestWait();
    }

    /** Looks at all known files, and returns whether the folder is lost. */
    public boolean checkAll() {
        return check(StorageIdentity.FILE) || known.keySet().stream().anyMatch(this::check);
    }

    /** Looks at the identity and at this file, and returns whether the folder is lost. */
    boolean isLostFor(String name) {
        return check(StorageIdentity.FILE) || check(name);
    }

    void checkNewestSegment() {
        String newest = known.floorKey(AFTER_SEGMENTS);
        if (newest != null) {
            check(newest);
        }
    }

    private boolean check(String name) {
        KnownFile file = known.get(name);
        if (file != null && loss().isEmpty() && !isOlderSnapshot(name)) {
            // Another thread of this server may have renamed or deleted it meanwhile.
            file.fate().filter(fate -> file.equals(known.get(name))).ifPresent(fate -> lose(name + " " + fate));
        }
        return loss().isPresent();
    }

    /**
     * Whether this is a snapshot other than the newest, which a restart does not need. The names of snapshots sort by
     * their indexes.
     */
    private boolean isOlderSnapshot(String name) {
        String next = known.higherKey(name);
        return name.startsWith(SNAPSHOTS) && next != null && next.startsWith(SNAPSHOTS);
    }

    private void lose(String how) {
        loss.updateAndGet(first -> first.or(() -> Optional.of(how)));
    }

    private void requireFolder(String name) throws StorageFullException {
        if (isLostFor(name)) {
            throw refusal();
        }
    }

    private StorageFullException refusal() {
        return new StorageFullException("the data folder is lost: " + loss().orElseThrow());
    }

    @Override
    public List<String> list(String dir) throws IOException {
        String prefix = prefix(dir);
        if (!isLostFor(dir)) {
            return disk.list(dir);
        }
        return known.keySet().stream()
                .filter(name -> name.startsWith(prefix) && name.indexOf('/', prefix.length()) < 0)
                .map(name -> name.substring(prefix.length()))
                .toList();
    }

    private static String prefix(String dir) {
        return dir.isEmpty() ? "" : dir + "/";
    }

    @Override
    public boolean exists(String name) {
        return isLostFor(name) ? known.containsKey(name) : disk.exists(name);
    }

    @Override
    public long room() throws IOException {
        if (!check(StorageIdentity.FILE)) {
            lastRoom = disk.room();
        }
        return lastRoom;
    }

    @Override
    public File open(String name) throws IOException {
        if (isLostFor(name)) {
            return Optional.ofNullable(known.get(name))
                    .flatMap(KnownFile::content)
                    .orElseThrow(this::refusal);
        }
        File file = disk.open(name);
        return name.startsWith(LOG) ? new LogFile(file) : file;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        requireFolder(from);
        requireFolder(to);
        unnaming(from, () -> unnaming(to, () -> disk.rename(from, to)));
        learn(to);
    }

    @Override
    public void replace(String name, ByteBuffer content) throws IOException {
        calls.run(() -> Disk.super.replace(name, content));
    }

    @Override
    public void delete(String name) throws IOException {
        requireFolder(name);
        unnaming(name, () -> disk.delete(name));
    }

    /**
     * Runs a change by which the server itself renames or deletes a file. The file is forgotten first, so that its
     * absence does not count as a loss.
     */
    private void unnaming(String name, DiskCalls.Call change) throws IOException {
        KnownFile file = known.remove(name);
        if (file == null) {
            change.run();
            return;
        }
        try {
            change.run();
        } catch (IOException failure) {
            known.put(name, file);
            throw failure;
        }
        file.close();
    }

    /**
     * Begins to guard a file, if a restart needs it. A segment is not held open here, because the log does that itself.
     * On Windows no file is, because it could not be replaced then.
     */
    private void learn(String name) throws IOException {
        if (NEEDED.matcher(name).matches()) {
            try {
                boolean hold = !name.startsWith(LOG) && disk.replacesOpenFiles();
                known.put(name, new KnownFile(folder.resolve(name), hold));
            } catch (NoSuchFileException gone) {
                lose(name + " is gone");
                throw refusal();
            }
        }
    }

    @Override
    public void link(String from, String to) throws IOException {
        requireFolder(from);
        disk.link(from, to);
    }

    @Override
    public Optional<Path> path() {
        return disk.path();
    }

    @Override
    public Optional<Disk> beside(String other) {
        return disk.beside(other);
    }

    @Override
    public void forceDir(String dir) throws IOException {
        requireFolder(dir);
        calls.run(() -> disk.forceDir(dir));
    }

    @Override
    public Lock lock() throws IOException {
        Lock lock = new GuardedLock(disk.lock());
        try {
            for (String dir : FOLDERS) {
                learnAll(dir);
            }
        } catch (IOException failure) {
            lock.close();
            throw failure;
        }
        return lock;
    }

    private void learnAll(String dir) throws IOException {
        for (String plain : disk.list(dir)) {
            if (disk.exists(prefix(dir) + plain)) { // not a link that leads nowhere
                learn(prefix(dir) + plain);
            }
        }
    }

    @Override
    public String toString() {
        return disk.toString();
    }

    /** The lock on the folder. The files are known until it is closed. */
    private final class GuardedLock implements Lock {
        private final Lock lock;

        GuardedLock(Lock lock) {
            this.lock = lock;
        }

        @Override
        public Duration held() {
            return lock.held();
        }

        @Override
        public void close() throws IOException {
            try (lock) {
                for (String name : known.keySet()) {
                    unnaming(name, () -> {});
                }
            }
        }
    }

    /** A file of the log. It can be written after the loss, so that a backup has all that the server has taken. */
    private final class LogFile implements File {
        private final File file;

        LogFile(File file) {
            this.file = file;
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return file.read(target, position);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            calls.run(() -> file.write(source, position));
        }

        /**
         * Syncs the file, and then checks that the newest segment still has its name. A sync succeeds even on a deleted
         * file, so the loss must be known before the sync is reported.
         */
        @Override
        public void force() throws IOException {
            calls.run(file::force);
            checkNewestSegment();
        }

        @Override
        public void truncate(long size) throws IOException {
            file.truncate(size);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
