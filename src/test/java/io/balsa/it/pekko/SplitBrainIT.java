package io.balsa.it.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.it.fixture.LogLines;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Relays;
import io.balsa.it.fixture.Waiting;
import io.balsa.model.PeerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sbr.SplitBrainResolver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Pekko's split brain resolver with {@code lease-majority}, when the network between two halves fails. In every other
 * split the Raft nodes are split too. In the others both halves reach them and ask at the same time. {@code
 * -Dbalsa.splits.rounds=20} is the long run.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
@Tag("light")
final class SplitBrainIT {
    private static final int ROUNDS = Integer.getInteger("balsa.splits.rounds", 2);
    private static final int NODES = 3;
    private static final int FIRST_HALF = 2;

    /** The Raft client of the member without a node. Its answers pass no relay, so every split cuts its requests. */
    private static final int CLIENT = 4;

    private static final String SETTINGS = """
            pekko.actor.provider = cluster
            pekko.cluster {
              downing-provider-class = "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider"
              split-brain-resolver {
                active-strategy = lease-majority
                stable-after = 3 s
                down-all-when-unstable = off
                lease-majority { lease-implementation = raft.lease, acquire-lease-delay-for-minority = 0 s }
              }
            }
            """;

    @TempDir
    private Path folder;

    private enum Kind {
        EVEN,
        UNEVEN,
        ONE_WAY
    }

    private record Split(Kind kind, boolean ofRaftToo) {
        int members() {
            return kind == Kind.UNEVEN ? 3 : 4;
        }

        void cut(Relays network) {
            IntStream.range(0, FIRST_HALF)
                    .forEach(one -> IntStream.range(FIRST_HALF, members()).forEach(other -> {
                        network.cut(one, other);
                        network.cut(CLIENT, one);
                        if (kind != Kind.ONE_WAY) {
                            network.cut(other, one);
                        }
                    }));
        }
    }

    private static Stream<Split> splits() {
        Kind[] kinds = Kind.values();
        return IntStream.range(0, ROUNDS * kinds.length).mapToObj(i -> new Split(kinds[i % kinds.length], i % 2 == 1));
    }

    /** The half with most nodes may have to elect a leader within the default timeout of the lease. */
    @Test
    void oneOfTwoEqualHalvesLivesWhenTheNodesAreSplitToo() throws Exception {
        exactlyOneHalfLives(new Split(Kind.EVEN, true));
    }

    @ParameterizedTest
    @Tag("soak")
    @MethodSource("splits")
    void exactlyOneHalfLives(Split split) throws Exception {
        try (LogLines resolver = new LogLines(SplitBrainResolver.class);
                Relays network = new Relays();
                PekkoApplications applications = new PekkoApplications(folder, NODES, SETTINGS)) {
            List<ActorSystem<Void>> all = start(split, applications, network);
            List<ActorSystem<Void>> first = all.subList(0, FIRST_HALF);
            List<ActorSystem<Void>> second = all.subList(FIRST_HALF, all.size());

            split.cut(network);

            Waiting.await(
                    "a half has ended",
                    () -> running(first).isEmpty() || running(second).isEmpty());
            List<ActorSystem<Void>> rest = running(first).isEmpty() ? second : first;
            Waiting.await(
                    "the other half has decided",
                    () -> running(rest).stream().allMatch(member -> PekkoApplications.up(member) <= rest.size()));
            // When gossip has crossed the split, Pekko downs members of both halves, whichever of them has the lease.
            boolean indirect = split.kind() == Kind.ONE_WAY && resolver.has("IndirectlyConnected");
            System.out.println(split + ": " + running(first).size() + " and "
                    + running(second).size() + " live" + (indirect ? ", indirectly connected" : ""));
            resolver.await("SBR acquired lease");
            if (!indirect) {
                assertLives(rest);
            }
        }
    }

    private static void assertLives(List<ActorSystem<Void>> half) throws Exception {
        assertThat(running(half)).isEqualTo(half).allMatch(member -> PekkoApplications.up(member) == half.size());
        // The first half has most nodes, which must outlive it.
        PekkoApplications.awaitLeases(half.get(0));
    }

    private static List<ActorSystem<Void>> start(Split split, PekkoApplications applications, Relays network)
            throws Exception {
        List<ActorSystem<Void>> all = new ArrayList<>();
        for (int i = 0; i < split.members(); i++) {
            Config raft = split.ofRaftToo() ? attachRaft(i, applications.config(i), network) : ConfigFactory.empty();
            all.add(applications.start(i, network.attach(i, Ports.free()).withFallback(raft.atPath("raft.extension"))));
        }
        PekkoApplications.join(all);
        for (ActorSystem<Void> member : all) {
            PekkoApplications.awaitLeases(member);
        }
        return all;
    }

    private static Config attachRaft(int host, Config config, Relays network) throws IOException {
        return host < NODES
                ? network.attach(
                        host,
                        PeerAddress.parse(config.getString("raft.peers.node-" + host))
                                .port())
                : Relays.sender(CLIENT);
    }

    private static List<ActorSystem<Void>> running(List<ActorSystem<Void>> half) {
        return half.stream()
                .filter(member -> !member.whenTerminated().isCompleted())
                .toList();
    }
}
