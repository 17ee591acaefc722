package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.ClientProcess.Result;
import org.junit.jupiter.api.Test;

final class SnapshotVerbsTest {
    private final InMemoryCluster cluster = new InMemoryCluster();
    private final ClientProcess clientProcess = new ClientProcess(cluster);

    @Test
    void everyMemberThatAnswersTakesOne() {
        Result result = clientProcess.run("-o", "text", "snapshot", "trigger");

        assertThat(result.code()).isZero();
        assertThat(result.text()).isEqualTo("n1\t1\t1\n");
    }

    @Test
    void listHasALineForEachSnapshot() {
        Result result = clientProcess.run("-o", "json", "snapshot", "list");

        assertThat(result.code()).isZero();
        assertThat(result.text()).contains("\"node\":\"n1\"", "\"index\":1", "\"bytes\":500", "\"firstIndex\":1");
    }

    @Test
    void inspectShowsTheDetailsOfASnapshot() {
        Result result = clientProcess.run("-o", "json", "snapshot", "inspect");

        assertThat(result.code()).isZero();
        assertThat(result.text())
                .contains("\"sessionBytes\":100", "\"machineBytes\":350", "\"members\":", "\"n2\":\"a2\"");
    }

    @Test
    void onlyASnapshotWithFilesShowsThem() {
        assertThat(clientProcess.run("-o", "text", "snapshot", "list").text()).isEqualTo("n1\t1\t1\t500\t1\n");

        cluster.giveSnapshotFiles(3, 9000);

        assertThat(clientProcess.run("-o", "text", "snapshot", "list").text()).isEqualTo("n1\t1\t1\t500\t1\t3\t9000\n");
        assertThat(clientProcess.run("-o", "json", "snapshot", "inspect").text())
                .contains("\"files\":3,\"fileBytes\":9000");
    }

    @Test
    void aMissingSnapshotIsRefused() {
        Result result = clientProcess.run("snapshot", "inspect", "77");

        assertThat(result.code()).isEqualTo(1);
        assertThat(result.err())
                .isEqualTo("error: n1 has no such snapshot\nhint: client.sh snapshot list shows the snapshots\n");
    }

    @Test
    void aSilentMemberCannotBeAsked() {
        assertThat(clientProcess.run("snapshot", "list", "--node", "n2").code()).isEqualTo(3);
        Result unknown = clientProcess.run("snapshot", "list", "--node", "n9");
        assertThat(unknown.code()).isEqualTo(2);
        assertThat(unknown.err())
                .startsWith("error: n9 is not a member\nhint: client.sh member list shows the members");
    }
}
