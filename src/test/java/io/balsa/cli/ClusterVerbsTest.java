package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.ClientProcess.Result;
import io.balsa.client.UnavailableException;
import org.junit.jupiter.api.Test;

final class ClusterVerbsTest {
    /** A member that was heard while the verb ran is not down. */
    private static final long LONG_AGO = 600_000;

    private final InMemoryCluster cluster = new InMemoryCluster();
    private final ClientProcess clientProcess = new ClientProcess(cluster);

    @Test
    void diagnosePrintsALineForEachProblemAndEndsWith9() {
        cluster.lastContact = LONG_AGO;

        Result found = clientProcess.run("diagnose");

        assertThat(found.code()).isEqualTo(9);
        assertThat(found.text().lines().skip(1))
                .hasSize(2)
                .anyMatch(line -> line.matches("no-quorum +cluster .*1 of 2 voters answer.*"))
                .anyMatch(line -> line.matches("node-down +n2 +10 min +it does not answer at a2 .*start it with .*"));
        assertThat(found.err()).startsWith("error: 2 things look wrong\nhint: begin with no-quorum: ");
        assertThat(clientProcess.run("diagnose", "--json").text())
                .startsWith("{\"clusterId\":\"demo\",\"group\":\"main\",\"ok\":false,\"findings\":[{");
    }

    @Test
    void diagnoseLeavesOutExceptedFindings() {
        cluster.lastContact = LONG_AGO;

        Result fine = clientProcess.run("diagnose", "--except", "no-quorum,node-down");

        assertThat(fine.code()).as(fine.text()).isZero();
        assertThat(fine.text()).startsWith("nothing looks wrong");
        assertThat(clientProcess.run("diagnose", "--except", "bad-weather").code())
                .isEqualTo(2);
    }

    @Test
    void diagnoseCallsNoNodeDownWhoseEndpointHasJustListedTheMembers() {
        cluster.fail(new UnavailableException("no answer"));

        Result found = clientProcess.run("--endpoints", "http://127.0.0.1:8051", "diagnose");

        assertThat(found.code()).isEqualTo(9);
        assertThat(found.text())
                .contains("its port accepts connections")
                .doesNotContain("node-down", "start the nodes");
    }

    @Test
    void statusDoesNotAdviseItself() {
        cluster.fail(new UnavailableException("no answer"));

        assertThat(clientProcess.run("status").err()).contains("hint: bin/node.sh starts a node");
    }

    @Test
    void statusShowsMembersThatDoNotAnswer() {
        Result status = clientProcess.run("status");

        assertThat(status.code()).isZero();
        assertThat(status.text()).isEqualTo("""
                        cluster demo  group main  term 1  leader n1  quorum ok (1 of 2 voters answer this client; \
                        the leader hears a majority)  format level 1
                        NODE  ROLE     VOTER  TERM  VOTED  LAST  COMMIT  APPLIED  SNAPSHOT  TRAILS  CONTACT  STATE
                        n1    leader   yes       1  n1        1       1        1         0       0     0 ms  leading
                        n2    unknown  yes       -  -         -       -        -         -       0    15 ms  unreachable
                        """);
    }

    @Test
    void showsTheLeaderUnderBothNames() {
        assertThat(clientProcess.run("-o", "text", "leader", "show").text()).isEqualTo("n1\n");
        assertThat(clientProcess.run("currentLeader").text()).isEqualTo("""
                LEADER  ADDRESS  TERM
                n1      a1          1
                """);
        assertThat(clientProcess.run("-o", "json", "leader", "show").text())
                .isEqualTo("{\"leader\":\"n1\",\"address\":\"a1\",\"term\":1}\n");
    }

    @Test
    void withoutALeaderItIsUnavailable() {
        cluster.loseLeader();

        Result show = clientProcess.run("leader", "show");

        assertThat(show.code()).isEqualTo(3);
        assertThat(show.err()).startsWith("error: there is no leader in term 1\n");
        assertThat(clientProcess.run("replication").code()).isEqualTo(3);
        assertThat(clientProcess.run("status").code()).isZero();
    }

    @Test
    void listsMembersUnderBothNames() {
        String expected = """
                NODE  ADDRESS  VOTER  STATE
                n1    a1       yes    leading
                n2    a2       yes    unreachable
                """;

        assertThat(clientProcess.run("member", "list").text()).isEqualTo(expected);
        assertThat(clientProcess.run("nodes").text()).isEqualTo(expected);
        assertThat(clientProcess.run("-o", "json", "nodes").text())
                .startsWith("{\"members\":[{\"id\":\"n1\",\"address\":\"a1\",\"voter\":true,\"state\":\"leading\","
                        + "\"role\":");
    }

    @Test
    void replicationWorksUnderBothNames() {
        String expected = """
                leader n1  term 1  last 1  commit 1
                NODE  NEXT  MATCH  TRAILS  CONTACT  STATE
                n2       2      1       0    15 ms  replicating
                """;

        assertThat(clientProcess.run("replication").text()).isEqualTo(expected);
        assertThat(clientProcess.run("showPrevLogIndex").text()).isEqualTo(expected);
        assertThat(clientProcess.run("-o", "json", "replication").text())
                .isEqualTo("{\"leader\":\"n1\",\"term\":1,\"last\":1,\"commit\":1,\"followers\":[{\"id\":\"n2\","
                        + "\"nextIndex\":2,\"matchIndex\":1,\"trails\":0,\"lastContact\":15,"
                        + "\"state\":\"replicating\"}]}\n");
    }
}
