package io.balsa.it.cluster;

import static io.balsa.it.fixture.Waiting.join;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cli.InProcessClient;
import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.SharedMap;
import io.balsa.coordination.shedlock.BalsaLockProvider;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.Shell;
import io.balsa.kv.KeyValueMachine;
import io.balsa.testkit.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The key-value store over a set answers as that of the main group does. {@code -Dbalsa.set.seeds=N} runs N seeds. */
@Tag("light")
final class SetStoreIT {
    private static TestCluster cluster;

    /** One step of the model, which returns what the program sees. */
    private interface Step extends BiFunction<Coordination, SharedMap, Object> {}

    @BeforeAll
    static void start() {
        cluster = ClientKind.servedBy(TestCluster.of(KeyValueMachine::new))
                .nodes(1)
                .shards("accounts", 5, KeyValueMachine::new)
                .start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("balsa.set.seeds", 2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aSetAnswersAsASingleStoreDoes(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        String name = "model" + seed;
        try (Connection client = (seed % 2 == 0 ? ClientKind.ACTOR : ClientKind.HTTP).open(cluster);
                Coordination single = Coordination.of(client);
                Coordination set = Coordination.ofSet(client, "accounts")) {
            Map<String, List<Optional<String>>> ofSingle = histories(single.map(name));
            Map<String, List<Optional<String>>> ofSet = histories(set.map(name));
            for (int number = 0; number < 300; number++) {
                Step step = step(random, name);
                assertThat(step.apply(set, set.map(name)))
                        .as("step %d", number)
                        .isEqualTo(step.apply(single, single.map(name)));
            }
            cluster.await(
                    "both watches have seen the same changes of each key",
                    () -> !ofSet.isEmpty() && ofSet.equals(ofSingle));
        }
    }

    private static Map<String, List<Optional<String>>> histories(SharedMap map) {
        Map<String, List<Optional<String>>> seen = new ConcurrentHashMap<>();
        map.watchAll(change -> seen.computeIfAbsent(change.key(), first -> new CopyOnWriteArrayList<>())
                .add(change.value()));
        return seen;
    }

    private static Step step(SplittableRandom random, String name) {
        String tag = "{t" + random.nextInt(4) + "}";
        String key = (random.nextBoolean() ? tag + "/" : "é") + random.nextInt(12);
        String value = random.nextInt(8) == 0 ? "x".repeat(20_000) : "v" + random.nextInt(2);
        String tagged = name + "/" + tag + "/";
        return switch (random.nextInt(11)) {
            case 0 -> (all, map) -> join(map.putAsync(key, value));
            case 1 -> (all, map) -> join(map.putWhileAliveAsync(key, value));
            case 2 -> (all, map) -> map.putIfAbsent(key, value);
            case 3 -> (all, map) -> map.replace(key, "v0", value);
            case 4 -> (all, map) -> map.remove(key);
            case 5 -> (all, map) -> map.entries();
            case 6 -> (all, map) -> all.map(name + "/" + tag).entries();
            case 7 -> (all, map) -> all.counter(name + "/count" + key).increment();
            case 8 ->
                (all, map) -> all.transaction()
                        .ifAbsent(tagged + 1)
                        .put(tagged + 2, value)
                        .remove(tagged + 3)
                        .commit();
            case 9 ->
                (all, map) -> List.of(
                        all.lock(name + key).tryAcquire().isPresent(),
                        all.election(name + key).leader().isPresent());
            default -> (all, map) -> map.get(key);
        };
    }

    @Test
    void aTagChoosesTheShardAndATransactionNeedsOne() {
        try (Coordination set = Coordination.ofSet(cluster.client(), "accounts");
                Coordination shard = Coordination.of(
                        join(cluster.client().shards("accounts")).of("acme"))) {
            IntStream.range(0, 9).forEach(number -> set.map("tagged").put("{acme}" + number, "v"));

            assertThat(shard.map("tagged").entries()).hasSize(9);
            assertThatThrownBy(() -> set.transaction()
                            .ifAbsent("{a}1")
                            .put("{a}2", "")
                            .put("b", "")
                            .commit())
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("\"{a}1\" and \"b\"");
        }
    }

    @Test
    void diagnoseAcceptsTheOneReplicaOfADevelopmentNode() {
        InProcessClient.Ended ended =
                InProcessClient.run(Shell.HOME, "--endpoints", ClientKind.HTTP.endpoint(cluster.leader()), "diagnose");

        assertThat(ended.out()).asString(UTF_8).isNotEmpty().doesNotContain("replicas");
    }

    @Test
    void closingReleasesTheLocksInAllShards() {
        for (int round = 0; round < 2; round++) {
            try (Coordination set = Coordination.ofSet(cluster.client(), "accounts", Duration.ofHours(1))) {
                assertThat(IntStream.range(0, 9))
                        .allMatch(door -> set.lock("door" + door).tryAcquire().isPresent());
            }
        }
    }

    @Test
    void shedLockKeepsItsKeysInOneShard() {
        try (Coordination set = Coordination.ofSet(cluster.client(), "accounts")) {
            LockConfiguration report =
                    new LockConfiguration(Instant.now(), "report", Duration.ofHours(1), Duration.ofSeconds(5));

            assertThat(new BalsaLockProvider(set).lock(report)).isPresent();
            assertThat(new BalsaLockProvider(set).lock(report)).isEmpty();
        }
    }
}
