package io.balsa.role;

import static io.balsa.role.ServerHarness.N1;
import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.voiceOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.Sender;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Hellos;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A process uses the name of n2, but has another data folder. Tests whether n2 still counts as present. */
final class OtherFolderTest {
    private static final Sender OTHER = new Sender("test", "main", N2, N1, 4711, 0);
    private static final int LONG_MS = 15_000;

    private final ServerHarness server = new ServerHarness(1000, N1, N2, ServerHarness.N3);

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void whileItIsThereTwoProcessesHaveOneName() {
        server.tell(hello(voiceOf(N2)));
        server.tell(hello(OTHER));

        assertThat(refused()).contains("another process runs under its name").contains("stop that one");
    }

    @Tag("long")
    @Test
    void whenItHasFallenSilentItWasWiped() {
        server.tell(hello(voiceOf(N2)));
        server.pass(LONG_MS);
        server.tell(hello(OTHER));

        assertThat(refused()).contains("its data folder is not the one it had before");
    }

    private static Hello hello(Sender sender) {
        return Hellos.from(sender, "pekko://raft@127.0.0.1:7999/user/raft");
    }

    private String refused() {
        TestProbe<AdminReply> operator = server.kit().createTestProbe();
        server.tell(new AdminRequest.GetCondition(new Target("test", "main"), 1, operator.getRef()));
        return ((AdminReply.Condition) operator.receiveMessage()).refused().toString();
    }
}
