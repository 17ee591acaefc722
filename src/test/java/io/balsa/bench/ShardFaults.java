package io.balsa.bench;

import io.balsa.Applied;
import io.balsa.cli.local.LocalFailure;
import io.balsa.cli.local.NodeProcess;
import io.balsa.client.BalsaClient;
import io.balsa.it.fixture.ProcessorLimit;
import io.balsa.it.fixture.Waiting;
import io.balsa.model.ShardSet;
import io.balsa.protocol.reply.AdminReply;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures three small nodes that have all shards: under a long load, and under faults. */
@Command(
        name = "shard-faults",
        mixinStandardHelpOptions = true,
        description = "Shards on three nodes: under a long load, beside a blocked one, and after kill -9.")
final class ShardFaults implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int CORE = 1000;
    private static final int IN_FLIGHT_EACH = 64;

    @Option(names = "--shards", paramLabel = "N", description = "How many shards; default: 12.")
    private int shards = 12;

    @Option(names = "--millicores", paramLabel = "M", description = "The limit of a node; needs root; default: 150.")
    private int millicores = 150;

    @Option(names = "--warmup", paramLabel = "S", description = "Seconds of load without a limit; default: 60.")
    private int warmup = 60;

    @Option(names = "--steady", paramLabel = "S", description = "Seconds of the long load; default: 600.")
    private int steady = 600;

    @Option(names = "--seconds", paramLabel = "S", description = "How long each turn measures; default: 10.")
    private int seconds = 10;

    @Option(names = "--turns", paramLabel = "N", description = "How many turns; default: 3.")
    private int turns = 3;

    private ShardedLoad cluster;

    @Override
    public Integer call() throws Exception {
        if (shards < 2
                || shards > ShardSet.MAX_SHARDS
                || IntStream.of(steady, seconds, turns).anyMatch(value -> value < 1)) {
            throw new LocalFailure("choose 2 to 256 shards, and at least 1 for the other options");
        }
        // What bin/node.sh chooses under such a limit. It cannot see this one, which is set after the start.
        String flags = millicores < CORE ? "-XX:TieredStopAtLevel=1" : "";
        warmUp(ShardedLoad.standalone(NODES, shards, flags));
        try (ProcessorLimit limit = new ProcessorLimit()) {
            cluster.limit(limit, millicores);
            ShardGrowth.print(cluster.measure(IN_FLIGHT_EACH * shards, steady));
        }
        for (int turn = 0; turn < turns; turn++) {
            kill(cluster.nodes().iterator().next()); // always the same, so that the survivors stay warm
        }
        cluster.stop();
        warmUp(ShardedLoad.embedded(NODES, shards, flags));
        try (ProcessorLimit limit = new ProcessorLimit()) {
            cluster.limit(limit, millicores);
            isolation();
        }
        return 0;
    }

    private void warmUp(ShardedLoad started) throws Exception {
        cluster = started;
        ProgressDisplay.phase(cluster.name() + ": warming up for " + warmup + " s");
        cluster.run(IN_FLIGHT_EACH * shards, warmup);
        Waiting.await("even leaders", cluster::hasEvenLeaders);
    }

    private void isolation() throws Exception {
        BalsaClient victim = cluster.groups().get(0);
        List<Double> blocked = new ArrayList<>();
        List<Double> poisoned = new ArrayList<>();
        for (int turn = 0; turn < turns; turn++) {
            CompletionStage<Applied> hanging = trouble(victim, Troublemaker.hang(seconds));
            double besideBlocked = rateOfOthers();
            Waiting.join(hanging);
            double usual = rateOfOthers();
            CompletionStage<Applied> failing = trouble(victim, Troublemaker.poison());
            poisoned.add(rateOfOthers() / usual);
            blocked.add(besideBlocked / usual);
            skipPoison(victim);
            Waiting.join(failing.handle((applied, skipped) -> skipped));
        }
        print("shards-ratio", "the others beside a blocked shard / beside an idle one = " + new Ratios(blocked));
        print("shards-ratio", "the others beside a poisoned shard / beside an idle one = " + new Ratios(poisoned));
    }

    /** Sends the command, and as many behind it as the other shards have in flight. */
    private static CompletionStage<Applied> trouble(BalsaClient shard, byte[] command) {
        CompletionStage<Applied> first = shard.machine(Troublemaker.NAME).submit(command);
        IntStream.range(0, IN_FLIGHT_EACH).forEach(key -> shard.submit(ClientSource.put(key, 1)));
        return first;
    }

    private double rateOfOthers() {
        return ShardedLoad.run(cluster.groups().subList(1, shards), IN_FLIGHT_EACH * (shards - 1), seconds)
                .opsPerSecond();
    }

    private void skipPoison(BalsaClient shard) throws Exception {
        Supplier<LongStream> indexes = () -> cluster.nodes().stream()
                .map(node -> Waiting.served(() -> shard.admin().nodes().status(node.address())))
                .mapToLong(status ->
                        status.replica().map(AdminReply.Replica::poisonIndex).orElse(0L));
        Waiting.await("all replicas are blocked", () -> indexes.get().allMatch(index -> index > 0));
        long index = indexes.get().max().orElseThrow();
        // The leader refuses until the greetings of the others have told it too.
        Waiting.await(
                "the skip",
                () -> Waiting.join(
                        shard.admin().skip(index, Waiting.LIMIT).handle((skipped, refused) -> refused == null)));
    }

    /** Kills a node at rest. The time ends when each shard has answered a write. */
    private void kill(NodeProcess node) throws Exception {
        Waiting.await("even leaders", cluster::hasEvenLeaders);
        try (ProcessorLimit limit = new ProcessorLimit()) {
            cluster.limit(limit, millicores);
            cluster.idle(seconds);
            long begin = System.nanoTime();
            node.process().destroyForcibly();
            cluster.groups().stream()
                    .map(shard -> shard.submit(ClientSource.put(0, 1)))
                    .toList()
                    .forEach(Waiting::join);
            print(
                    "shards-kill",
                    "all answer after "
                            + Duration.ofNanos(System.nanoTime() - begin).toMillis() + " ms");
            node.awaitEnd();
        }
        node.start();
        cluster.run(IN_FLIGHT_EACH * shards, seconds);
    }

    private void print(String row, String note) throws IOException {
        ShardGrowth.print(new CsvRow(row).put("note", cluster.name() + "; " + note));
    }
}
