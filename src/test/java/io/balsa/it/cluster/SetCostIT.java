package io.balsa.it.cluster;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Connection;
import io.balsa.example.Wallets;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.EachClientKind;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.model.ShardSet;
import io.balsa.testkit.TestCluster;
import io.balsa.typed.TypedClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The benchmarks of a set. {@code -Dbalsa.set.keys=N} moves N keys. */
@Tag("soak")
final class SetCostIT {
    private static final int KEYS = Integer.getInteger("balsa.set.keys", 100_000);
    private static final int PAIRS_OF_RUNS = 21;
    private static final Duration RUN = Duration.ofMillis(700);
    private static final ShardSet SET = new ShardSet("wallets", 4, 3);

    @TempDir
    private Path folder;

    @EachClientKind
    void aRoutedCommandCostsAboutAsMuchAsADirectOne(ClientKind kind) {
        try (TestCluster cluster = ClientKind.servedBy(TestCluster.of(KeyValueMachine::new))
                        .shards(SET.name(), SET.count(), Wallets::new)
                        .start();
                Connection client = kind.open(cluster)) {
            TypedClient set = TypedClient.ofSet(client, SET.name());
            List<TypedClient> shards = join(client.shards(SET.name())).all().stream()
                    .map(TypedClient::of)
                    .toList();
            join(set.events("none", Wallets.Deposited.class).next(Duration.ZERO));
            join(set.removeReader("none")); // so that no events are kept
            Function<String, TypedClient> direct = wallet -> shards.get(SET.shardOf(wallet));
            ratios(64, wallet -> set, direct); // warms the JVM up
            for (int inFlight : List.of(1, 64)) {
                double[] ratios = ratios(inFlight, wallet -> set, direct);
                System.out.printf(
                        Locale.ROOT,
                        "%s, %d in flight: routed / direct %.2f, quartiles %.2f and %.2f%n",
                        kind,
                        inFlight,
                        ratios[PAIRS_OF_RUNS / 2],
                        ratios[PAIRS_OF_RUNS / 4],
                        ratios[3 * PAIRS_OF_RUNS / 4]);
                assertThat(ratios[PAIRS_OF_RUNS / 2]).isLessThanOrEqualTo(1.1);
            }
        }
    }

    /** The two take turns in running first. */
    private static double[] ratios(
            int inFlight, Function<String, TypedClient> routed, Function<String, TypedClient> direct) {
        return IntStream.range(0, PAIRS_OF_RUNS)
                .mapToDouble(pair -> pair % 2 == 0
                        ? nanosEach(inFlight, routed) / nanosEach(inFlight, direct)
                        : 1 / nanosEach(inFlight, direct) * nanosEach(inFlight, routed))
                .sorted()
                .toArray();
    }

    private static double nanosEach(int inFlight, Function<String, TypedClient> clientOf) {
        long begin = System.nanoTime();
        List<CompletableFuture<Long>> counts =
                Stream.generate(CompletableFuture<Long>::new).limit(inFlight).toList();
        IntStream.range(0, inFlight)
                .forEach(loop ->
                        repeat(clientOf.apply("w" + loop), "w" + loop, begin + RUN.toNanos(), 1, counts.get(loop)));
        long commands = counts.stream().mapToLong(Waiting::join).sum();
        return (double) (System.nanoTime() - begin) / commands;
    }

    private static void repeat(
            TypedClient client, String wallet, long end, long number, CompletableFuture<Long> count) {
        client.submit(new Wallets.Deposit(wallet, 1)).whenComplete((balance, failure) -> {
            if (failure != null) {
                count.completeExceptionally(failure);
            } else if (System.nanoTime() - end >= 0) {
                count.complete(number);
            } else {
                repeat(client, wallet, end, number + 1, count);
            }
        });
    }

    @Test
    void keysMoveFromTwelveShardsIntoFortyEightWithASmallHeap() throws Exception {
        Path input = writeKeys(folder.resolve("input.json"));
        try (NodeProcesses nodes =
                new NodeProcesses(folder, 1, "shards.small.count = 12", "shards.large.count = 48", "quota = 1 GiB")) {
            nodes.jvm("-Xmx2g");
            String url = nodes.serveHttp(nodes.ids().get(0));
            nodes.startAll();
            nodes.await(
                    "both sets serve",
                    () -> Stream.of("small", "large")
                            .allMatch(set -> nodes.verb("--set", set, "scan").code() == 0));

            timed(url, "small import " + input);
            timed(url, "small export --file " + folder.resolve("small.json"));
            timed(url, "large import " + folder.resolve("small.json"));
            timed(url, "large export --file " + folder.resolve("large.json"));

            assertThat(Files.mismatch(input, folder.resolve("large.json"))).isEqualTo(-1);
            assertThat(timed(url, "large -o text scan").text().lines().count()).isEqualTo(KEYS);
        }
    }

    private static Path writeKeys(Path file) throws IOException {
        Stream<String> pairs = IntStream.rangeClosed(1, KEYS)
                .mapToObj(key -> String.format(
                        Locale.ROOT,
                        "{\"key\":\"user/%09d\",\"value\":\"%0100d\"}%s",
                        key,
                        key,
                        key < KEYS ? "," : ""));
        return Files.write(
                file,
                Stream.of(Stream.of("{\"balsaExport\":1,\"entries\":["), pairs, Stream.of("]}"))
                        .flatMap(lines -> lines)
                        .toList());
    }

    private static Shell.Result timed(String url, String verb) throws Exception {
        Shell.Result result = Shell.run(
                Map.of("CLIENT_JAVA_OPTS", "-Xmx64m"),
                (Shell.HOME.resolve("bin/client.sh") + " --endpoints " + url + " --set " + verb).split(" ", -1));
        assertThat(result.code()).as(result.err()).isZero();
        System.out.println("--set " + verb + ": " + result.millis() + " ms");
        return result;
    }
}
