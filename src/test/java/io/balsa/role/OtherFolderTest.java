package io.balsa.role;

import static io.balsa.role.ServerHarness.N1;
import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.N3;
import static io.balsa.role.ServerHarness.voiceOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.measure.Measures;
import io.balsa.model.Bytes;
import io.balsa.model.EntryId;
import io.balsa.model.Sender;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Hellos;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A process uses the name of n2, but has another data folder. Tests whether n2 still counts as present. */
final class OtherFolderTest {
    private static final Sender OTHER = new Sender("test", "main", N2, N1, 4711, 0);
    private static final EntryId FIRST = new EntryId(1, 1);
    private static final int LONG_MS = 15_000;

    private final ServerHarness server = new ServerHarness(3, N2, N3);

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

    @Test
    void whenItHasFallenSilentItWasWiped() {
        server.tell(hello(voiceOf(N2)));
        server.pass(LONG_MS);
        server.tell(hello(OTHER));

        assertThat(refused()).contains("its data folder is not the one it had before");
    }

    /** The entries that it lacks may give n2 the other folder, as those after the snapshot of a restored backup do. */
    @Test
    void aServerAccusesNobodyUntilItHasCaughtUp() {
        server.tell(hello(voiceOf(N2)));
        server.tell(oneOfTwoCommitted(EntryId.NONE));
        server.tell(heartbeat(FIRST));
        server.tell(hello(OTHER));
        assertThat(refused()).isEqualTo("[]");
        assertThat(server.measures().refused().of(Measures.NOT_ADMITTED)).isOne();

        server.tell(oneOfTwoCommitted(FIRST));
        server.tell(hello(OTHER));
        assertThat(refused()).contains("node=n2").contains("data folder");
    }

    @Test
    void aServerThatReceivesASnapshotAccusesNobody() {
        byte[] chunk = {1};
        server.tell(hello(voiceOf(N2)));
        server.tell(
                new InstallSnapshot.Request(voiceOf(N3), 1, new EntryId(9, 1), 0, chunk, Bytes.crc32c(chunk), false));
        server.tell(heartbeat(EntryId.NONE));
        server.tell(hello(OTHER));

        assertThat(refused()).isEqualTo("[]");
    }

    @Test
    void aServerThatCatchesUpStillReportsAnotherCluster() {
        server.tell(oneOfTwoCommitted(EntryId.NONE));
        server.tell(hello(new Sender("other", "main", N2, N1, 4711, 0)));

        assertThat(refused()).contains("it belongs to cluster");
    }

    @Test
    void aServerThatHasLostItsLeaderGoesByWhatItKnows() {
        server.tell(hello(voiceOf(N2)));
        server.tell(oneOfTwoCommitted(EntryId.NONE));
        server.pass(LONG_MS);
        server.tell(hello(OTHER));

        assertThat(refused()).contains("its data folder is not the one it had before");
    }

    private static AppendEntries.Request oneOfTwoCommitted(EntryId previous) {
        byte[] entry = ServerHarness.append(N3, 1, previous, 1).block();
        return new AppendEntries.Request(voiceOf(N3), 1, previous, entry, 2, 1, Optional.empty());
    }

    /** As a leader sends it: its commit index is never above the entry that it names. */
    private static AppendEntries.Request heartbeat(EntryId previous) {
        return new AppendEntries.Request(voiceOf(N3), 1, previous, new byte[0], previous.index(), 1, Optional.empty());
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
