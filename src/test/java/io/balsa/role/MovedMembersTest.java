package io.balsa.role;

import static io.balsa.role.ServerHarness.N1;
import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.N3;
import static io.balsa.role.ServerHarness.addressInSettings;
import static io.balsa.role.ServerHarness.voiceOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.model.Sender;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Hellos;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.Alarm;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A server, n1, whose log has other addresses than its settings. */
final class MovedMembersTest {
    private static final String OLD = "pekko://raft@127.0.0.9:7003/user/raft";
    private static final String THIRD = "pekko://raft@127.0.0.8:7003/user/raft";
    private static final String NEW = addressInSettings(N3);

    private final ServerHarness server = new ServerHarness(3, N3);

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void aSilentMemberIsSoughtAtBothAddressesAndBothAreNamed() {
        logHas(N3, OLD, N1, N2, N3);
        server.receivedWithHellos(N3);

        server.pass(2_000);

        assertThat(server.receivedWithHellos(N3)).extracting(server::addressOf).contains(OLD, NEW);
        assertThat(alarms())
                .containsExactly(
                        "the cluster's data has n3 at 127.0.0.9:7003, but the settings of n1 say 127.0.0.1:7003");
    }

    @Test
    void theLeaderRecordsAVoterThatGreetsFromTheAddressInTheSettings() {
        logHas(N3, OLD, N1, N2, N3);

        leadWhile(() -> greet(NEW));

        assertThat(recorded(N3)).isEqualTo(NEW);
        assertThat(addressInUse(N3)).isEqualTo(NEW);
        assertThat(alarms()).isEmpty();
    }

    @Test
    void theLeaderRecordsItsOwnAddress() {
        logHas(N1, OLD, N1, N2, N3);

        leadWhile(() -> {});

        assertThat(recorded(N1)).isEqualTo(addressInSettings(N1));
    }

    @Test
    void aCopyIsNotFollowedWhileTheOriginalGreets() {
        logHas(N3, OLD, N1, N2, N3);

        leadWhile(() -> {
            greet(OLD);
            greet(NEW);
        });

        assertStays();
        assertThat(alarms()).singleElement().asString().contains("it also sends hellos from 127.0.0.1:7003");
    }

    @Test
    void anAddressThatTheSettingsDoNotNameIsNotFollowed() {
        logHas(N3, OLD, N1, N2, N3);

        leadWhile(() -> greet(THIRD));

        assertStays();
        assertThat(alarms()).singleElement().asString().contains("it also sends hellos from 127.0.0.8:7003");
    }

    /** The member was removed and added at another address, and its old process still runs. */
    @Test
    void anotherFolderAtTheAddressInTheSettingsIsNotFollowed() {
        logHas(N3, OLD, N1, N2, N3);

        leadWhile(() -> server.tell(Hellos.from(new Sender("test", "main", N3, N1, 4711, 0), NEW)));

        assertStays();
    }

    @Test
    void aLearnerIsNotFollowed() {
        logHas(N3, OLD, N1, N2);

        leadWhile(() -> greet(NEW));

        assertStays();
    }

    @Test
    void anOldConfigurationDoesNotCutAServerOffFromItsLeader() {
        logHas(N2, OLD, N1, N2, N3);
        server.received(N2);

        server.tell(ServerHarness.heartbeat(N2, 1, new EntryId(1, 1)));

        assertThat(addressInUse(N2)).isEqualTo(addressInSettings(N2));
    }

    private void assertStays() {
        assertThat(recorded(N3)).isEqualTo(OLD);
        assertThat(addressInUse(N3)).isEqualTo(OLD);
    }

    /** Lets n2 send a configuration that differs from the settings in the address of one member. */
    private void logHas(NodeId member, String address, NodeId... voters) {
        TreeMap<NodeId, String> members = new TreeMap<>();
        List.of(N1, N2, N3).forEach(each -> members.put(each, addressInSettings(each)));
        members.put(member, address);
        TreeMap<NodeId, Long> folders = new TreeMap<>(Map.of(N3, voiceOf(N3).storage()));
        folders.keySet().retainAll(List.of(voters));
        Configuration configuration =
                new Configuration(members, new TreeSet<>(List.of(voters)), new TreeSet<>(), new TreeSet<>(), folders);
        byte[] block = Entries.of(new LogEntry(new EntryId(1, 1), 0, new Payload.Reconfigure(configuration)))
                .toByteArray();
        server.tell(new AppendEntries.Request(voiceOf(N2), 1, EntryId.NONE, block, 1, 1, Optional.empty()));
        server.awaitDurable();
    }

    /** Leads for two seconds, with n2 as the rest of the majority. */
    private void leadWhile(Runnable greetings) {
        server.lead();
        for (int beats = 0; beats < 20; beats++) {
            server.awaitDurable();
            AdminReply.Status now = server.status();
            server.tell(new AppendEntries.Response(
                    voiceOf(N2), now.term(), 0, true, now.last(), now.last().index(), EntryId.NONE));
            greetings.run();
            server.pass(100);
        }
        assertThat(server.role()).isEqualTo(Leader.NAME);
    }

    private void greet(String from) {
        server.tell(Hellos.from(voiceOf(N3), from));
    }

    private String addressInUse(NodeId peer) {
        List<RaftMessage> sent = server.received(peer);
        return server.addressOf(sent.get(sent.size() - 1));
    }

    private String recorded(NodeId member) {
        return server.status().peers().stream()
                .filter(peer -> peer.node().equals(member.name()))
                .findFirst()
                .orElseThrow()
                .address();
    }

    private List<String> alarms() {
        return server.status().alarms().stream()
                .filter(alarm -> alarm.name().equals(Alarm.ADDRESS_DIFFERS))
                .map(Alarm::problem)
                .toList();
    }
}
