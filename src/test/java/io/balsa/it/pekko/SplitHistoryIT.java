package io.balsa.it.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.it.fixture.LogLines;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Relays;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.model.PeerAddress;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sbr.SplitBrainResolver;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Pekko's split brain resolver remembers its lease from one incident to the next. So one Pekko Cluster goes through
 * several splits, and through outages of the Raft nodes that lose its leases. Each split cuts one member off, and both
 * halves reach the nodes. {@code -Dbalsa.histories.rounds=10} adds histories in a random order.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
@Tag("light")
final class SplitHistoryIT {
    private static final int ROUNDS = Integer.getInteger("balsa.histories.rounds", 1);
    private static final int MEMBERS = 4;
    private static final int NODES = 3;

    /** When two splits follow each other, {@code release-after} of the first ends between the two halves' attempts. */
    private static final String SETTINGS = """
            raft.lease { heartbeat-timeout = 6 s, heartbeat-interval = 300 ms }
            pekko.actor.provider = cluster
            pekko.cluster {
              downing-provider-class = "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider"
              split-brain-resolver {
                active-strategy = lease-majority
                stable-after = 2 s
                down-all-when-unstable = off
                lease-majority {
                  lease-implementation = raft.lease
                  acquire-lease-delay-for-minority = 4 s
                  release-after = 13 s
                }
              }
            }
            """;

    private final LogLines resolver = new LogLines(SplitBrainResolver.class);
    private final Relays network = new Relays();

    /** In the order of their addresses, so the first is the leader of the Pekko Cluster. */
    private final List<ActorSystem<Void>> members = new ArrayList<>();

    @TempDir
    private Path folder;

    private enum Incident {
        SPLIT,
        OUTAGE
    }

    /** Takes the majority of the Raft nodes away, or brings it back. */
    private interface Outage {
        void set(boolean lasts) throws Exception;
    }

    private static Stream<List<Incident>> histories() {
        List<Incident> first = List.of(Incident.SPLIT, Incident.OUTAGE, Incident.SPLIT, Incident.SPLIT);
        return IntStream.range(0, ROUNDS).mapToObj(seed -> {
            List<Incident> other = new ArrayList<>(first);
            other.add(Incident.OUTAGE);
            Collections.shuffle(other, new Random(seed));
            return seed == 0 ? first : other;
        });
    }

    @AfterEach
    void close() throws IOException {
        resolver.close();
        network.close();
    }

    @ParameterizedTest
    @MethodSource("histories")
    void oneHalfLivesWithTheNodesInTheApplication(List<Incident> history) throws Exception {
        try (Relays ofNodes = new Relays();
                PekkoApplications applications = new PekkoApplications(folder, NODES, SETTINGS)) {
            List<Config> own = new ArrayList<>(Collections.nCopies(MEMBERS, ConfigFactory.empty()));
            for (int node = 0; node < NODES; node++) {
                String address = applications.config(node).getString("raft.peers.node-" + node);
                own.set(
                        node,
                        ofNodes.attach(node, PeerAddress.parse(address).port()).atPath("raft.extension"));
            }
            start(applications, own);
            play(history, lasts -> {
                ofNodes.mend();
                IntStream.range(0, lasts ? NODES : 0).forEach(node -> isolate(ofNodes, node, node));
            });
        }
    }

    @Tag("soak")
    @ParameterizedTest
    @MethodSource("histories")
    void oneHalfLivesWithTheNodesApart(List<Incident> history) throws Exception {
        try (TestCluster nodes = TestCluster.start(KeyValueMachine::new);
                PekkoApplications applications =
                        new PekkoApplications(folder, 0, PekkoApplications.clientOf(nodes) + SETTINGS)) {
            start(applications, Collections.nCopies(MEMBERS, ConfigFactory.empty()));
            play(history, lasts -> separate(nodes, lasts));
        }
    }

    private static void separate(TestCluster nodes, boolean lasts) {
        if (lasts) {
            nodes.nodes().forEach(TestNode::isolate);
        } else {
            nodes.heal();
        }
    }

    private void start(PekkoApplications applications, List<Config> own) throws Exception {
        int[] ports = IntStream.generate(Ports::free).limit(MEMBERS).sorted().toArray();
        for (int i = 0; i < MEMBERS; i++) {
            members.add(applications.start(i, network.attach(i, ports[i]).withFallback(own.get(i))));
        }
        PekkoApplications.join(members);
        for (ActorSystem<Void> member : members) {
            PekkoApplications.awaitLeases(member);
        }
    }

    private void play(List<Incident> history, Outage outage) throws Exception {
        boolean hasLostItsLease = false;
        for (Incident incident : history) {
            if (incident == Incident.OUTAGE) {
                loseLeases(outage);
                hasLostItsLease = members.size() < MEMBERS;
            } else {
                split();
                assertThat(!hasLostItsLease || resolver.has("SBR released lease"))
                        .as("the resolver has stopped releasing the lease that it lost")
                        .isTrue();
                hasLostItsLease = false;
                resolver.clear();
            }
        }
    }

    private void split() throws Exception {
        ActorSystem<Void> alone = members.remove(members.size() - 1);
        isolate(network, members.size(), members.size());

        Waiting.await("the member that is alone has decided", () -> hasEnded(alone) || lives(List.of(alone)));
        Waiting.await(
                "the others have decided",
                () -> lives(members) || members.stream().anyMatch(SplitHistoryIT::hasEnded));

        assertThat(List.of(lives(members), !hasEnded(alone)))
                .as("which halves live")
                .containsExactly(true, false);
    }

    /** The resolver's lease shares its session with this one, so both are lost together and free again together. */
    private void loseLeases(Outage outage) throws Exception {
        Lease beside = PekkoApplications.lease(members.get(0), "beside", "test");
        CompletableFuture<Optional<Throwable>> lost = new CompletableFuture<>();
        assertThat(Waiting.join(beside.acquire(lost::complete))).isTrue();
        outage.set(true);
        Waiting.join(lost);
        outage.set(false);
        Waiting.await(
                "the lost session has expired",
                () -> Waiting.join(beside.acquire().exceptionally(late -> false)));
        for (ActorSystem<Void> member : members) {
            PekkoApplications.awaitLeases(member);
        }
    }

    /** Cuts a host off from the first ones. */
    private static void isolate(Relays relays, int host, int first) {
        for (int other = 0; other < first; other++) {
            relays.cut(host, other);
            relays.cut(other, host);
        }
    }

    /** Returns whether each of these members sees exactly these as up. */
    private static boolean lives(List<ActorSystem<Void>> half) {
        List<?> addresses = half.stream().map(ActorSystem::address).toList();
        return half.stream()
                .allMatch(member -> StreamSupport.stream(
                                Cluster.get(member).state().getMembers().spliterator(), false)
                        .filter(other -> other.status().equals(MemberStatus.up()))
                        .map(Member::address)
                        .toList()
                        .equals(addresses));
    }

    private static boolean hasEnded(ActorSystem<?> member) {
        return member.whenTerminated().isCompleted();
    }
}
