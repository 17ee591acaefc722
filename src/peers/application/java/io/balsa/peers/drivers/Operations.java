package io.balsa.peers.drivers;

import io.balsa.peers.interfaces.EchoMachine.Echo;
import io.balsa.peers.interfaces.EchoMachine.Emit;
import io.balsa.peers.interfaces.EchoMachine.Fired;
import io.balsa.peers.interfaces.EchoMachine.Start;
import io.balsa.peers.interfaces.Row;
import io.balsa.peers.interfaces.Way;
import io.balsa.peers.run.Child;
import io.balsa.peers.run.Plan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** The operation of each row on one cluster. An operation throws unless its result is right. */
final class Operations {
    private static final String KEY = "k";
    private static final int BACKUP_KEYS = 100;
    private static final int SHORT_VALUE = 16;

    /** Random letters, so that no interface gains by compressing them. */
    private static final String LETTERS = new SplittableRandom(1)
            .ints(100 * Plan.SIZE, 'a', 'z' + 1)
            .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
            .toString();

    private final Drivers drivers;

    /** The size of the values with which each map was last filled. */
    private final Map<String, Integer> filled = new HashMap<>();

    private long serial;

    /** A part of a turn. */
    interface Step {
        void run() throws Exception;
    }

    /**
     * @param timed what a turn repeats
     * @param end cleans up after the last repetition
     */
    record Operation(Step timed, Step end) {
        Operation(Step timed) {
            this(timed, () -> {});
        }
    }

    Operations(Drivers drivers) {
        this.drivers = drivers;
    }

    /** Prepares the data and the feed of one turn. */
    Operation open(Row row, int size, Way way) throws Exception {
        Driver driver = drivers.of(way);
        return switch (row) {
            case KEYS -> new Operation(() -> putAndGet(driver, value(size)));
            case TRANSACTIONS -> transactions(driver, size);
            case SCANS -> scans(driver, size);
            case WATCHES -> putUntilDelivered(driver, size, driver.watch("watched", KEY));
            case LOCKS -> new Operation(() -> require(true, driver.lock(LETTERS.substring(0, size))));
            case TYPED -> new Operation(() -> echo(driver, value(size), false));
            case TIMERS -> new Operation(() -> awaitTimers(driver, size));
            case READERS -> readers(driver, size);
            case SUBSCRIBERS ->
                putUntilDelivered(driver, size, driver.commands(drivers.java().newestIndex()));
            case SETS -> new Operation(() -> echo(driver, value(size), true));
            case BACKUP -> backups(driver, size);
            case RESTORE -> restores(size);
            case IMPORT -> imports(size);
            case JOURNAL -> journal(driver, size);
        };
    }

    /** Returns a value that no earlier operation has had, so that an old result cannot pass for the new one. */
    private String value(int size) {
        String number = ++serial + "_";
        return "v" + number + LETTERS.substring(number.length() + 1, size);
    }

    private static void require(Object expected, Object found) {
        if (!expected.equals(found)) {
            throw new IllegalStateException("an operation has returned " + found + " instead of " + expected);
        }
    }

    private void fill(String map, int keys, int size) throws Exception {
        if (!Integer.valueOf(size).equals(filled.put(map, size))) {
            for (int key = 0; key < keys; key++) {
                drivers.java().put(map, KEY + key, value(size));
            }
        }
    }

    private static void putAndGet(Driver driver, String value) throws Exception {
        driver.put("keys", KEY, value);
        require(value, driver.get("keys", KEY));
    }

    /** The condition of each transaction is a write of the one before. */
    private Operation transactions(Driver driver, int keys) throws Exception {
        Map<String, String> writes = new HashMap<>();
        IntStream.range(0, keys).forEach(key -> writes.put("written/" + KEY + key, LETTERS));
        String first = "written/" + KEY + 0;
        writes.put(first, value(SHORT_VALUE));
        drivers.java().put("written", KEY + 0, writes.get(first));
        return new Operation(() -> {
            String before = writes.get(first);
            String next = value(SHORT_VALUE);
            writes.replaceAll((_, _) -> next);
            require(true, driver.transact(first, before, writes));
        });
    }

    private Operation scans(Driver driver, int keys) throws Exception {
        String map = "scanned" + keys;
        fill(map, keys, Plan.SIZE);
        return new Operation(() -> require(keys * Plan.SIZE, driver.scan(map)));
    }

    private Operation putUntilDelivered(Driver driver, int size, Feed feed) {
        Step timed = () -> {
            String value = value(size);
            driver.put("watched", KEY, value);
            feed.expect(value);
        };
        return new Operation(timed, feed::close);
    }

    private void echo(Driver driver, String text, boolean toSet) throws Exception {
        require(text, driver.send(new Echo(KEY + serial, text), toSet).text());
    }

    private static void awaitTimers(Driver driver, int timers) throws Exception {
        long started = driver.send(new Start(KEY, timers), false).count();
        require(started, driver.await(new Fired(KEY, started)).count());
    }

    private Operation readers(Driver driver, int events) throws Exception {
        Feed feed = driver.events();
        Step timed = () -> {
            String text = value(Plan.SIZE);
            require(
                    (long) events,
                    driver.send(new Emit(KEY, text, events), false).count());
            for (int event = 0; event < events; event++) {
                feed.expect(text + event);
            }
        };
        return new Operation(timed, feed::close);
    }

    /** Each backup follows a write, as it does in a cluster in use. The last one is read in full. */
    private Operation backups(Driver driver, int size) throws Exception {
        fill("saved", BACKUP_KEYS, size);
        Path file = Child.FOLDER.resolve("backup");
        Step timed = () -> {
            Files.deleteIfExists(file);
            drivers.java().newestIndex();
            driver.backup(file);
            require(true, Files.size(file) > (long) BACKUP_KEYS * size);
        };
        return new Operation(timed, () -> drivers.cli().inspect(file));
    }

    private Operation restores(int size) throws Exception {
        backups(drivers.cli(), size).timed().run();
        Path folders = Files.createTempDirectory(Child.FOLDER, "restored");
        Step timed = () -> {
            Path folder = folders.resolve(value(SHORT_VALUE));
            drivers.cli().restore(Child.FOLDER.resolve("backup"), folder);
            require(true, Files.exists(folder.resolve("n1/main/identity.json")));
        };
        return new Operation(timed, () -> Child.run("rm -r '" + folders + "'"));
    }

    /** Two files with different values take turns, because an import skips the keys that it would not change. */
    private Operation imports(int keys) throws Exception {
        List<Path> files = List.of(export("first.json", keys), export("second.json", keys));
        return new Operation(() -> require(keys, drivers.cli().importKeys(files.get((int) (serial++ % 2)))));
    }

    private Path export(String name, int keys) throws Exception {
        var entries = IntStream.range(0, keys)
                .mapToObj(key -> Map.of("key", "imported/" + KEY + key, "value", value(Plan.SIZE)))
                .toList();
        return Files.writeString(
                Child.FOLDER.resolve(name),
                "{\"balsaExport\":1,\"entries\":" + Json.MAPPER.writeValueAsString(entries) + "}");
    }

    private static Operation journal(Driver driver, int events) throws Exception {
        AtomicLong count = new AtomicLong(driver.persist(1));
        return new Operation(() -> require(count.addAndGet(events), driver.persist(events)));
    }
}
