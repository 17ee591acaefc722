package io.balsa.it.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Waiting;
import io.balsa.it.hostile.HostileHost;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Never two valid holders, a holder is told first, "unavailable" was never applied, and every call ends: in a process
 * of its own, because it blocks the threads that the JDK shares.
 */
final class HostileHostIT {
    private static final long SEED = Long.getLong("balsa.hostile.seed", 1);
    private static final Duration TIME = Duration.ofSeconds(Long.getLong("balsa.hostile.seconds", 30));

    /** The drift gives a holder 1.6 of its 4 seconds to be told, on a machine that may be busy. */
    private static final String SETTINGS = """
            pekko.loggers = ["org.apache.pekko.event.slf4j.Slf4jLogger"]
            pekko.logger-startup-timeout = 1 m
            raft { cluster-id = hostile, warmup = off, http.embedded = on, read.clock-drift-percent = 25 }
            raft.lease { heartbeat-timeout = 4 s, heartbeat-interval = 500 ms, lease-operation-timeout = 1 s }
            """;

    /** A run in which one of these has not happened has checked too little, so the host goes on until they have. */
    private static final List<String> MUST_HAPPEN = List.of(
            "granted lock",
            "granted semaphore",
            "granted jdk",
            "granted ShedLock",
            "granted lease",
            "granted election",
            "told election",
            "written",
            "not written",
            "OutcomeUnknownException",
            "refused in a callback",
            "watched",
            "registered");

    /** The same for each kind of client. */
    private static final List<String> MUST_SUCCEED =
            List.of("lock", "semaphore", "election", "write", "watch", "registration");

    @TempDir
    private Path folder;

    @Test
    void allPromisesHold() throws Exception {
        Path settings =
                Files.writeString(folder.resolve("host.conf"), config().root().render());
        Path output = folder.resolve("host.log");
        List<String> options =
                List.of("-Dconfig.file=" + settings, "-Djava.util.concurrent.ForkJoinPool.common.parallelism=2");
        Process host = new ProcessBuilder(JavaPrograms.command(HostileHost.class, options))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean ended = host.waitFor(TIME.plusMinutes(5).toSeconds(), TimeUnit.SECONDS);
            String said = Files.readString(output);
            System.out.println("seed " + SEED + "\n" + said);

            assertThat(said.lines().filter(line -> line.startsWith("violation")))
                    .isEmpty();
            assertThat(ended && host.exitValue() == 0)
                    .as("it has ended normally")
                    .isTrue();
            assertThat(said).contains("count checked: ");
            assertThat(awaited()).allMatch(event -> said.contains("count " + event + ": "));
        } finally {
            Waiting.join(host.destroyForcibly().onExit());
        }
    }

    private static List<String> awaited() {
        List<String> events = new ArrayList<>(MUST_HAPPEN);
        for (ClientKind kind : ClientKind.values()) {
            MUST_SUCCEED.forEach(action -> events.add("done " + action + " " + kind));
        }
        return events;
    }

    private Config config() {
        Map<String, Object> own = new HashMap<>(Map.of(
                "hostile.seed", SEED, "hostile.time", TIME.toSeconds() + " s", "raft.data-dir", folder.toString()));
        own.put("hostile.awaited", awaited());
        own.put("hostile.http-ports", Ports.free(3));
        for (int i = 0; i < 3; i++) {
            own.put("raft.peers.node-" + i, "pekko://raft@127.0.0.1:" + Ports.free() + "/user/raft");
        }
        return ConfigFactory.parseMap(own).withFallback(ConfigFactory.parseString(SETTINGS));
    }
}
