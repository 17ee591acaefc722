package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.client.Connection;
import io.balsa.it.fixture.ContendingClient;
import io.balsa.it.fixture.ContendingClients;
import io.balsa.it.fixture.CounterClient;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Timing;
import io.balsa.it.fixture.Waiting;
import io.balsa.protocol.reply.AdminReply.Transferred.Refusal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The office goes round under load (thesis §3.10): to voters that are well, that lag behind, that have stopped, and to
 * one that nobody knows. Clients contend for a few keys meanwhile, and one more adds to a number, so as to see for how
 * long nothing is acknowledged. {@code -Dbalsa.transfer.rounds=200} runs it long.
 *
 * <p>Election timeouts are those of {@code reference.conf}, from 500 ms to 1 s.
 * The test measures, so it needs an idle machine.
 */
@Tag("soak")
@Timing
final class TransferIT {
    private static final int ROUNDS = Integer.getInteger("balsa.transfer.rounds", 20);
    private static final int CLIENTS = 2;
    private static final int CALM_BEATS = 10;
    private static final int LEAST_ELECTION_TIMEOUT = 500;
    private static final int MOST_ELECTION_TIMEOUT = 1000;
    private static final int MOST_LAG_MILLIS = 1500;

    /** A refusal takes an election timeout, and the frozen nodes of this test stretch that to several seconds. */
    private static final Config PATIENT =
            ConfigFactory.parseString("raft.client.timeout = 1 m").withFallback(ConfigFactory.load());

    @TempDir
    private Path folder;

    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<Target, List<Long>> gaps = new EnumMap<>(Target.class);
    private NodeProcesses nodes;
    private Connection operator;
    private Connection pulse;
    private CounterClient counterClient;
    private int missed;

    /** The kinds of targets for a transfer. */
    private enum Target {
        HEALTHY,
        LAGGING,
        STOPPED,
        UNKNOWN
    }

    @Test
    void leadershipMovesToEveryVoterThatCanTakeIt() throws Exception {
        try (NodeProcesses processes = new NodeProcesses(folder)) {
            nodes = processes;
            nodes.startAll();
            nodes.awaitLeader();
            ContendingClients.judge(offerUnderLoad());
        }
        verify();
    }

    private List<ContendingClient.Note> offerUnderLoad() throws Exception {
        List<Connection> connections = List.of(nodes.connect(), nodes.connect());
        pulse = nodes.connect();
        try (Connection asking = nodes.connect(PATIENT);
                CounterClient beat = CounterClient.start(pulse, "pulse");
                ContendingClients contendingClients = new ContendingClients(connections, CLIENTS)) {
            operator = asking;
            counterClient = beat;
            Waiting.served(() -> new KeyValueClient(asking).startPut("warm", "up"));
            for (int round = 0; round < ROUNDS; round++) {
                Target target = Target.values()[round < 4 ? round : random.nextInt(4)];
                offer(target)
                        .ifPresentOrElse(
                                gap -> gaps.computeIfAbsent(target, first -> new ArrayList<>())
                                        .add(gap),
                                () -> missed++);
            }
            List<ContendingClient.Note> notes = contendingClients.end();
            counterClient.endAndVerify();
            return notes;
        }
    }

    /**
     * How long no command was acknowledged, ms; empty when the asked server had lost its leadership already, because
     * another one had been elected.
     */
    private Optional<Long> offer(Target target) throws Exception {
        String leader = nodes.awaitLeader();
        counterClient.awaitMore(CALM_BEATS);
        if (!nodes.leads(leader)) {
            return Optional.empty();
        }
        String nextLeader = nodes.others(leader).get(random.nextInt(2));
        long begin = switch (target) {
            case HEALTHY -> offerToHealthy(leader, nextLeader);
            case LAGGING -> offerToLagging(leader, nextLeader);
            case STOPPED -> offerToStopped(leader, nextLeader);
            case UNKNOWN -> offerToUnknown(leader);
        };
        counterClient.awaitMore(CALM_BEATS);
        long gap = counterClient.longestGapMillis(begin, System.nanoTime());
        bringBack(nextLeader);
        return Optional.of(gap);
    }

    /** The client's link to the target is open. To open one to a restarted node is measured with lagging targets. */
    private long offerToHealthy(String leader, String nextLeader) throws Exception {
        KeyValueClient.join(pulse.admin().nodes().status(nodes.address(nextLeader)));
        long begin = System.nanoTime();
        assertThat(transfer(leader, nextLeader))
                .as("%s to %s", leader, nextLeader)
                .isEmpty();
        nodes.await(nextLeader + " leads", () -> nodes.leads(nextLeader));
        return begin;
    }

    /** Either the target takes over, or the leader stays the leader. */
    private long offerToLagging(String leader, String nextLeader) throws Exception {
        nodes.freeze(nextLeader);
        TimeUnit.MILLISECONDS.sleep(random.nextInt(MOST_LAG_MILLIS));
        nodes.thaw(nextLeader);
        long begin = System.nanoTime();
        Optional<Refusal> refusal = transfer(leader, nextLeader);
        String next = refusal.isEmpty() ? nextLeader : leader;
        nodes.await(next + " leads, by the answer " + refusal, () -> nodes.leads(next));
        return begin;
    }

    private long offerToStopped(String leader, String nextLeader) throws Exception {
        if (random.nextBoolean()) {
            nodes.freeze(nextLeader);
        } else {
            nodes.kill(nextLeader);
        }
        TimeUnit.MILLISECONDS.sleep(random.nextInt(MOST_LAG_MILLIS));
        long begin = System.nanoTime();
        assertThat(transfer(leader, nextLeader))
                .as("%s to %s", leader, nextLeader)
                .isPresent();
        assertThat(nodes.leads(leader)).as(leader + " still leads").isTrue();
        return begin;
    }

    private long offerToUnknown(String leader) {
        long begin = System.nanoTime();
        Shell.Result refused = nodes.verb("leader", "transfer", "node-9");
        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("node-9 is not a member");
        assertThat(transfer(leader, "node-9")).contains(Refusal.NOT_A_VOTER);
        assertThat(nodes.leads(leader)).as(leader + " still leads").isTrue();
        return begin;
    }

    /** Returns why the leader refused the transfer; empty if it did not. */
    private Optional<Refusal> transfer(String leader, String nextLeader) {
        return KeyValueClient.join(operator.admin().nodes().transfer(nodes.address(leader), Optional.of(nextLeader)))
                .refusal();
    }

    private void bringBack(String nextLeader) throws Exception {
        if (nodes.running().contains(nextLeader)) {
            nodes.thaw(nextLeader);
        } else {
            nodes.start(nextLeader);
        }
        nodes.awaitCaughtUp(nextLeader, nodes.awaitLeader());
    }

    private void verify() {
        assertThat(20 * missed)
                .as("%s of %s offers came too late", missed, ROUNDS)
                .isLessThanOrEqualTo(ROUNDS);
        gaps.forEach((target, all) -> {
            long p99 = CounterClient.percentile(all, 99);
            long p50 = CounterClient.percentile(all, 50);
            System.out.printf(Locale.ROOT, "%s: %d times, p50 %d ms, p99 %d ms%n", target, all.size(), p50, p99);
            boolean well = target == Target.HEALTHY || target == Target.UNKNOWN;
            int most = well ? LEAST_ELECTION_TIMEOUT : MOST_ELECTION_TIMEOUT;
            assertThat(p99)
                    .as("without an acknowledgement, %s of %s", target, all)
                    .isLessThan(most);
        });
    }
}
