package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.Settings;
import io.balsa.kv.KvCommand;
import io.balsa.model.ShardSet;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.server.Tuning;
import io.balsa.sim.shards.DamagedTails;
import io.balsa.sim.shards.DamagedTails.Outcome;
import io.balsa.sim.shards.ShardedCluster;
import io.balsa.sim.shards.ShardedNode;
import io.balsa.storage.CorruptionException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The power of a node fails, and its disk also loses synced bytes at the end of a log or of the redo log. The node
 * refuses to start, or has all that it knew as committed. It never refuses a folder without damage. Raft's own checks
 * watch every group. {@code -Dsim.tails=N} runs N seeds without shards and N with, from {@code -Dsim.firstTailSeed} on.
 */
@Tag("long")
final class DamagedTailSeedsTest {
    private static final ShardSet SET = new ShardSet("accounts", 2, 3);
    private static final int POWER_CUTS = 3;
    private static final int DAMAGES_PER_CUT = 12;
    private static final Duration ROUND = Duration.ofMillis(100);

    /** A server must have saved what it knew as committed so many rounds ago. */
    private static final int ROUNDS_TO_SAVE = 15;

    private static final Settings.Snapshots OFTEN =
            new Settings.Snapshots(1024, 1, 1024, 20, 0, 0, 2, 256, 4, Duration.ofSeconds(1), Long.MAX_VALUE);
    private static final List<Tuning> TUNINGS =
            List.of(Tuning.ORDINARY, Tuning.ORDINARY.withSnapshots(OFTEN), Tuning.LOOSE.withSnapshots(OFTEN));

    @ParameterizedTest(name = "with shards: {0}")
    @ValueSource(booleans = {false, true})
    void aNodeRefusesToStartOrHasAllThatItKnewAsCommitted(boolean hasShards) {
        EventCounts counts = new EventCounts();
        long first = Long.getLong("sim.firstTailSeed", 1);
        for (long seed = first; seed < first + Long.getLong("sim.tails", 3); seed++) {
            try {
                new Run(seed, hasShards, counts).play();
            } catch (IOException | RuntimeException | AssertionError failure) {
                throw new AssertionError("repeat it with -Dsim.tails=1 -Dsim.firstTailSeed=" + seed, failure);
            }
        }

        System.out.println("damaged tails: shards=" + hasShards + " " + counts);
        if (first == 1) { // one seed that is repeated need not have any
            assertThat(counts.get(hasShards ? "redoBelowCommit" : "logBelowCommit"))
                    .as("losses that only the saved commit has shown")
                    .isPositive();
        }
    }

    private static final class Run {
        private final SplittableRandom random;
        private final ShardedCluster cluster;
        private final List<String> shards;
        private final List<String> groups = new ArrayList<>(List.of(SimEnvironment.GROUP));
        private final EventCounts counts;
        private ActorRef<ClientReply> client;
        private long requests;

        Run(long seed, boolean hasShards, EventCounts counts) {
            this.counts = counts;
            random = new SplittableRandom(seed);
            cluster = new ShardedCluster(seed, 3, SET, TUNINGS.get((int) (seed % TUNINGS.size())));
            shards = hasShards ? SET.groups() : List.of();
            groups.addAll(shards);
            if (!hasShards) {
                cluster.nodes().forEach(node -> node.declare(""));
            }
            cluster.nodes().forEach(node -> node.delaySyncs(Duration.ofNanos(random.nextInt(3_000_000))));
            cluster.environment().network().passObjects();
            cluster.environment().system().<ClientReply>boot("writer", own -> Behaviors.ignore(), ref -> client = ref);
            cluster.environment().runtime().drain();
        }

        void play() throws IOException {
            awaitWholeCluster();
            for (int cut = 0; cut < POWER_CUTS; cut++) {
                ShardedNode victim = anyNode();
                isolateForAWhile(anyNode());
                Map<String, Long> seen = committedOn(victim);
                run(ROUNDS_TO_SAVE, random.nextInt(ROUNDS_TO_SAVE + 1));
                cluster.environment().runtime().runFor(Duration.ofNanos(random.nextInt(10_000_000)));
                victim.cutPower();
                damage(victim, new DamagedTails(victim, seen, counts));
                awaitWholeCluster();
            }
        }

