package io.balsa.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.CommandLineWords;
import io.balsa.config.NodeConfig;
import io.balsa.site.ApiList;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The output of {@code bin/node.sh} when it does not start a node. */
final class NodeCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    Path folder;

    @Test
    void optionsAndVerbsOfScriptsAreKept() throws IOException {
        ApiList.compare("node.txt", CommandLineWords.of(NodeCommand.commandLine()));
    }

    @Test
    void checkReportsAValidConfiguration() {
        assertThat(run("conf/node-2.conf", "--check")).isZero();
        assertThat(out).hasToString("node-2 of demo/main: ok\n");
    }

    @Test
    void checkDoesNotSayOkOverASettingThatIsIgnored() throws IOException {
        Path file = Files.writeString(
                folder.resolve("node.conf"),
                "raft { cluster-id = c, node-id = n, peers.n = \"127.0.0.1:7051\" }\nhttp.prot = 9000\n");

        assertThat(run(file.toString(), "--check")).isZero();
        assertThat(err.toString()).startsWith("warning: ").contains("node.conf:2 http.prot  is outside raft { }");
        assertThat(out).hasToString("n of c/main: can start, with 1 warning\n");
    }

    @Test
    void everyMistakeIsReportedAndEndsWith6() throws IOException {
        Path file = Files.writeString(folder.resolve("node.conf"), "raft.node-id = n\nraft.colour = blue\n");

        assertThat(run(file.toString(), "--check")).isEqualTo(6);
        assertThat(err.toString().lines())
                .hasSize(3)
                .allSatisfy(line -> assertThat(line).startsWith(folder + "/node.conf"));
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void aFileThatIsMissingIsABadConfiguration() {
        assertThat(run("node-9.conf")).isEqualTo(6);
        assertThat(err.toString()).contains("conf/node-9.conf").contains("no such file");
    }

    @Test
    void aSettingThatOnlyPekkoUnderstandsIsABadConfigurationToo() throws IOException {
        Path file = Files.writeString(folder.resolve("node.conf"), """
                raft { cluster-id = c, node-id = n, peers.n = "pekko://raft@127.0.0.1:1/user/raft" }
                pekko.actor.default-dispatcher.type = NoSuchDispatcher
                """);

        assertThat(run(file.toString())).isEqualTo(6);
        assertThat(err.toString()).contains("NoSuchDispatcher").hasLineCount(1);
    }

    @Test
    void everySettingIsPrintedWithItsOrigin() {
        assertThat(run("conf/node-3.conf", "--print-config")).isZero();

        assertThat(out.toString().lines().map(line -> line.replaceAll(" +", " ")))
                .contains(
                        "raft.node-id = \"node-3\" # conf/node-3.conf:2",
                        "raft.cluster-id = \"demo\" # conf/cluster.conf:3",
                        "raft.storage.sync = \"on\" # default",
                        "pekko.remote.artery.canonical.port = 7053 # raft.peers",
                        "pekko.remote.artery.untrusted-mode = \"on\" # balsa-pekko.conf");
    }

    @Test
    void aWrongCommandLineEndsWith2() {
        assertThat(run()).isEqualTo(2);
        assertThat(run("conf/node-1.conf", "--chekc")).isEqualTo(2);
        assertThat(err.toString()).contains("CONF", "--chekc", "--check");
    }

    @ParameterizedTest
    @CsvSource({
        "conf/node-1.conf --dev, --dev does not read conf/node-1.conf",
        "conf/node-1.conf --port 7061, --port and --temporary need --dev",
        "conf/node-1.conf --temporary, --port and --temporary need --dev",
        "--check, CONF is missing",
        "--dev --port 0, --port 0 is not from 1 to 65535",
        "--dev --port 65536, --port 65536 is not from 1 to 65535"
    })
    void optionsThatDoNotBelongTogetherAreRefused(String line, String reason) {
        assertThat(run(line.split(" "))).isEqualTo(2);
        assertThat(err.toString()).startsWith(reason).contains("Usage: ");
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void theConfigurationOfADevelopmentNodeCanBeCheckedAndPrinted() {
        assertThat(run("--dev", "--check")).isZero();
        assertThat(out).hasToString("dev of dev/main: ok\n");

        assertThat(run("--dev", "--port", "7061", "--print-config")).isZero();
        assertThat(out.toString().lines().map(line -> line.replaceAll(" +", " ")))
                .contains("raft.node-id = \"dev-7061\" # --dev", "raft.http.port = 8061 # raft.peers");
    }

    @Test
    void anUnknownOptionIsNamedBeforeWhatIsMissing() {
        assertThat(run("--chekc")).isEqualTo(2);
        assertThat(err.toString())
                .contains("--chekc", "Possible solutions: --check")
                .doesNotContain("CONF");
    }

    /**
     * A single argument is not parsed as a command line. The output and the exit code must be the same as if it were.
     */
    @Test
    void aSingleFileNameNeedsNoCommandLineParser() {
        List<String> said = new ArrayList<>();

        assertThat(new NodeStarter(said::add).node(folder)).isEqualTo(6);
        assertThat(new NodeStarter(said::add).node(Path.of("node-9.conf"))).isEqualTo(6);
        assertThat(run(folder.toString())).isEqualTo(6);
        assertThat(run("node-9.conf")).isEqualTo(6);

        assertThat(String.join("\n", said) + "\n")
                .isEqualTo(err.toString())
                .contains(folder + " not a file", "conf/node-9.conf");
    }

    /** A node with data accepts an address that earlier versions accepted, but {@code --check} reports it. */
    @Test
    void checksMembersMoreStrictlyThanANodeThatHasRun() throws IOException {
        Files.createDirectories(folder.resolve("data/n1/main"));
        Path file = Files.writeString(folder.resolve("n1.conf"), """
                raft { cluster-id = c, node-id = n1, data-dir = "%s"
                  peers { n1 = "pekko://raft@balsa_node_1:7051/user/raft" } }
                """.formatted(folder.resolve("data")));
        NodeConfig.load(file).requireKeys();

        assertThat(run(file.toString(), "--check")).isEqualTo(6);
        assertThat(err.toString()).contains("which Pekko cannot dial");
    }

    private int run(String... arguments) {
        CommandLine line = NodeCommand.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        return line.execute(arguments);
    }
}
