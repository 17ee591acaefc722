package io.balsa.it.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.client.KeptSession;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.EachClientKind;
import io.balsa.it.fixture.Group;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.SharedCluster;
import io.balsa.it.fixture.Waiting;
import io.balsa.typed.TypedClient;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** A session leads no command into another group than that of its client. */
@Tag("light")
@SharedCluster
final class SessionGroupsIT {
    @EachClientKind
    void aSessionServesOnlyClientsOfItsOwnGroup(ClientKind kind, Nodes nodes) {
        try (Connection cluster = nodes.connect(kind, 1)) {
            List<BalsaClient> groups = groupsOf(cluster);
            List<BalsaClient> ofAnotherConnection = groupsOf(nodes.raft(2).connection());
            for (BalsaClient owner : groups) {
                KeptSession session = Waiting.join(KeptSession.open(owner, Duration.ofMinutes(1)));

                assertThat(TypedClient.of(ofAnotherConnection.get(groups.indexOf(owner)))
                                .in(session))
                        .isNotNull();
                assertThat(groups)
                        .filteredOn(other -> !other.equals(owner))
                        .hasSize(2)
                        .allSatisfy(other -> assertThatThrownBy(
                                        () -> TypedClient.of(other).in(session))
                                .isInstanceOf(IllegalArgumentException.class)
                                .hasMessageContaining("the shard accounts-"));
            }
        }
    }

    private static List<BalsaClient> groupsOf(Connection cluster) {
        return Stream.concat(Stream.of(cluster), Waiting.join(cluster.shards(Group.SET.name())).all().stream())
                .toList();
    }
}
