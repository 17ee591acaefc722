package io.balsa.sim;

import static io.balsa.sim.cluster.Cluster.S1;
import static io.balsa.sim.cluster.Cluster.S2;
import static io.balsa.sim.cluster.Cluster.S3;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.LogGapException;
import io.balsa.client.LogSubscription;
import io.balsa.config.Settings;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.cluster.ProgramProcess;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.server.Tuning;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Servers purge by their deadline between commands, quiet times and crashes, and a subscriber resumes now and then
 * after its last command. It misses no command silently, and gets a gap only for a command that is dropped and old.
 * {@code -Dsim.purges} sets the number of seeds. Every fourth of the ordinary seeds purges too, under all faults.
 */
@Tag("long")
final class PurgeSeedsTest {
    private static final List<NodeId> SERVERS = List.of(S1, S2, S3);
    private static final Duration LIMIT = Duration.ofSeconds(4);
    private static final int STEPS = 14;

    /** Half of the limit, less one tick: a server that crashes may have been that late with its cut. */
    private static final Duration SPARED = LIMIT.dividedBy(2).minusMillis(300);

    @Test
    void noGapWithoutADroppedCommand() {
        EventCounts counts = new EventCounts();
        for (long seed = 1; seed <= Long.getLong("sim.purges", 10); seed++) {
            try {
                new Run(seed, counts).play();
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError("seed " + seed, failure);
            }
        }
        System.out.println("simulator: " + counts + " violations=0");
        assertThat(List.of("commandsRead", "gaps", "droppedEntriesPassed"))
                .allSatisfy(name -> assertThat(counts.get(name)).as(name).isPositive());
    }

    private static final class Run {
        private final SplittableRandom random;
        private final EventCounts counts;
        private final Cluster cluster;
        private final ProgramProcess program;

        /** When each command was sent, by its index. */
        private final NavigableMap<Long, Duration> commands = new TreeMap<>();

        private long handled;

        Run(long seed, EventCounts counts) {
            this.random = new SplittableRandom(seed);
            this.counts = counts;
            ClusterEnvironment environment = ClusterEnvironment.of(seed, Tuning.TIGHT);
            environment.replicas(
                    _ -> new Settings.Replica(0, Duration.ZERO, false, new Settings.Purging(LIMIT, false, true)));
            this.cluster =
                    Cluster.in(environment, SERVERS, List.of()).boot().elect(S1).settle();
            this.program = new ProgramProcess(NodeId.of("program"), cluster, () -> {});
        }

        void play() {
            for (int step = 0; step < STEPS; step++) {
                switch (random.nextInt(5)) {
                    case 0 -> submit();
                    case 1 -> submitAndResume();
                    case 2 -> crash();
                    default -> pass(LIMIT.dividedBy(2));
                }
            }
            submitAndResume();
            counts.add("seeds", 1);
        }

        private void pass(Duration most) {
            cluster.runFor(Duration.ofNanos(random.nextLong(most.toNanos())));
        }

        private void submit() {
            Duration sent = cluster.now();
            String word = "word-" + commands.size();
            cluster.awaitLeader();
            cluster.submit(word).settle();
            cluster.safety().reference().applied().keySet().forEach(index -> commands.putIfAbsent(index, sent));
        }

        private void crash() {
            NodeId[] victims =
                    SERVERS.stream().filter(_ -> random.nextBoolean()).toArray(NodeId[]::new);
            if (random.nextBoolean()) {
                cluster.crash(victims);
            } else {
                cluster.crashPower(victims);
            }
            pass(random.nextInt(4) == 0 ? LIMIT.multipliedBy(2) : LIMIT.dividedBy(8));
            cluster.restart(victims).awaitLeader();
            cluster.settle();
        }

        private void submitAndResume() {
            submit();
            while (handled < commands.lastKey()) {
                try (LogSubscription log = program.ofProgram().subscribe(handled + 1)) {
                    read(log);
                }
            }
        }

        private void read(LogSubscription log) {
            long expected = handled + 1;
            while (handled < commands.lastKey()) {
                CompletableFuture<List<LogEntry>> next =
                        log.next(Duration.ofDays(1)).toCompletableFuture();
                cluster.until(next::isDone, "the subscriber has an answer");
                if (next.isCompletedExceptionally()) {
                    onGap(next.exceptionNow());
                    return;
                }
                List<LogEntry> entries = next.resultNow();
                counts.add("droppedEntriesPassed", entries.getFirst().index() - expected);
                entries.stream().filter(entry -> entry.command().isPresent()).forEach(this::onCommand);
                expected = entries.getLast().index() + 1;
            }
        }

        private void onCommand(LogEntry entry) {
            assertThat(entry.index()).as("the next command").isEqualTo(commands.higherKey(handled));
            handled = entry.index();
            counts.add("commandsRead", 1);
        }

        private void onGap(Throwable failure) {
            assertThat(failure).isInstanceOf(LogGapException.class);
            long firstAvailable = ((LogGapException) failure).firstAvailable();
            assertThat(commands.higherKey(handled))
                    .as("no gap without a dropped command")
                    .isLessThan(firstAvailable);
            handled = commands.lowerKey(firstAvailable);
            assertThat(cluster.now().minus(commands.get(handled)))
                    .as("the age of the newest dropped command")
                    .isGreaterThan(SPARED);
            counts.add("gaps", 1);
        }
    }
}
