package io.balsa.show.diagnosis;

import static io.balsa.client.ScriptedMembers.SUSPENDED;
import static io.balsa.client.ScriptedMembers.heldAt;
import static io.balsa.client.ScriptedMembers.status;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.protocol.reply.AdminReply.Replica;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.Digests;
import io.balsa.protocol.reply.MachineVersion;
import io.balsa.show.Answer;
import io.balsa.show.diagnosis.Finding.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** {@code diagnose} and {@code status} show every alarm, in the words of its node. */
final class AlarmFindingsTest {
    private static final Alarm NEAR = new Alarm(Alarm.QUOTA_WARNING, false, "81 %\u001b[2J", "delete");

    @Test
    void everyAlarmIsAFindingOfItsName() {
        assertThat(Alarm.NAMES)
                .allSatisfy(name -> assertThat(diagnose(
                                        status("n1"), status("n2", new Alarm(name, true, "what", "next")), status("n3"))
                                .findings())
                        .extracting(
                                found -> found.kind() + " " + found.where() + " " + found.what() + " " + found.next())
                        .containsExactly(name + " n2 what next"));
    }

    @Test
    void anAlarmOfALaterVersionIsFoundAndOneOfAllMembersIsFoundOnce() {
        Alarm later = new Alarm("later", true, "what", "next");

        assertThat(diagnose(status("n1", NEAR, later), status("n2", NEAR), status("n3", NEAR))
                        .findings())
                .containsExactly(
                        Finding.of(Kind.ALARM, "n1", "later: what", "next"),
                        Finding.of(Kind.QUOTA_WARNING, "cluster", NEAR.problem(), "delete"));
    }

    @Test
    void aHeldMachineIsNotCalledSlow() {
        assertThat(diagnose(status("n1"), status("n2"), status("n3", 1, 7, Optional.of(heldAt(8))))
                        .findings())
                .extracting(Finding::kind)
                .containsExactly(Kind.POISON_COMMAND);
    }

    @Test
    void aMachineThatWaitsForItsNextVersionIsShown() {
        List<MachineVersion> versions = List.of(new MachineVersion("bank", 1, 1, 2));
        Replica upgraded = new Replica(
                0,
                0,
                0,
                0,
                Digests.NONE,
                0,
                0,
                false,
                List.of(),
                versions,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        Diagnosis diagnosis = diagnose(status("n1"), status("n2"), status("n3", 1, 20_000, Optional.of(upgraded)));

        assertThat(diagnosis.findings())
                .singleElement()
                .satisfies(found -> assertThat(found.what()).startsWith("the state machine bank stays at version 1"));
        assertThat(new String(diagnosis.view().orElseThrow().toAnswer().in(Answer.Format.TABLE), UTF_8))
                .containsPattern("bank +n2 +1 +1\n")
                .containsPattern("bank +n3 +1 +1 to 2\n");
    }

    @Test
    void statusHasTheQuotaAndTheAlarms() {
        Answer answer = diagnose(status("n1", NEAR), status("n2", NEAR), status("n3", NEAR, SUSPENDED))
                .view()
                .orElseThrow()
                .toAnswer();

        assertThat(new String(answer.in(Answer.Format.TABLE), UTF_8))
                .contains("  state 1.5 of 8.0 MiB\n")
                .endsWith("""

                        ALARM              WHERE    WHAT             NEXT
                        replica-suspended  n3       it is suspended  refill it
                        quota-warning      cluster  81 %\\x1b[2J      delete
                        """);
        assertThat(new String(answer.in(Answer.Format.TEXT), UTF_8)).hasLineCount(3);
        assertThat(new String(answer.in(Answer.Format.JSON), UTF_8))
                .contains("\"generation\":2,\"usedBytes\":1572864,\"quotaBytes\":8388608,\"sessions\":4,"
                        + "\"agreedIndex\":5,\"alarms\":[{\"name\":\"quota-warning\",\"critical\":false,");
    }

    static Diagnosis diagnose(Status... statuses) {
        SortedMap<String, String> asked = new TreeMap<>();
        SortedMap<String, ProbeResult> results = new TreeMap<>();
        for (Status status : statuses) {
            String address = status.node().replace('n', 'a');
            asked.put(status.node(), address);
            results.put(address, new ProbeResult(address, Optional.of(status), Optional.empty(), Optional.empty()));
        }
        return Diagnosis.of(
                asked, results, Map.of(), new Thresholds(1000, Duration.ofSeconds(1), Duration.ofSeconds(1)));
    }
}
