package io.balsa.cli;

import static io.balsa.client.ScriptedMembers.SUSPENDED;
import static io.balsa.client.ScriptedMembers.digested;
import static io.balsa.client.ScriptedMembers.heldAt;
import static io.balsa.client.ScriptedMembers.raising;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.ClientProcess.Result;
import io.balsa.client.ScriptedMembers;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.reply.AdminReply.Begun.Refusal;
import org.junit.jupiter.api.Test;

/** The answers and exit codes of {@code verify}, {@code refill}, {@code log skip} and {@code log show --entry}. */
final class ReplicaVerbsTest {
    private final InMemoryCluster cluster = new InMemoryCluster();
    private final ScriptedMembers members = cluster.scripted();
    private final ClientProcess client = new ClientProcess(cluster);

    @Test
    void verifySaysWhoWasNotComparedInEveryFormat() {
        members.accept(10).accept(10).accept(10).report(digested(10, -1), digested(10, -1));

        Result table = client.run("verify");

        assertThat(table.code()).isZero();
        assertThat(table.text())
                .startsWith("2 of 3 replicas compared at index 10: they agree\n")
                .endsWith("not compared: n3 (unreachable)\n");
        assertThat(client.run("-o", "text", "verify").err()).isEqualTo("not compared: n3 (unreachable)\n");
        assertThat(client.run("-o", "json", "verify").text())
                .startsWith("{\"ok\":true,\"index\":10,\"agreedIndex\":10,\"machines\":[{\"name\":\"(main)\","
                        + "\"same\":true,\"exact\":true,\"digests\":{\"n1\":\"ffffffffffffffff\",")
                .endsWith("\"suspended\":[],\"notCompared\":{\"n3\":\"unreachable\"},\"leftOut\":{}}\n");
    }

    @Test
    void verifyShowsADifferenceAndEndsWith9() {
        members.accept(10).report(digested(10, 10), digested(10, 10), digested(10, 11, SUSPENDED));

        Result found = client.run("verify");

        assertThat(found.code()).isEqualTo(9);
        assertThat(found.text()).isEqualTo("""
                3 of 3 replicas compared at index 10: they differ; all last agreed at index 5
                MACHINE     RESULT   n1                n2                n3
                (main)      differs  000000000000000a  000000000000000a  000000000000000b
                (sessions)  same     000000000000000f  000000000000000f  000000000000000f
                suspended: n3
                """);
        assertThat(found.err()).startsWith("error: the replicas differ in (main)\nhint: client.sh refill n3 ");
    }

    @Test
    void verifyEndsWith9WhenAMachineHasGivenNoDigest() {
        members.accept(10).report(ScriptedMembers.leavingOut(10, true), ScriptedMembers.leavingOut(10, true));

        Result found = client.run("verify");

        assertThat(found.code()).isEqualTo(9);
        assertThat(found.text()).doesNotContain("they agree").containsPattern("\\(main\\) +not-compared");
        assertThat(found.err()).startsWith("error: there is no digest of (main)\n");
    }

    @Test
    void refillAnswersWithTheAppliedIndexOrTheRefusal() {
        members.refuse(Refusal.REFUSED, "n1 leads; transfer first").accept(19).report(raising());

        Result refused = client.run("refill", "n1");

        assertThat(refused.code()).isEqualTo(7);
        assertThat(refused.err()).startsWith("error: n1 leads; transfer first\n");
        assertThat(client.run("-o", "json", "refill", "n1").text()).isEqualTo("{\"node\":\"n1\",\"applied\":20}\n");
        assertThat(client.run("refill", "n9").code()).isEqualTo(2);
        assertThat(client.run("refill", "n2").code()).isEqualTo(3);
    }

    @Test
    void skipNamesItsRecordOrEndsWith4() {
        members.accept(11).accept(12).report(heldAt(9));

        assertThat(client.run("-o", "json", "log", "skip", "8").text()).isEqualTo("{\"skipped\":8,\"index\":11}\n");
        Result late = client.run("log", "skip", "9", "--wait", "1ms");
        assertThat(late.code()).isEqualTo(4);
        assertThat(late.err()).contains("hint: client.sh diagnose");
        assertThat(client.run("log", "skip", "0").code()).isEqualTo(2);
    }

    @Test
    void oneEntryIsShownWithEveryByte() {
        byte[] command = {(byte) 0xff, 0, 'a', '\n'};
        cluster.submit(MachineAddress.put("orders", command));

        assertThat(client.run("-o", "text", "log", "show", "--entry", "2").out())
                .isEqualTo(command);
        assertThat(client.run("-o", "json", "log", "show", "--entry", "2").text())
                .endsWith("\"machine\":\"orders\",\"size\":4,\"bytes\":\"/wBhCg==\"}\n");
        assertThat(client.run("log", "show", "--entry", "2").text())
                .containsPattern("\n00000000  ff 00 61 0a +\\.\\.a\\.\n$");
        assertThat(client.run("log", "show", "--entry", "1").text()).containsPattern("kind +no-op");
        assertThat(client.run("log", "show", "--entry", "3").err()).startsWith("error: the log of n1 ends at index 2");
        assertThat(client.run("log", "show", "--entry", "2", "--last", "1").code())
                .isEqualTo(2);
    }
}
