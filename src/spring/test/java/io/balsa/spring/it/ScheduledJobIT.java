package io.balsa.spring.it;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import example.shop.Shop;
import io.balsa.spring.Apps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three instances of one executable jar run the two jobs of {@code spring.md}, while one instance after the other is
 * ended and started again. {@code -Dbalsa.spring.rounds=20} gives the number of SIGTERMs, and of kills.
 *
 * <p>The signals take turns at the worst moments: at an instance in the middle of a job, and at the leader of the
 * cluster just before a tick.
 */
@Tag("slow-5")
final class ScheduledJobIT {
    private static final int SIGTERMS = Integer.getInteger("balsa.spring.rounds", 2);
    private static final int KILLS = Integer.getInteger("balsa.spring.rounds", 1);
    private static final long TICK_MILLIS = 5000;
    private static final List<String> JOBS = List.of("report", "cleanup");
    private static final List<String> NODES = List.of("node-1", "node-2", "node-3");

    private final Map<String, Process> running = new HashMap<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private Programs programs;
    private Path jar;

    @BeforeEach
    void startThree() throws Exception {
        programs = new Programs(folder);
        jar = programs.executableJar(Shop.class, Programs.libraries("devtools|" + Programs.OPTIONAL));
        StringBuilder yaml = new StringBuilder("balsa:\n  cluster-id: shop\n  peers:\n");
        for (String node : NODES) {
            yaml.append("    " + node + ": " + Apps.address() + "\n");
        }
        Files.writeString(folder.resolve("application.yml"), yaml);
        for (String node : NODES) {
            start(node);
        }
        for (String node : NODES) {
            awaitReady(node);
        }
    }

    @AfterEach
    void stopAll() {
        programs.close();
    }

    @Test
    void noTickRunsTwiceAndAfterASigtermNoneIsLeftOut() throws Exception {
        // A job that has waited for the first leader runs late, and may still hold its lock at the next tick.
        awaitNextTick();
        long first = tick() + 1;
        for (int round = 0; round < SIGTERMS; round++) {
            restart(round, false);
        }
        long lastOfSigterms = awaitNextTick();
        for (int round = 0; round < KILLS; round++) {
            restart(round + 1, true);
        }
        long last = awaitNextTick();

        for (String job : JOBS) {
            List<Long> ended = ticks("end", job);
            assertThat(ticks("begin", job)).as(job + " in " + folder).doesNotHaveDuplicates();
            assertThat(ended)
                    .as(job + " in " + folder)
                    .containsAll(LongStream.rangeClosed(first, lastOfSigterms)
                            .boxed()
                            .toList());
            long missed = LongStream.rangeClosed(lastOfSigterms + 1, last)
                    .filter(tick -> !ended.contains(tick))
                    .count();
            System.out.println(job + ": " + (lastOfSigterms - first + 1) + " ticks with " + SIGTERMS + " SIGTERMs; "
                    + (last - lastOfSigterms) + " ticks with " + KILLS + " kills, of which " + missed + " did not end");
        }
    }

    private void restart(int round, boolean kill) throws Exception {
        String node = round % 2 == 0 ? inTheMiddleOf(JOBS.get(round / 2 % 2)) : leaderBeforeATick();
        Process process = running.get(node);
        if (kill) {
            process.destroyForcibly();
        } else {
            process.destroy();
        }
        assertThat(process.waitFor(Apps.LIMIT.toSeconds(), SECONDS))
                .as(node + " ends")
                .isTrue();
        start(node);
        awaitReady(node);
    }

    private String inTheMiddleOf(String job) throws Exception {
        int before = lines("begin", job).size();
        Apps.await(job + " begins", () -> lines("begin", job).size() > before);
        return lines("begin", job).get(before)[3];
    }

    private String leaderBeforeATick() throws Exception {
        List<String> leaders = new ArrayList<>();
        Apps.await("a leader", () -> {
            for (String node : NODES) {
                if (status(node).contains("leader")) {
                    leaders.add(node);
                }
            }
            return !leaders.isEmpty();
        });
        Thread.sleep(Math.max(0, (tick() + 1) * TICK_MILLIS - 20 - System.currentTimeMillis()));
        return leaders.get(0);
    }

    /** Returns a tick that has begun after this call, and for which both jobs have ended. */
    private long awaitNextTick() throws Exception {
        long now = tick();
        for (String job : JOBS) {
            Apps.await(job + " runs", () -> ticks("end", job).stream().anyMatch(tick -> tick > now));
        }
        return now + 1;
    }

    private static long tick() {
        return System.currentTimeMillis() / TICK_MILLIS;
    }

    private void start(String node) throws IOException {
        Files.deleteIfExists(folder.resolve(node + ".status"));
        List<String> launch = List.of("-jar", jar.toString());
        running.put(
                node, programs.start(node, Map.of("RAFT_NODE_ID", node), launch, "spring.task.scheduling.pool.size=3"));
    }

    private String status(String node) throws IOException {
        Path file = folder.resolve(node + ".status");
        return Files.exists(file) ? Files.readString(file) : "";
    }

    private void awaitReady(String node) throws Exception {
        Apps.await(node + " is ready; see " + folder, () -> {
            assertThat(running.get(node).isAlive())
                    .as(node + " runs; see " + folder)
                    .isTrue();
            return status(node).contains("ACCEPTING_TRAFFIC");
        });
    }

    private List<Long> ticks(String step, String job) throws IOException {
        return lines(step, job).stream().map(words -> Long.valueOf(words[2])).toList();
    }

    private List<String[]> lines(String step, String job) throws IOException {
        Path runs = folder.resolve("runs.txt");
        return (Files.exists(runs) ? Files.readAllLines(runs) : List.<String>of())
                .stream()
                        .filter(line -> line.startsWith(step + " " + job + " "))
                        .map(line -> line.split(" "))
                        .toList();
    }
}
