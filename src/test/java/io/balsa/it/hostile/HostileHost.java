package io.balsa.it.hostile;

import static io.balsa.it.hostile.Mischief.block;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.coordination.Coordination;
import io.balsa.it.fixture.ClientKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Three programs, each with a node, in one process. Their threads are interrupted at random, the JDK's shared threads
 * are blocked, the cluster stalls, and nodes go away. Half of the threads of each program use the client of its node,
 * and the others a client on HTTP; all of them contend for the same objects.
 */
public final class HostileHost {
    private static final int PROGRAMS = 3;
    private static final Duration OUTAGE = Program.TIME_TO_LIVE.plusSeconds(1);
    private static final Duration OVERTIME = Duration.ofMinutes(2);

    private final Config config = ConfigFactory.load();
    private final Ledger ledger = new Ledger();
    private final AtomicReferenceArray<Program> programs = new AtomicReferenceArray<>(PROGRAMS);
    private final AtomicReferenceArray<Program> overHttp = new AtomicReferenceArray<>(PROGRAMS);
    private final List<Thread> workers = new ArrayList<>();
    private final SplittableRandom random;
    private volatile boolean over;

    /** Each comes once in this order, and then they come at random. */
    private enum Fault {
        STALL,
        MAJORITY_GOES,
        COORDINATION_CLOSES,
        NODE_GOES
    }

    private HostileHost(long seed) {
        this.random = new SplittableRandom(seed);
    }

    /** Reads {@code hostile.seed} and {@code hostile.time} from the configuration. Ends with 1 after a violation. */
    public static void main(String... args) {
        Config own = ConfigFactory.load().getConfig("hostile");
        HostileHost host = new HostileHost(own.getLong("seed"));
        host.start("faults", () -> host.play(own.getDuration("time")));
        boolean ended = host.await(() -> host.over && !host.ledger.hasOpenCalls());
        host.ledger.counts().forEach((what, count) -> System.out.println("count " + what + ": " + count));
        host.ledger.violations().forEach(violation -> System.out.println("violation: " + violation));
        if (host.ledger.violations().stream().anyMatch(violation -> violation.startsWith(Ledger.HANGS))) {
            printThreads();
        }
        System.out.println("ended");
        Runtime.getRuntime().halt(ended ? 0 : 1);
    }

    private static void printThreads() {
        Thread.getAllStackTraces().entrySet().stream()
                .map(thread -> thread.getKey() + " " + List.of(thread.getValue()))
                .filter(line -> line.contains("io.balsa"))
                .forEach(System.out::println);
    }

    /** Returns false after the first violation. A call that does not end is one, so this wait has a limit. */
    private boolean await(BooleanSupplier condition) {
        while (!condition.getAsBoolean() && ledger.violations().isEmpty()) {
            block(Duration.ofMillis(100));
            ledger.checkCalls();
        }
        return ledger.violations().isEmpty();
    }

    private void play(Duration time) {
        Runnable played = ledger.begin("the start");
        blockSharedThreads();
        for (int i = 0; i < PROGRAMS; i++) {
            startProgram(i);
        }
        await(() -> works(programs.get(0).shared()));
        startWorkers();
        played.run();
        long end = System.nanoTime() + time.toNanos();
        for (int round = 0; round < Fault.values().length || goesOn(end); round++) {
            block(Duration.ofMillis(random.nextInt(3000, 6000)));
            Fault fault = Fault.values()[round < Fault.values().length ? round : random.nextInt(Fault.values().length)];
            ledger.announceFault(true);
            block(Duration.ofSeconds(1));
            ledger.announceFault(false);
            Mischief.expecting(ledger, fault.name(), () -> play(fault));
        }
        Mischief.expecting(ledger, "the last checks", this::finish);
    }

    /** Goes on beyond the end, for a limited time, while an event of {@code hostile.awaited} has not been counted. */
    private boolean goesOn(long end) {
        boolean complete = ledger.counts().keySet().containsAll(config.getStringList("hostile.awaited"));
        return end + (complete ? 0 : OVERTIME.toNanos()) - System.nanoTime() > 0;
    }

    private static boolean works(Coordination shared) {
        return Mischief.join(shared.counter("started").incrementAsync().handle((sum, failure) -> failure == null));
    }

