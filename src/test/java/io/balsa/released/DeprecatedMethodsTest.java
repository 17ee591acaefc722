package io.balsa.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.Raft;
import io.balsa.client.Connection;
import io.balsa.client.KeptSession;
import io.balsa.client.delivery.Freshness;
import io.balsa.example.Counter;
import io.balsa.machine.NamedMachines;
import io.balsa.protocol.AdminRequest.Members;
import io.balsa.protocol.reply.AdminReply.MembersChanged;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The methods of released versions that have a replacement work as before.
 *
 * @deprecated as these methods are, so that the compiler allows their calls
 */
@Deprecated
final class DeprecatedMethodsTest {
    @RegisterExtension
    static final TestClusterExtension NODE = TestClusterExtension.of(
            TestCluster.of(() -> NamedMachines.of(new Counter()).with("visits", new Counter()))
                    .nodes(1)
                    .setting("raft.client.timeout", "1 m"));

    private static final byte[] ANY = new byte[0];
    private static String address;
    private static Raft raft;

    @BeforeAll
    static void start(TestCluster cluster) {
        address = "pekko://raft@" + cluster.leader().address() + "/user/raft";
        raft = cluster.leader().raft();
        join(raft.submit(ANY));
    }

    @Test
    void queriesOfTheMainMachine() {
        assertThat(Stream.of(
                        raft.query(ANY, Consistency.LINEARIZABLE),
                        raft.query(ANY, Duration.ofMinutes(1)),
                        raft.connection().query(ANY, Consistency.LEASE),
                        raft.connection().query(ANY, Freshness.linearizableAnywhere())))
                .allSatisfy(answer -> assertThat(join(answer)).asString(UTF_8).isEqualTo("1"));
    }

    @Test
    void commandsAndQueriesOfANamedMachine() {
        try (KeptSession session = join(KeptSession.open(raft, Duration.ofMinutes(1)))) {
            join(session.submit("visits", ANY));
            join(session.submit("visits", ANY));
        }

        assertThat(join(raft.machine("visits").query(ANY, Consistency.LINEARIZABLE)))
                .asString(UTF_8)
                .isEqualTo("2");
    }

    @Test
    void requestsToOneNode() {
        Connection connection = raft.connection();

        assertThat(join(connection.status(address)).leader()).contains("node-1");
        assertThat(join(connection.condition(address)).node()).isEqualTo("node-1");
        assertThat(join(connection.log(address, 1, 2)).entries()).hasSize(2);
        assertThat(join(connection.transfer(address, Optional.of("node-1"))).refusal())
                .isEmpty();
        assertThat(join(connection.snapshot(address)).last())
                .isEqualTo(
                        join(connection.snapshots(address)).snapshots().get(0).last());
        assertThat(join(connection.changeMembers(address, Members.removing("node-9")))
                        .refusal())
                .contains(MembersChanged.Refusal.NOT_A_MEMBER);
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(1, TimeUnit.MINUTES).join();
    }
}
