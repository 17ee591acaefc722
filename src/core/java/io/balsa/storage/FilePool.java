package io.balsa.storage;

import io.balsa.InternalApi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * The {@link StoreFile}s of all snapshots, each once and under its hash. A file is a hard link to the engine's own, so
 * a snapshot costs only the files that are new. Any thread may use the pool.
 */
@InternalApi
public final class FilePool {
    static final String FOLDER = "store/files";

    /** The end of the name of a file that is being received. */
    static final String PART = ".part";

    private static final int PIECE = 256 << 10;

    private final Disk disk;

    /** The hashes of the files that this process has found intact, since the last {@link #forgetChecks}. */
    private final Set<String> checked = ConcurrentHashMap.newKeySet();

    /** The files that were found damaged since then. */
    private final Set<StoreFile> reported = ConcurrentHashMap.newKeySet();

    /** The hashes of the files of the snapshot that this server is writing. */
    private final Set<String> drafted = new HashSet<>();

    private volatile BiConsumer<StoreFile, CorruptionException> onDamage = (file, damage) -> {};
    private volatile boolean parentsForced;

    FilePool(Disk disk) {
        this.disk = disk;
    }

    /** Returns the name of a file in the data folder. */
    public static String nameOf(StoreFile file) {
        return FOLDER + "/" + file.hash();
    }

    /** Sets the listener that is called, on any thread, when {@link #check} or {@link #requirePresent} fails. */
    public void onDamage(BiConsumer<StoreFile, CorruptionException> listener) {
        onDamage = listener;
    }

    /** Reads a file of the engine, makes its bytes durable, and returns its description. */
    public StoreFile describe(String folder, String name) throws IOException {
        try (Disk.File file = disk.open(folder + "/" + name)) {
            file.force();
            return new StoreFile(name, file.size(), hash(file));
        }
    }

    /**
     * Links a file of the engine into the pool, for the snapshot that is being written. The name is durable after
     * {@link #force}.
     *
     * @param fresh whether the file was just read and hashed. It then replaces a file of the same hash in the pool that
     *     has not been checked
     */
    public synchronized void add(String folder, StoreFile file, boolean fresh) throws IOException {
        drafted.add(file.hash());
        if (!disk.exists(nameOf(file)) || (fresh && !isChecked(file))) {
            String link = nameOf(file) + ".new";
            deleteIfPresent(link);
            disk.link(folder + "/" + file.name(), link);
            disk.rename(link, nameOf(file));
        }
        if (fresh) {
            checked.add(file.hash());
        }
    }

    /** Gives a completely received file its name if it is intact, and deletes it otherwise. */
    boolean addReceived(StoreFile file) throws IOException {
        String part = nameOf(file) + PART;
        if (!matches(part, file)) {
            disk.delete(part);
            return false;
        }
        synchronized (this) {
            disk.rename(part, nameOf(file));
            checked.add(file.hash());
        }
        return true;
    }

    /** Checks that the files of a received snapshot have arrived, and makes their names durable. */
    void requireFiles(SnapshotFile received, List<StoreFile> arrived) throws IOException {
        if (!received.files().equals(arrived)) {
            throw new CorruptionException(received.name(), 0, "it lists other files than those that have arrived");
        }
        for (StoreFile file : arrived) {
            if (!has(file)) {
                throw new CorruptionException(received.name(), 0, "its file " + file.name() + " is gone");
            }
        }
        if (!arrived.isEmpty()) {
            force();
        }
    }

    /** Makes the names of all files durable. */
    void force() throws IOException {
        disk.forceDir(FOLDER);
        if (!parentsForced) { // native code may have created the folder above
            disk.forceDir("");
            parentsForced = true;
        }
    }

    boolean isChecked(StoreFile file) {
        return checked.contains(file.hash());
    }

    /** Makes all files count as not read yet. */
    public void forgetChecks() {
        checked.clear();
        reported.clear();
    }

    /** Returns whether the pool has a name for the file, whatever its content is. */
    public boolean has(StoreFile file) throws IOException {
        return disk.exists(nameOf(file));
    }

