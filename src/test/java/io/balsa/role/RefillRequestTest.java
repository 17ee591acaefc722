package io.balsa.role;

import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.heartbeat;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.DiskQuota;
import io.balsa.model.EntryId;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.Begun.Refusal;
import io.balsa.protocol.reply.Digests;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A follower that has just started or joined does not know yet whether the state of its leader is sound. */
final class RefillRequestTest {
    @AutoClose
    private ServerHarness server;

    @Test
    void itWaitsForTheLeadersGreeting() {
        server = new ServerHarness(3, N2);

        assertThat(refusal()).contains(Refusal.NOT_READY);
    }

    @Test
    void itBeginsWhenTheLeaderHasDescribedItsState() {
        server = new ServerHarness(3);
        server.announceReplica(N2, applied(0));

        assertThat(refusal()).isEmpty();
    }

    private Optional<Refusal> refusal() {
        server.tell(heartbeat(N2, 1, EntryId.NONE));
        assertThat(server.status().leader()).contains("n2");
        TestProbe<AdminReply> operator = server.kit().createTestProbe();
        server.tell(new AdminRequest.Refill(new Target("test", "main"), 1, operator.getRef()));
        return operator.expectMessageClass(AdminReply.Begun.class).refusal();
    }

    private static Hello.Replica applied(long index) {
        return new Hello.Replica(
                0,
                Digests.NONE,
                false,
                index,
                0,
                -1,
                List.of(),
                List.of(),
                DiskQuota.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }
}