    /** The JDK's delay thread is free for a moment every few seconds, and the common pool never. */
    private static void blockSharedThreads() {
        for (int i = 0; i < ForkJoinPool.getCommonPoolParallelism(); i++) {
            ForkJoinPool.commonPool().execute(() -> block(Duration.ofDays(1)));
        }
        blockDelayThread();
    }

    private static void blockDelayThread() {
        CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS, Runnable::run).execute(() -> {
            block(Program.TIME_TO_LIVE.multipliedBy(2));
            blockDelayThread();
        });
    }

    private void startWorkers() {
        for (int i = 0; i < PROGRAMS; i++) {
            for (ClientKind kind : ClientKind.values()) {
                SplittableRandom ofCandidate = random.split();
                Consumer<Program> candidate =
                        program -> new Candidate(ledger, program.shared(), ofCandidate.split()).takePart();
                workers.add(repeat("candidate", i, kind, Map.of("election", candidate)));
                workers.add(repeat("holder", i, kind, new Holding(ledger, random.split()).actions()));
                workers.add(repeat("writer", i, kind, new Writing(ledger, random.split()).actions()));
            }
        }
        SplittableRandom own = random.split();
        start("interrupts", () -> {
            while (!over) {
                block(Duration.ofMillis(own.nextInt(20)));
                workers.get(own.nextInt(workers.size())).interrupt();
            }
        });
    }

    private Thread repeat(String name, int program, ClientKind kind, Map<String, Consumer<Program>> actions) {
        SplittableRandom own = random.split();
        List<String> names = List.copyOf(new TreeMap<>(actions).keySet());
        AtomicReferenceArray<Program> ofKind = kind == ClientKind.HTTP ? overHttp : programs;
        return start(name + " " + program + " " + kind, () -> {
            while (!over) {
                String action = names.get(own.nextInt(names.size()));
                Mischief.expecting(ledger, action + " " + kind, () -> {
                    actions.get(action).accept(ofKind.get(program));
                    ledger.count("done " + action + " " + kind);
                });
                block(Duration.ofMillis(own.nextInt(40)));
                if (own.nextInt(5) > 0) {
                    Thread.interrupted(); // the other calls begin on an interrupted thread
                }
            }
        });
    }

    private Thread start(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setUncaughtExceptionHandler((dead, failure) -> {
            failure.printStackTrace(System.out);
            ledger.violate(name + " has ended with " + failure);
        });
        thread.start();
        return thread;
    }

    private void play(Fault fault) {
        int victim = random.nextInt(PROGRAMS);
        ledger.count(fault.name());
        switch (fault) {
            case STALL -> {
                programs.get(victim).connection().submit(Program.stall(OUTAGE));
                block(OUTAGE);
            }
            case MAJORITY_GOES -> restart(List.of(victim, (victim + 1) % PROGRAMS));
            case COORDINATION_CLOSES -> {
                programs.get(victim).replaceCoordination();
                overHttp.get(victim).replaceCoordination();
            }
            case NODE_GOES -> restart(List.of(victim));
        }
    }

    private void restart(List<Integer> victims) {
        victims.forEach(victim -> programs.get(victim).stop(ledger));
        block(Duration.ofMillis(random.nextLong(OUTAGE.toMillis())));
        victims.forEach(this::startProgram);
    }

    /** Closes the HTTP client of the last run while threads use it. */
    private void startProgram(int number) {
        programs.set(number, new Program(config, number));
        Program old = overHttp.getAndSet(number, programs.get(number).overHttp(config));
        if (old != null) {
            old.connection().close();
        }
    }

    /** With the sessions still open, nothing is held that was given up, and each answer to a write was true. */
    private void finish() {
        over = true;
        await(() -> workers.stream().noneMatch(Thread::isAlive));
        Coordination shared = Coordination.of(programs.get(0).connection());
        await(() -> works(shared));
        try {
            for (String name : List.of("lock", "jdk", "lease", "election", "from a listener")) {
                shared.lock(name).acquire(Duration.ofSeconds(40)).close();
            }
            shared.semaphore("semaphore", Holding.SEATS).acquire(Holding.SEATS, Duration.ofSeconds(40));
            await(() -> shared.map("registered").entries().isEmpty());
            ledger.checkWrites(shared.map(Writing.MAP).entries().keySet());
            ledger.count("checked");
        } catch (RuntimeException failure) {
            ledger.violate("in the end: " + failure);
        }
    }
}
