package io.balsa.it.store;

import io.balsa.it.fixture.NodeProcesses;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Flips one bit in a file of the engine, waits until the node is sound by itself, and counts what has happened. One bit
 * at a time, so that each outcome has one cause.
 */
final class FlippedBits {
    /** The last bytes of a table of RocksDB. */
    private static final long TABLE_MAGIC = 0xF7CFF485B741E288L;

    private final DiskCluster cluster;
    private final NodeProcesses nodes;
    private final Random random;
    private final Map<String, Integer> outcomes = new TreeMap<>();

    private enum Kind {
        TABLE,
        MANIFEST,
        OTHER
    }

    /** The file stays open, so that no other one gets its inode. */
    private record Flip(Path path, Object inode, FileChannel file) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    FlippedBits(DiskCluster cluster, Random random) {
        this.cluster = cluster;
        this.nodes = cluster.nodes();
        this.random = random;
    }

    /** Three of five bits are in tables, and one of three is in a node that is stopped. */
    void play(int bits) throws Exception {
        List<Kind> kinds = List.of(Kind.TABLE, Kind.MANIFEST, Kind.TABLE, Kind.OTHER, Kind.TABLE);
        for (int round = 0; round < bits; round++) {
            String leader = nodes.awaitLeader();
            String victim = round % 2 == 0 ? leader : nodes.others(leader).get(random.nextInt(2));
            outcomes.merge(play(victim, round % 3 == 2, kinds.get(round % kinds.size())), 1, Integer::sum);
        }
    }

    private String play(String victim, boolean stopped, Kind kind) throws Exception {
        StoreFolder folder = cluster.folder(victim);
        if (stopped) {
            nodes.kill(victim);
        }
        nodes.forgetSaid();
        try (Flip flip = flipOneOf(folder, kind)) {
            boolean pooled = holds(folder.pool(), flip);
            if (stopped) {
                nodes.start(victim);
            }
            cluster.await(
                    flip.path() + " is gone",
                    () -> !holds(folder.pool(), flip) && !(kind == Kind.TABLE && holds(folder.work(), flip)));
            cluster.awaitSnapshot(victim);
            cluster.awaitSound();
            Optional<String> alarm = cluster.said(victim, "its state on disk is damaged");
            String outcome =
                    alarm.isPresent() ? "detected" : holds(folder.work(), flip) ? "not read" : "deleted unread";
            System.out.println(flip.path() + ": " + alarm.orElse(outcome));
            return kind + (pooled ? " in files of a " : " only in work of a ") + (stopped ? "stopped" : "running")
                    + " node: " + outcome;
        }
    }

    private Flip flipOneOf(StoreFolder folder, Kind kind) throws Exception {
        List<Flip> done = new ArrayList<>();
        cluster.await("a file of the kind " + kind, () -> {
            List<Path> files = new ArrayList<>(Stream.concat(folder.pool().stream(), folder.work().stream())
                    .toList());
            Collections.shuffle(files, random);
            for (int i = 0; i < files.size() && done.isEmpty(); i++) {
                flipIf(kind, files.get(i)).ifPresent(done::add);
            }
            return !done.isEmpty();
        });
        return done.get(0);
    }

    /** One of four bits is in the last kilobyte, where a table has its index and footer. */
    private Optional<Flip> flipIf(Kind kind, Path path) throws IOException {
        try {
            Object inode = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
            FileChannel file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
            long size = file.size();
            if (size < Long.BYTES || kindOf(path, file) != kind) {
                file.close();
                return Optional.empty();
            }
            long at = size - 1 - random.nextLong(random.nextInt(4) == 0 ? Math.min(size, 1024) : size);
            byte flipped = (byte) (read(file, at, 1).get(0) ^ (1 << random.nextInt(Byte.SIZE)));
            file.write(ByteBuffer.wrap(new byte[] {flipped}), at);
            return Optional.of(new Flip(path, inode, file));
        } catch (NoSuchFileException gone) {
            return Optional.empty();
        }
    }

    /** The names in the pool are hashes, so the content decides. A manifest names the comparator at its beginning. */
    private static Kind kindOf(Path path, FileChannel file) throws IOException {
        if (path.toString().endsWith(".sst")
                || read(file, file.size() - Long.BYTES, Long.BYTES).getLong(0) == TABLE_MAGIC) {
            return Kind.TABLE;
        }
        String head = new String(read(file, 0, 200).array(), StandardCharsets.ISO_8859_1);
        return head.contains("leveldb.BytewiseComparator") ? Kind.MANIFEST : Kind.OTHER;
    }

    private static ByteBuffer read(FileChannel file, long at, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        file.read(bytes, at);
        return bytes;
    }

    private static boolean holds(List<Path> files, Flip flip) throws IOException {
        for (Path file : files) {
            if (StoreFolder.attributes(file).map(BasicFileAttributes::fileKey).equals(Optional.of(flip.inode()))) {
                return true;
            }
        }
        return false;
    }

    @Override
    public String toString() {
        StringBuilder table = new StringBuilder("flipped bits:");
        outcomes.forEach((outcome, count) -> table.append("\n  " + count + " " + outcome));
        return table.toString();
    }
}
