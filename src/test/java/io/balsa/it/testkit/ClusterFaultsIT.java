package io.balsa.it.testkit;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.coordination.Coordination;
import io.balsa.it.fixture.CountingMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.model.Payload;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import io.balsa.testkit.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The faults of a {@link TestCluster}. The tests share one cluster, which the extension repairs between them. */
@Tag("light")
final class ClusterFaultsIT {
    @RegisterExtension
    static final TestClusterExtension THREE = TestClusterExtension.of(
            () -> NamedMachines.of(new CountingMachine()).with("other", new FailingMachine()));

    private static final byte[] ANY = {1};

    private final TestCluster cluster = THREE.cluster();

    @Test
    void anIsolatedLeaderIsReplacedAndCatchesUpAfterHealing() {
        TestNode old = cluster.leader();
        cluster.awaitApplied();
        long before = count(old);

        old.isolate();
        assertThat(cluster.leader()).isNotSameAs(old);
        join(cluster.client().submit(ANY));
        cluster.awaitApplied();
        assertThat(count(cluster.leader())).isEqualTo(before + 1);
        assertThat(count(old)).isEqualTo(before);

        cluster.heal();
        cluster.awaitApplied();
        assertThat(count(old)).isEqualTo(before + 1);
    }

    @Test
    void noMessagePassesInEitherDirectionAlsoAfterARestartButAClientReachesBothSides() {
        TestNode alone = cluster.followers().get(0);
        alone.isolate();
        alone.restart();
        TestNode leader = cluster.leader();
        CompletableFuture<?> fromInside = alone.raft().submit(ANY).toCompletableFuture();

        cluster.await("the leader misses the node", () -> silence(leader, alone) > 2_000);
        assertThat(silence(alone, leader)).as("never heard since the restart").isEqualTo(-1);
        assertThat(fromInside).isNotDone();

        cluster.heal();
        assertThat(fromInside).succeedsWithin(Duration.ofMinutes(1));
    }

    @Test
    void aProgramOnAnIsolatedNodeLosesItsLock() {
        TestNode host = cluster.followers().get(0);
        AtomicBoolean lost = new AtomicBoolean();
        try (Coordination inside = Coordination.of(host.raft(), Duration.ofSeconds(2));
                Coordination outside = Coordination.of(cluster.client())) {
            inside.lock("cut").acquire(Duration.ofMinutes(1)).onLost(why -> lost.set(true));

            host.isolate();

            outside.lock("cut").acquire(Duration.ofMinutes(1));
            cluster.await("the holder is told", lost::get);
            cluster.heal();
        }
    }

    @Test
    void aCrashHandsNothingOverAndAStopDoes(@TempDir Path traces) {
        TestCluster.Builder traced = TestCluster.of(CountingMachine::new)
                .setting("raft.trace.file", traces.resolve("%n").toString());
        try (TestCluster own = traced.start()) {
            assertThatIllegalArgumentException().isThrownBy(() -> own.partition(cluster.leader()));
            TestNode crashed = own.leader();
            long index = join(crashed.raft().submit(ANY)).index();
            crashed.crash();
            TestNode stopped = own.leader();

            assertThat(own.followers()).hasSize(1).doesNotContain(crashed, stopped);
            assertThatIllegalStateException().isThrownBy(() -> count(crashed)).withMessageContaining("restart it");
            assertThat(join(own.client().admin().nodes().log(stopped.address(), index, index + 100))
                            .entries())
                    .noneMatch(entry -> entry.payload() instanceof Payload.CloseSession);

            stopped.stop();
            assertThat(traces.resolve(crashed.id()))
                    .content()
                    .contains("AppendEntries")
                    .doesNotContain("TimeoutNow");
            assertThat(traces.resolve(stopped.id())).content().contains("TimeoutNow");
        }
    }

    @Test
    void theClientAndTheDataOutliveAllNodes() {
        join(cluster.client().submit(ANY));
        cluster.awaitApplied();
        long before = count(cluster.leader());

        cluster.nodes().forEach(TestNode::crash);
        cluster.nodes().forEach(TestNode::restart);

        join(cluster.client().submit(ANY));
        cluster.awaitApplied();
        assertThat(cluster.nodes()).allSatisfy(node -> assertThat(count(node)).isEqualTo(before + 1));
    }

    @Test
    void leadershipMovesToAnyNodeAndAtAStop() {
        TestNode first = cluster.leader();
        assertThat(cluster.changeLeader()).isNotSameAs(first).isSameAs(cluster.leader());

        cluster.changeLeader(first);
        assertThat(first.raft().isLeader()).isTrue();

        first.stop();
        assertThat(join(first.raft().whenStopped())).as("closed").isTrue();
        assertThat(cluster.leader()).isNotSameAs(first);
    }

    @Test
    void aMachineIsReadOnItsOwnThreadAndAFailedReaderEndsNoNode() {
        TestNode node = cluster.leader();
        AssertionError thrown = new AssertionError("of the reader");

        assertThatThrownBy(() -> node.inspect(CountingMachine.class, machine -> {
                    throw thrown;
                }))
                .isSameAs(thrown);

        Thread reader = node.inspect(FailingMachine.class, machine -> Thread.currentThread());
        assertThat(reader.getName()).startsWith("raft-");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> node.inspect(String.class, String::length))
                .withMessageContaining("CountingMachine");
    }

    @Test
    void theMajorityMayBeTheNamedSide() {
        List<TestNode> followers = cluster.followers();

        cluster.partition(followers.get(0), followers.get(1));

        assertThat(cluster.leader()).isIn(followers);
    }

    /** Returns the milliseconds since a node has heard another one. */
    private long silence(TestNode node, TestNode other) {
        AdminReply.Status status = join(cluster.client().admin().nodes().status(node.address()));
        return status.peers().stream()
                .filter(peer -> peer.node().equals(other.id()))
                .findFirst()
                .orElseThrow()
                .lastContactMs();
    }

    private static long count(TestNode node) {
        return node.inspect(CountingMachine.class, machine -> CountingMachine.number(machine.query(ANY)));
    }
}