    /** Reads the file, and returns whether it is there and has its hash. */
    boolean isIntact(StoreFile file) throws IOException {
        boolean intact = has(file) && matches(nameOf(file), file);
        if (intact) {
            checked.add(file.hash());
        }
        return intact;
    }

    /**
     * Reads a file of a snapshot that cannot be deleted meanwhile.
     *
     * @throws CorruptionException when it is missing or damaged
     */
    public void check(StoreFile file) throws IOException {
        requirePresent(file);
        if (!isIntact(file)) {
            throw damaged(file, "cannot be read, or does not have its hash");
        }
    }

    /** Checks the first of these files that was not checked yet, and returns its size; empty when there is none. */
    OptionalLong checkOneOf(List<StoreFile> files) throws IOException {
        for (StoreFile file : files) {
            if (!isChecked(file) && !reported.contains(file)) {
                check(file);
                return OptionalLong.of(file.size());
            }
        }
        return OptionalLong.empty();
    }

    /** @throws CorruptionException when the file is missing or has another size */
    public void requirePresent(StoreFile file) throws IOException {
        if (!has(file)) {
            throw damaged(file, "is missing");
        }
        try (Disk.File open = disk.open(nameOf(file))) {
            if (open.size() != file.size()) {
                throw damaged(file, "should have " + file.size() + " bytes, and has " + open.size());
            }
        }
    }

    private CorruptionException damaged(StoreFile file, String how) {
        checked.remove(file.hash());
        reported.add(file);
        CorruptionException damage =
                new CorruptionException(nameOf(file), 0, "the engine's file " + file.name() + " " + how);
        onDamage.accept(file, damage);
        return damage;
    }

    /** Returns a part of a file that {@link #requirePresent} has accepted. */
    byte[] read(StoreFile file, long offset, int length) throws IOException {
        try (Disk.File open = disk.open(nameOf(file))) {
            return SnapshotFile.read(open, offset, length).array();
        } catch (CorruptionException unreadable) {
            throw damaged(file, "cannot be read");
        }
    }

    /** The snapshot that was being written is published or given up. */
    synchronized void endDraft() {
        drafted.clear();
    }

    boolean isEmpty() throws IOException {
        return disk.list(FOLDER).isEmpty();
    }

    /**
     * Deletes all files except these, and those of the snapshot that is being written.
     *
     * @param arriving the files of a snapshot that is being received; they stay too, whole or in part
     */
    synchronized void retain(Collection<StoreFile> wanted, Collection<StoreFile> arriving) throws IOException {
        Set<String> kept = new HashSet<>(drafted);
        wanted.forEach(file -> kept.add(file.hash()));
        arriving.forEach(file -> kept.addAll(List.of(file.hash(), file.hash() + PART)));
        for (String plain : disk.list(FOLDER)) {
            if (!kept.contains(plain)) {
                checked.remove(plain);
                disk.delete(FOLDER + "/" + plain);
            }
        }
    }

    private void deleteIfPresent(String name) throws IOException {
        if (disk.exists(name)) {
            disk.delete(name);
        }
    }

    private boolean matches(String name, StoreFile expected) throws IOException {
        try (Disk.File file = disk.open(name)) {
            return file.size() == expected.size() && readableHash(file).equals(Optional.of(expected.hash()));
        }
    }

    /**
     * Returns the hash of the file; empty when a sector cannot be read. That is damage: a restart would meet it again,
     * and a copy from the leader repairs it.
     */
    static Optional<String> readableHash(Disk.File file) throws ClosedChannelException {
        try {
            return Optional.of(hash(file));
        } catch (ClosedChannelException interrupted) {
            throw interrupted; // says nothing about the bytes
        } catch (IOException | CorruptionException unreadable) {
            return Optional.empty();
        }
    }

    private static String hash(Disk.File file) throws IOException {
        MessageDigest digest = sha256();
        long size = file.size();
        ByteBuffer piece = ByteBuffer.allocate((int) Math.min(size, PIECE));
        for (long at = 0; at < size; at += PIECE) {
            file.readFully(piece.clear(), at);
            digest.update(piece.flip());
        }
        return HexFormat.of().formatHex(digest.digest(), 0, StoreFile.HASH_BYTES);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
