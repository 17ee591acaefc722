package io.balsa.example;

import static io.balsa.example.DoorMachine.bytes;
import static io.balsa.example.DoorMachine.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.client.Connection;
import io.balsa.client.KeptSession;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import io.balsa.testkit.TestNode;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three nodes with the lock of the tutorial. An owner and two leaders stop suddenly. */
@Timeout(120)
@Tag("long")
final class DoorCrashTest {
    @RegisterExtension
    final TestClusterExtension doors = TestClusterExtension.of(DoorMachine::new);

    @Test
    void aLockOutlivesNodesButNotItsOwner(TestCluster cluster) throws Exception {
        Connection client = cluster.client();
        KeptSession bob = open(client, 30);
        Connection programOfAnn = cluster.newClient();
        KeptSession ann = open(programOfAnn, 5);
        assertThat(say(ann, "acquire door ann")).startsWith("granted ");
        assertThat(say(bob, "acquire door bob")).isEqualTo("held by ann");

        programOfAnn.close();
        Applied free = client.await(bytes("door"), Duration.ofMinutes(1))
                .toCompletableFuture()
                .get();
        assertThat(text(free.reply())).isEqualTo("free");
        assertThat(say(bob, "acquire door bob")).startsWith("granted ");

        TestNode first = cluster.leader();
        first.crash();
        KeptSession carl = open(client, 30);
        assertThat(say(carl, "acquire door carl")).isEqualTo("held by bob");
        first.restart();
        cluster.leader().crash();
        assertThat(say(carl, "acquire door carl")).isEqualTo("held by bob");
    }

    private static KeptSession open(Connection client, int seconds) throws Exception {
        return KeptSession.open(client, Duration.ofSeconds(seconds))
                .toCompletableFuture()
                .get();
    }

    private static String say(KeptSession session, String command) throws Exception {
        Applied applied = session.submit(bytes(command)).toCompletableFuture().get();
        return text(applied.reply());
    }
}
