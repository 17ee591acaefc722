package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.ClientProcess.Result;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.UnavailableException;
import io.balsa.protocol.Target;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class VerbsTest {
    private final InMemoryCluster cluster = new InMemoryCluster();
    private final ClientProcess clientProcess = new ClientProcess(cluster);

    @TempDir
    private Path folder;

    @Test
    void withoutAVerbAndATerminalItShowsTheUsage() {
        Result nothing = clientProcess.run();

        assertThat(nothing.code()).isEqualTo(2);
        assertThat(nothing.out()).isEmpty();
        assertThat(nothing.err()).isEqualTo("error: a verb is missing\nhint: client.sh --help shows how it is used\n");
    }

    @Test
    void aScriptIsCarriedOutLineByLineUntilItsEnd() {
        Result script = clientProcess
                .with("# two values\n\nput a 'x y'\nput b \"y\"\n  get a  ")
                .run("-o", "text");

        assertThat(script.code()).isZero();
        assertThat(script.text()).isEqualTo("OK\nOK\nx y");
        assertThat(script.err()).isEmpty();
        assertThat(cluster.isClosed()).isTrue();
    }

    @Test
    void aScriptEndsAtTheFirstVerbThatFailsWithItsCode() {
        Result script = clientProcess.with("put a x\nget nothing\nput b y\n").run();

        assertThat(script.code()).isEqualTo(1);
        assertThat(script.text()).isEqualTo("OK  index 2\n");
        assertThat(script.err()).contains("error: there is no such key").endsWith("the script ends here, at line 2\n");
        assertThat(clientProcess.with("put a 'x\nput b y\n").run().code()).isEqualTo(2);
        assertThat(cluster.entries()).isEqualTo(2);
    }

    @Test
    void aScriptMayEndItself() {
        assertThat(clientProcess.with("put a x\nexit\nget nothing\n").run().code())
                .isZero();
        assertThat(clientProcess.with("# nothing\n").run().code())
                .as("as without a verb")
                .isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--bogus",
                "put k v --bogus",
                "putt k v",
                "-o yaml status",
                "--timeout soon status",
                "get",
                "log",
                "get a b",
                "incr k many",
                "get k --consistency quick",
                "log show --from x",
                "session"
            })
    void anInvalidLineEndsWithTwoLinesAndCodeTwo(String line) {
        Result result = clientProcess.run(line.split(" "));

        assertThat(result.code()).isEqualTo(2);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).matches("error: [^\n]+\nhint: [^\n]*client\\.sh[^\n]*--help[^\n]*\n");
    }

    @Test
    void helpNamesAllVerbs() {
        String help = clientProcess.run("--help").text();

        assertThat(help).contains("put", "status", "snapshot", "bench", "currentLeader", "goLeader", "member");
        assertThat(clientProcess.run("member", "--help").text())
                .contains("add", "promote", "demote", "remove", "replace");
    }

    @Test
    void helpIsPrintedOnStandardOutput() {
        Result help = clientProcess.run("put", "--help");

        assertThat(help.code()).isZero();
        assertThat(help.text()).startsWith("Usage: client.sh put ").contains("--session", "--seq", "--timeout");
        assertThat(help.err()).isEmpty();
    }

    @Test
    void noAnswerIsCodeThree() {
        cluster.fail(new UnavailableException("no leader within 5 s"));

        Result put = clientProcess.run("put", "k", "v");

        assertThat(put.code()).isEqualTo(3);
        assertThat(put.err())
                .startsWith("error: no leader within 5 s\nhint: client.sh status")
                .as("endpoints were typed")
                .contains("under the host that raft.peers gives it");
        assertThat(clientProcess.run("status").code()).isEqualTo(3);
        assertThat(clientProcess.run("get", "k").code()).isEqualTo(3);
    }

    @Test
    void unreachableReasonIsTheBetterHint() {
        cluster.fail(new UnavailableException("none of them answers"));
        cluster.obstruct("they speak TLS");

        assertThat(clientProcess.run("status").err()).isEqualTo("error: none of them answers\nhint: they speak TLS\n");
        assertThat(clientProcess.run("diagnose").err()).contains("hint: begin with no-quorum: they speak TLS");
    }

    @Test
    void sentAndNotConfirmedIsCodeFour() {
        cluster.fail(new OutcomeUnknownException("sent, not confirmed within 5 s"));

        Result put = clientProcess.run("-o", "json", "put", "k", "v");

        assertThat(put.code()).isEqualTo(4);
        assertThat(put.out()).isEmpty();
        assertThat(put.err()).startsWith("error: sent, not confirmed within 5 s\nhint: ");
    }

    @Test
    void anUnexpectedFailureIsCodeSeventy() {
        cluster.fail(new IllegalStateException("a mistake\nof ours"));

        Result put = clientProcess.run("put", "k", "v");

        assertThat(put.code()).isEqualTo(70);
        assertThat(put.err().lines()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "subscribe --from 1", "log show", "--help"})
    void endsSilentlyWhenTheReaderIsGone(String line) {
        Result result = clientProcess.withoutReader().run(line.split(" "));

        assertThat(result.code()).isZero();
        assertThat(result.err()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "put k v", "subscribe --from 1", "log show", "-o json log show", "--help"})
    void anAnswerThatCannotBeWrittenIsAFailure(String line) {
        Result result = clientProcess.onAFullDisk().run(line.split(" "));

        assertThat(result.code()).isEqualTo(8);
        assertThat(result.err())
                .startsWith("error: standard output cannot be written")
                .contains("\nhint: ");
    }

    @Test
    void oneConnectionIsOpenedAndClosed() {
        clientProcess.run("put", "k", "v");

        assertThat(cluster.isClosed()).isTrue();
    }

    @Test
    void takesEndpointsShortAndLong() {
        clientProcess.run("--endpoints", "10.0.0.1:7051, pekko://other@[::1]:7052/user/raft", "put", "k", "v");

        assertThat(clientProcess.clusterAddresses().addresses().values())
                .containsExactly("pekko://other@[::1]:7052/user/raft", "pekko://raft@10.0.0.1:7051/user/raft");
        assertThat(clientProcess.clusterAddresses().target()).isEqualTo(new Target("", ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"nowhere", "host:0", "host:70000", "a:1,,b:2", "ftp://a:1", "pekko://raft@a:1/user/other"})
    void refusesAnInvalidEndpoint(String endpoints) {
        Result result = clientProcess.run("--endpoints", endpoints, "status");

        assertThat(result.code()).isEqualTo(2);
        assertThat(result.err()).contains("is no endpoint\nhint: write --endpoints");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://", "http://a:70000", "http://a:1,b:2"})
    void refusesInvalidHttpEndpoints(String endpoints) {
        Result result = clientProcess.run("--endpoints", endpoints, "status");

        assertThat(result.code()).isEqualTo(2);
        assertThat(result.err()).matches("error: [^\n]+\nhint: [^\n]*http://[^\n]+\n");
    }

    @Test
    void readsTheMembersFromTheConfiguration() throws Exception {
        Path conf = Files.writeString(folder.resolve("cluster.conf"), """
                raft {
                  cluster-id = "prod"
                  group = "orders"
                  max-command-size = 2 MiB
                  peers { n1 = "pekko://raft@10.0.0.1:7051/user/raft" }
                }
                """);

        clientProcess.run("--config", conf.toString(), "--timeout", "250ms", "put", "k", "v");

        assertThat(clientProcess.clusterAddresses().addresses()).containsOnlyKeys("n1");
        assertThat(clientProcess.clusterAddresses().target().cluster()).isEqualTo("prod");
        assertThat(clientProcess.clusterAddresses().target().group()).isEqualTo("orders");
        assertThat(clientProcess.clusterAddresses().config().settings().maxCommandBytes())
                .isEqualTo(2 * 1024 * 1024);
        assertThat(clientProcess.timeout()).isEqualTo(Duration.ofMillis(250));
    }

    @Test
    void theTimeoutOfTheConfigurationCountsUnlessOneIsTyped() throws Exception {
        Path conf = Files.writeString(folder.resolve("slow.conf"), """
                include "cluster.conf"
                raft.node-id = n1
                raft.client.timeout = 9 s
                """);
        Files.writeString(folder.resolve("cluster.conf"), """
                raft { cluster-id = prod, peers.n1 = "pekko://raft@10.0.0.1:7051/user/raft" }
                """);

        clientProcess.run("--config", conf.toString(), "put", "k", "v");
        assertThat(clientProcess.timeout()).isEqualTo(Duration.ofSeconds(9));
        clientProcess.run("--config", conf.toString(), "--timeout", "3s", "put", "k", "v");
        assertThat(clientProcess.timeout()).isEqualTo(Duration.ofSeconds(3));
        clientProcess.run("put", "k", "v");
        assertThat(clientProcess.timeout()).isEqualTo(Duration.ofSeconds(5));
    }

    @Test
    void theEnvironmentOverridesTheConfigurationAsForANode() {
        clientProcess.in(Map.of(
                "RAFT_ENDPOINTS", "10.0.0.1:7051",
                "RAFT_CLUSTER_ID", "prod",
                "RAFT_GROUP", "orders",
                "RAFT_CLIENT_TIMEOUT", "7 s"));

        clientProcess.run("put", "k", "v");
        assertThat(clientProcess.clusterAddresses().target()).isEqualTo(new Target("prod", "orders"));
        assertThat(clientProcess.timeout()).isEqualTo(Duration.ofSeconds(7));
        clientProcess.run("--config", "conf/cluster.conf", "put", "k", "v");
        assertThat(clientProcess.clusterAddresses().addresses()).containsOnlyKeys("node-1", "node-2", "node-3");
        assertThat(clientProcess.clusterAddresses().target()).isEqualTo(new Target("prod", "orders"));
    }

    @Test
    void everyMistakeInTheConfigurationIsNamed() throws Exception {
        Path conf = Files.writeString(folder.resolve("bad.conf"), """
                raft { cluster-id = prod, peers.n1 = "pekko://raft@10.0.0.1:7051/user/raft" }
                raft.client.max-in-flight = many
                raft.client.tiemout = 1 s
                """);

        Result result = clientProcess.run("--config", conf.toString(), "status");

        assertThat(result.code()).isEqualTo(6);
        assertThat(result.err())
                .contains(conf + ":2 raft.client.max-in-flight = \"many\" must be a whole number; ")
                .contains(conf + ":3 raft.client.tiemout  unknown key. Did you mean raft.client.timeout?\nhint: ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "scan --limit=-1",
                "bench --clients 0",
                "bench --size=-1",
                "bench --size 2000000000",
                "bench --seconds 0",
                "bench --clients 2147483647 --in-flight 2147483647",
                "session close 0",
                "status --timeout 48h",
                "status -w 999999999h",
                "log show --first=-1",
                "log show --last=-1",
                "log show --to=-9223372036854775808"
            })
    void invalidNumbersAreAUsageError(String line) {
        Result result = clientProcess.run(line.split(" "));

        assertThat(result.code()).isEqualTo(2);
        assertThat(result.err()).matches("error: [^\n]+\nhint: [^\n]+\n");
    }

    @Test
    void optionsOverrideTheConfiguration() {
        clientProcess.run("--endpoints", "a:1", "--cluster", "prod", "--group", "orders", "put", "k", "v");

        assertThat(clientProcess.clusterAddresses().target().cluster()).isEqualTo("prod");
        assertThat(clientProcess.clusterAddresses().target().group()).isEqualTo("orders");
    }

    @Test
    void aBadConfigurationIsCodeSixWithFileAndLine() throws Exception {
        Path conf = Files.writeString(
                folder.resolve("bad.conf"), "raft {\n cluster-id = demo\n peers {\n  n1 = \"10.0.0.1\"\n }\n}\n");

        Result result = clientProcess.run("--config", conf.toString(), "status");

        assertThat(result.code()).isEqualTo(6);
        assertThat(result.err()).startsWith("error: " + conf + ":4 raft.peers.n1 = \"10.0.0.1\" is not an address");
        assertThat(clientProcess
                        .run("--config", folder.resolve("none.conf").toString(), "status")
                        .code())
                .isEqualTo(6);
    }
}
