package io.balsa.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.SharedCluster;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Shell.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code bin/client.sh} with three nodes, where the shell matters: streams, signals, exit codes. No test here stops a
 * node; {@link OutageIT} does.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SharedCluster
final class ClientIT {
    private static final String CLIENT = Shell.HOME.resolve("bin/client.sh").toString();

    private Nodes nodes;
    private Path conf;

    @BeforeAll
    void configure(Nodes shared, @TempDir Path folder) throws Exception {
        nodes = shared;
        conf = Files.writeString(
                folder.resolve("cluster.conf"), """
                raft { cluster-id = http, peers { node-1 = "%s", node-2 = "%s", node-3 = "%s" } }
                """.formatted(nodes.address(1), nodes.address(2), nodes.address(3)));
    }

    @Test
    void putThenGetByteForByte() throws Exception {
        assertThat(nodes.verb("put", "greeting", "grüße").code()).isZero();

        Result get = Shell.run(CLIENT, "--config", conf.toString(), "-o", "text", "get", "greeting");

        assertThat(get.code()).isZero();
        assertThat(get.text()).isEqualTo("grüße");
        assertThat(get.err()).isEmpty();
    }

    @Test
    void argumentsSurviveALocaleThatIsNotUtf8() throws Exception {

        Result put = Shell.run(Map.of("LC_ALL", "C"), CLIENT, "--config", conf.toString(), "put", "locale", "é");

        assertThat(put.code()).isZero();
        assertThat(nodes.verb("get", "locale").text()).isEqualTo("é\n");
    }

    @Test
    void aVerbLeavesNoSessionBehind() throws Exception {
        nodes.verb("put", "left", "nothing");

        assertThat(nodes.verb("-o", "text", "log", "show", "--last", "10").text())
                .containsPattern("(?s)session-open.*put left nothing.*session-close");
    }

    @Test
    void anUnknownSessionIsRefused() throws Exception {
        Result put = nodes.verb("put", "k", "v", "--session", "999999", "--seq", "1");

        assertThat(put.code()).isEqualTo(1);
        assertThat(put.err()).contains("hint: client.sh session open");
    }

    @Test
    void aLeaseReadSeesWhatWasWrittenBefore() {
        nodes.verb("put", "lease", "written");

        Result read = nodes.verb("-o", "json", "get", "lease", "--consistency", "lease");

        assertThat(read.err()).isEmpty();
        assertThat(read.text()).contains("\"value\":\"written\"", "\"consistency\":\"lease\"");
    }

    @Test
    void everyNodeAnswersLinearizableReads() {
        for (int number = 1; number <= 3; number++) {
            nodes.verb("put", "through", "node-" + number);

            Result read = nodes.verb("--endpoints", nodes.endpoint(number), "get", "through", "--read-from", "any");

            assertThat(read.err()).isEmpty();
            assertThat(read.text()).isEqualTo("node-" + number + "\n");
        }
    }

    @Test
    void pipedTextComesBackByteForByte() throws Exception {
        byte[] largest = Arrays.copyOf(new byte[] {(byte) 0xff, 0, 10, 13, 10}, 1024 * 1024);
        largest[largest.length - 1] = '\n';
        Path in = Files.write(conf.resolveSibling("bytes"), largest);
        String client = CLIENT + " --config " + conf;
        String put = client + " put bytes --stdin < " + in;

        Result piped = Shell.run("sh", "-c", put + " && " + client + " -o text get bytes | cmp - " + in);
        assertThat(piped.code()).as(piped.text() + piped.err()).isZero();

        Files.write(in, Arrays.copyOf(largest, largest.length + 1));
        Result refused = Shell.run("sh", "-c", put);
        assertThat(refused.code()).as("one byte more than a value may have").isEqualTo(2);
        assertThat(refused.err()).contains("1048576");
    }

    @Test
    void aConfigurationIsReadFromTheFolderItIsIn() throws Exception {
        Files.writeString(conf.resolveSibling("node-1.conf"), "include \"cluster.conf\"\nraft.node-id = node-1\n");
        String status = CLIENT + " --config node-1.conf status";

        Result result = Shell.run("sh", "-c", "cd " + conf.getParent() + " && " + status);

        assertThat(result.code()).as(result.err()).isZero();
        assertThat(result.text()).contains("cluster http");
    }

    @Test
    void statusShowsEveryNodeThroughAnyOne() throws Exception {
        Result status = Shell.run(Map.of("RAFT_ENDPOINTS", nodes.endpoint(2)), CLIENT, "-o", "json", "status");

        assertThat(status.code()).isZero();
        assertThat(status.text())
                .contains("\"clusterId\":\"http\"", "\"quorum\":\"ok\"", "\"id\":\"node-1\"", "\"id\":\"node-3\"")
                .doesNotContain("unreachable");
    }

    @Test
    void appendedTextIsInTheLogAndReachesSubscribers() throws Exception {
        String index =
                nodes.verb("-o", "text", "log", "append", "a line").text().strip();

        assertThat(nodes.verb("-o", "json", "log", "show", "--from", index, "--first", "1")
                        .text())
                .contains("\"index\":" + index + ",", "\"command\":\"a line\"");
        assertThat(Shell.firstLine(CLIENT, "--config", conf.toString(), "-o", "json", "subscribe", "--from", index))
                .contains("\"command\":\"a line\"");
    }

    @Test
    void scanReadsPageByPage() throws Exception {
        String value = "v".repeat(30_000);
        for (String key : List.of("page/1", "page/2", "page/3")) {
            nodes.verb("put", key, value);
        }

        assertThat(nodes.verb("-o", "text", "scan", "page/").text().lines()).hasSize(3);
        String scan = CLIENT + " --config " + conf + " -o text scan page/";
        assertThat(Shell.run("sh", "-c", scan + " | head -c 5"))
                .as("when nobody wants the rest")
                .returns("page/", Result::text)
                .returns("", Result::err);
    }

    @Test
    void anotherClusterIsNotTouched() throws Exception {
        Result put = nodes.verb("--cluster", "other", "put", "foreign", "v");

        assertThat(put.code()).isEqualTo(7);
        assertThat(put.err()).contains("hint: name the right cluster");
        assertThat(nodes.verb("--cluster", "other", "subscribe", "--from", "1").code())
                .isEqualTo(7);
        Result group = nodes.verb("--group", "other", "put", "foreign", "v");
        assertThat(group.code()).isEqualTo(7);
        assertThat(nodes.verb("get", "foreign").code()).isEqualTo(1);
    }
}