        /** An isolated leader must truncate its log afterwards, and a follower may need a snapshot. */
        private void isolateForAWhile(ShardedNode node) {
            SimNetwork network = cluster.environment().network();
            network.partition(
                    List.of(node.id()),
                    cluster.nodes().stream().map(ShardedNode::id).toList());
            int rounds = random.nextInt(12);
            run(rounds, rounds);
            network.heal();
        }

        private Map<String, Long> committedOn(ShardedNode node) {
            Map<String, Long> committed = new TreeMap<>();
            groups.forEach(group -> node.inspection(group)
                    .ifPresent(server -> committed.put(
                            group,
                            Math.min(server.commitIndex(), server.durable().index()))));
            return committed;
        }

        /** Checks many faults on copies, and starts the node itself with the last, unless that would break Raft. */
        private void damage(ShardedNode node, DamagedTails tails) throws IOException {
            for (int copy = 1; copy < DAMAGES_PER_CUT; copy++) {
                tails.check(tails.draw(random));
            }
            DamagedTails.Fault fault = tails.draw(random);
            Set<Outcome> outcomes = tails.check(fault);
            if (outcomes.contains(Outcome.SHORTER)) {
                return;
            }
            SimDisk disk = node.folder(fault.folder());
            byte[] sound = disk.bytes(fault.file());
            fault.applyTo(disk);
            if (outcomes.contains(Outcome.REFUSED)) {
                requireRefusal(node);
                requireRefusal(node);
                disk.put(fault.file(), sound);
            }
        }

        private void requireRefusal(ShardedNode node) {
            node.boot();
            cluster.environment().runtime().runUntil(() -> node.failure().isPresent(), Duration.ofSeconds(10));
            assertThat(node.failure().orElseThrow()).hasStackTraceContaining(CorruptionException.class.getName());
            counts.add("refusedStarts", 1);
        }

        /** Starts all nodes, and waits until each has committed new entries in every group. */
        private void awaitWholeCluster() {
            Map<String, Integer> before = new TreeMap<>();
            groups.forEach(group -> before.put(group, cluster.checkedCommits(group)));
            cluster.bootAll();
            for (int round = 0; round < 600 && !haveAllPassed(before); round++) {
                run(1, 1);
            }
            assertThat(haveAllPassed(before)).as("all nodes commit").isTrue();
        }

        private boolean haveAllPassed(Map<String, Integer> indexes) {
            return cluster.nodes().stream()
                    .map(this::committedOn)
                    .allMatch(committed -> groups.stream()
                            .allMatch(group -> committed.getOrDefault(group, 0L) > indexes.get(group) + 5));
        }

        /** Lets time pass, and sends commands in the first rounds. */
        private void run(int rounds, int withLoad) {
            for (int round = 0; round < rounds; round++) {
                if (round < withLoad) {
                    cluster.nodes().forEach(this::write);
                }
                cluster.environment().runtime().runFor(ROUND);
                assertThat(cluster.nodes())
                        .allSatisfy(node -> assertThat(node.failure()).isEmpty());
            }
        }

        private void write(ShardedNode node) {
            byte[][] put = {new KvCommand.Put(new byte[] {1}, new byte[random.nextInt(100)]).encode()};
            Target main = new Target(SimEnvironment.CLUSTER, SimEnvironment.GROUP);
            node.receive(new ClientRequest.Submit(
                    main, ++requests, new Client(client, client), 0, 0, 0, put, Optional.empty(), Optional.empty()));
            shards.forEach(shard -> cluster.write(shard, node));
        }

        private ShardedNode anyNode() {
            return cluster.nodes().get(random.nextInt(cluster.nodes().size()));
        }
    }
}
