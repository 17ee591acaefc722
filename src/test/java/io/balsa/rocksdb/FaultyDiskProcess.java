package io.balsa.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.storage.Disk;
import io.balsa.storage.FileDisk;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageFullException;
import io.balsa.storage.StorageOptions;
import io.balsa.store.Engine;
import io.balsa.store.StoreView.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Uses storage under the faults of {@code faults.c}, and prints the outcomes for {@link FaultyDiskTest}. */
final class FaultyDiskProcess {
    private static final String WORK = "store/work";
    private static final int KEYS = 200;

    private final Path faults = Path.of(System.getenv("FAULTS"));
    private final Path root;
    private final Disk disk;
    private final String name;
    private Engine engine;
    private int checkpoints;

    private FaultyDiskProcess(String name) {
        this.name = name;
        this.root = faults.resolveSibling(name);
        this.disk = new FileDisk(root);
    }

    private interface Step {
        void run() throws IOException;
    }

    public static void main(String... names) throws IOException {
        for (String name : names) {
            FaultyDiskProcess process = new FaultyDiskProcess(name);
            process.say("end", process::play);
            new FileDisk(process.faults).clear(".");
        }
        Runtime.getRuntime().halt(0);
    }

    private void play() throws IOException {
        switch (name) {
            case "links" -> withoutLinks();
            case "blocks" -> withoutBlocks();
            case "table" -> unreadableTable();
            case "log" -> unreadable("log/00000000000000000001.log");
            case "ballot" -> unreadable("ballot");
            case "quota" -> overQuota();
            case "broken" -> broken();
            default -> fullWhileCompactionsLag();
        }
    }

    private void say(String step, Step action) {
        String outcome = "done";
        try {
            action.run();
        } catch (IOException | RuntimeException e) {
            outcome = e.getClass().getSimpleName() + " " + e.getMessage();
        }
        System.out.println(name + " " + step + ": " + outcome);
    }

    private void withoutLinks() throws IOException {
        Files.createFile(faults.resolve("no-links"));
        say("start", () -> new RocksProvider().prepare(disk));
    }

    private void withoutBlocks() throws IOException {
        new RocksProvider().prepare(disk);
        Files.createFile(faults.resolve("no-blocks"));
        say("restore", () -> new RocksProvider().prepare(disk));
    }

    private void unreadableTable() throws IOException {
        open();
        write(1);
        checkpoint();
        String table = disk.list(WORK).stream()
                .filter(file -> file.endsWith(".sst"))
                .findFirst()
                .orElseThrow();
        Files.createLink(faults.resolve("sector"), root.resolve(WORK).resolve(table));
        say("read", () -> require(engine.view(), 1));
        say("verify", () -> engine.verify("checkpoint-1", List.of(table)));
        say("compaction", () -> {
            for (int round = 2; round < 100; round++) {
                write(round);
                checkpoint();
            }
        });
    }

    private void unreadable(String file) throws IOException {
        StorageOptions options = new StorageOptions("demo", "main", NodeId.of("n1"), true, 4096, 0, () -> 1);
        LogEntry entry = new LogEntry(new EntryId(1, 1), 0, new Payload.Command(0, 0, 0, new byte[3000]));
        try (Storage storage = Storage.open(disk, options)) {
            storage.log().append(1, List.of(Entries.of(List.of(entry))));
            storage.log().sync();
        }
        Files.createLink(faults.resolve("sector"), root.resolve(file));
        say("start", () -> Storage.open(disk, options).close());
        Files.delete(faults.resolve("sector"));
        try (Storage storage = Storage.open(disk, options)) {
            System.out.println(name + " entries: " + storage.log().last().index());
        }
    }

    private void overQuota() throws IOException {
        open();
        write(1);
        checkpoint();
        Engine.View old = engine.view();
        write(2);
        write(3);
        Engine.View view = engine.view();
        Files.createFile(faults.resolve("quota"));
        say("checkpoint", this::checkpoint);
        say("write", () -> write(4));
        say("read", () -> require(view, 3));
        Files.delete(faults.resolve("quota"));
        say("old view", () -> awaitRoom(() -> write(4), 1));
        require(old, 1);
        old.close();
        say("with room", () -> awaitRoom(() -> write(4), 30));
        say("view", () -> require(view, 3));
        checkpoint();
        engine = new RocksProvider().open(disk, "checkpoint-" + checkpoints, 16 << 20);
        say("content", () -> require(engine.view(), 4));
    }

    private void broken() throws IOException {
        open();
        write(1);
        Files.createFile(faults.resolve("broken"));
        say("checkpoint", this::checkpoint);
    }

    /** Each flush still has room, and no compaction has. */
    private void fullWhileCompactionsLag() throws IOException {
        open();
        write(1);
        checkpoint();
        Files.createFile(faults.resolve("full"));
        int refused = 0;
        for (int round = 0; round < 2000 && refused < 20; round++) {
            try {
                engine.write(List.of(new Entry(key(1), value(1, 1))).iterator());
                checkpoint();
                refused = 0;
            } catch (StorageFullException full) {
                refused += full.getMessage().contains("compaction") ? 1 : 0;
                pause();
            }
        }
        System.out.println(name + " refused: " + refused);
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(20);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void awaitRoom(Step step, int seconds) throws IOException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (System.nanoTime() < end) {
            try {
                step.run();
                return;
            } catch (StorageFullException full) {
                pause();
            }
        }
        step.run();
    }

    private void open() throws IOException {
        disk.lock();
        engine = new RocksProvider().open(disk, WORK, 16 << 20);
    }

    private void checkpoint() throws IOException {
        Files.createDirectory(root.resolve("checkpoint-" + ++checkpoints));
        engine.checkpoint("checkpoint-" + checkpoints);
    }

    /** Each round sets the keys from its number on, and removes the one before. */
    private void write(int round) throws StorageFullException {
        List<Entry> entries = new ArrayList<>(List.of(new Entry(key(round - 1), Engine.DELETED)));
        IntStream.range(round, KEYS).forEach(key -> entries.add(new Entry(key(key), value(key, round))));
        engine.write(entries.iterator());
    }

    private static void require(Engine.View view, int round) {
        for (int key = 0; key < KEYS; key++) {
            if (!Arrays.equals(view.find(key(key)), key < round ? null : value(key, round))) {
                throw new IllegalStateException("key " + key + " is wrong");
            }
        }
    }

    private static byte[] key(int number) {
        return ("key " + number).getBytes(UTF_8);
    }

    private static byte[] value(int key, int round) {
        byte[] value = new byte[1000];
        new Random(1000L * round + key).nextBytes(value);
        return value;
    }
}
