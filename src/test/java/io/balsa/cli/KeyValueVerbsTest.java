package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.cli.ClientProcess.Result;
import io.balsa.client.delivery.Freshness;
import io.balsa.kv.KvCommand;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class KeyValueVerbsTest {
    private final InMemoryCluster cluster = new InMemoryCluster();
    private final ClientProcess clientProcess = new ClientProcess(cluster);

    @Test
    void everyCommandOfTheMachineHasAVerb() {
        for (KvCommand.Kind kind : KvCommand.Kind.values()) {
            Result help = kind == KvCommand.Kind.APPEND
                    ? clientProcess.run("log", kind.verb(), "--help")
                    : clientProcess.run(kind.verb(), "--help");

            assertThat(help.text())
                    .as("the help of %s", kind)
                    .containsPattern("Usage: client.sh (log )?" + kind.verb());
        }
    }

    @Test
    void putThenGet() {
        Result put = clientProcess.run("put", "greeting", "hello world");
        Result get = clientProcess.run("get", "greeting");

        assertThat(put.text()).isEqualTo("OK  index 2\n");
        assertThat(get.code()).isZero();
        assertThat(get.text()).isEqualTo("hello world\n");
        assertThat(get.err()).isEmpty();
    }

    @Test
    void aValueKeepsItsTimeToLiveOnRequest() {
        clientProcess.run("put", "k", "1", "--ttl", "1m");
        clientProcess.run("put", "k", "2", "--keep-ttl");
        clientProcess.run("cas", "k", "2", "3", "--keep-ttl");
        clientProcess.run("txn", "--if", "k=3", "--put-keep-ttl", "k=4");

        assertThat(clientProcess.run("cas", "k", "2", "5", "--keep-ttl").code()).isEqualTo(1);
        assertThat(clientProcess.run("put", "absent", "v", "--keep-ttl").code()).isEqualTo(1);
        assertThat(clientProcess
                        .run("put", "k", "6", "--keep-ttl", "--ttl", "1s")
                        .code())
                .isEqualTo(2);
        assertThat(clientProcess.run("export").text()).contains("{\"key\":\"k\",\"value\":\"4\",\"ttlMs\":60000}");
    }

    @Test
    void jsonStandsAloneOnStandardOutput() {
        assertThat(clientProcess.run("-o", "json", "put", "k", "v").text()).isEqualTo("{\"ok\":true,\"index\":2}\n");
        assertThat(clientProcess.run("get", "k", "-o", "json").text())
                .isEqualTo("{\"key\":\"k\",\"found\":true,\"value\":\"v\",\"consistency\":\"linearizable\"}\n");
        assertThat(clientProcess.run("-o", "json", "incr", "n", "41").text())
                .isEqualTo("{\"ok\":true,\"index\":3,\"value\":41}\n");
    }

    @Test
    void aReadPassesItsConsistencyOn() {
        clientProcess.run("put", "k", "v");
        clientProcess.run("get", "k");
        clientProcess.run("get", "k", "--read-from", "any");
        clientProcess.run("get", "k", "--consistency", "stale", "--max-age", "500ms");
        Result lease = clientProcess.run("-o", "json", "get", "k", "--consistency", "lease");

        assertThat(cluster.asked())
                .containsExactly(
                        Freshness.of(Consistency.LINEARIZABLE),
                        Freshness.linearizableAnywhere(),
                        Freshness.within(Duration.ofMillis(500)),
                        Freshness.of(Consistency.LEASE));
        assertThat(lease.text()).contains("\"consistency\":\"lease\"");
    }

    @Test
    void maxAgeIsOnlyForStaleReads() {
        assertThat(clientProcess.run("get", "k", "--max-age", "1s").code()).isEqualTo(2);
        assertThat(clientProcess
                        .run("scan", "--consistency", "lease", "--read-from", "any")
                        .code())
                .isEqualTo(2);
        assertThat(cluster.asked()).isEmpty();
    }

    @Test
    void aMissingKeyIsRefusedWithCodeOne() {
        Result get = clientProcess.run("get", "nothing");

        assertThat(get.code()).isEqualTo(1);
        assertThat(get.out()).isEmpty();
        assertThat(get.err())
                .isEqualTo("error: there is no such key\nhint: client.sh get or scan shows what is there\n");
        assertThat(clientProcess.run("del", "nothing").code()).isEqualTo(1);
    }

    @Test
    void aRefusalIsAJsonAnswerToo() {
        assertThat(clientProcess.run("-o", "json", "get", "nothing").text())
                .isEqualTo("{\"key\":\"nothing\",\"found\":false,\"consistency\":\"linearizable\","
                        + "\"error\":\"not-found\"}\n");
    }

    @Test
    void casSetsOnlyWhatItExpects() {
        clientProcess.run("put", "k", "one");

        assertThat(clientProcess.run("cas", "k", "one", "two").code()).isZero();
        Result mismatch = clientProcess.run("-o", "json", "cas", "k", "one", "three");

        assertThat(mismatch.code()).isEqualTo(1);
        assertThat(mismatch.text()).isEqualTo("{\"ok\":false,\"index\":4,\"error\":\"mismatch\"}\n");
        assertThat(clientProcess.run("get", "k").text()).isEqualTo("two\n");
    }

    @Test
    void incrAddsNegativeNumbersToo() {
        assertThat(clientProcess.run("incr", "n").text()).isEqualTo("1\n");
        assertThat(clientProcess.run("incr", "n", "-5").text()).isEqualTo("-4\n");
    }

    @Test
    void incrOfAWordIsRefused() {
        clientProcess.run("put", "k", "word");

        assertThat(clientProcess.run("incr", "k").code()).isEqualTo(1);
    }

    @Test
    void delRemoves() {
        clientProcess.run("put", "k", "v");

        assertThat(clientProcess.run("del", "k").code()).isZero();
        assertThat(clientProcess.run("get", "k").code()).isEqualTo(1);
    }

    @Test
    void scanListsAPrefixInOrder() {
        clientProcess.run("put", "b/2", "two");
        clientProcess.run("put", "b/1", "one");
        clientProcess.run("put", "c", "three");

        assertThat(clientProcess.run("scan", "b/").text()).isEqualTo("""
                        KEY  VALUE
                        b/1  one
                        b/2  two
                        """);
        assertThat(clientProcess.run("-o", "text", "scan").text()).isEqualTo("b/1\tone\nb/2\ttwo\nc\tthree\n");
        assertThat(clientProcess.run("-o", "json", "scan", "c").text())
                .isEqualTo("{\"entries\":[{\"key\":\"c\",\"value\":\"three\"}],\"consistency\":\"linearizable\"}\n");
        assertThat(clientProcess.run("-o", "text", "scan", "--limit", "1").text())
                .isEqualTo("b/1\tone\n");
    }

    @Test
    void valuesAreBytesFromStandardInputToStandardOutput() {
        clientProcess.with((byte) 0xff, (byte) 0, (byte) '\n').run("put", "k", "--stdin");

        assertThat(clientProcess.run("-o", "text", "get", "k").out()).containsExactly(0xff, 0, '\n');
        assertThat(clientProcess.run("-o", "json", "get", "k").text())
                .contains("\"value\":\"/wAK\",\"encoding\":\"base64\"");
    }

    @Test
    void aValueMayBeEmptyButMustBeGiven() {
        assertThat(clientProcess.run("put", "k", "").code()).isZero();
        assertThat(clientProcess.run("get", "k").text()).isEqualTo("\n");
        assertThat(clientProcess.run("put", "k").code()).isEqualTo(2);
        assertThat(clientProcess.run("put", "k", "v", "--stdin").code()).isEqualTo(2);
    }

    @Test
    void aKeyMayHave4096BytesAndNotOneMore() {
        assertThat(clientProcess.run("put", "k".repeat(4096), "v").code()).isZero();
        int before = cluster.entries();

        Result refused = clientProcess.run("put", "k".repeat(4097), "v");

        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).startsWith("error: the key has 4097 bytes; at most 4096 (4 KiB) are allowed\nhint: ");
        assertThat(cluster.entries()).isEqualTo(before);
        assertThat(clientProcess.run("get", "k".repeat(4097)).code()).isEqualTo(2);
    }

    @Test
    void theLimitOfAKeyCountsBytesAndNotLetters() {
        assertThat(clientProcess.run("put", "é".repeat(2049), "v").code()).isEqualTo(2);
    }

    @Test
    void anEmptyKeyIsNotSent() {
        assertThat(clientProcess.run("put", "", "v").code()).isEqualTo(2);
        assertThat(cluster.entries()).isEqualTo(1);
    }

    @Test
    void aValueLargerThanTheLimitIsNotSent() {
        assertThat(clientProcess.run("put", "k", "v".repeat(1000)).code()).isZero();
        int before = cluster.entries();

        Result typedValue = clientProcess.run("put", "k", "v".repeat(1001));
        Result piped = clientProcess
                .with("v".repeat(5000).getBytes(StandardCharsets.US_ASCII))
                .run("put", "k", "--stdin");

        assertThat(typedValue.code()).isEqualTo(2);
        assertThat(typedValue.err()).contains("raft.max-command-size").contains("1000");
        assertThat(piped.code()).isEqualTo(2);
        assertThat(cluster.entries()).isEqualTo(before);
    }

    @Test
    void invalidUtf8IsNotStored() {
        assertThat(clientProcess.run("put", "k", "broken\ufffd").code()).isEqualTo(2);
    }

    @Test
    void aRepeatedCommandInASessionIsAppliedOnce() {
        String session =
                clientProcess.run("-o", "text", "session", "open").text().strip();

        Result first = clientProcess.run("incr", "n", "--session", session, "--seq", "1");
        Result again = clientProcess.run("incr", "n", "--session", session, "--seq", "1");
        Result next = clientProcess.run("incr", "n", "--session", session, "--seq", "2");

        assertThat(again).usingRecursiveComparison().isEqualTo(first);
        assertThat(next.text()).isEqualTo("2\n");
    }

    @Test
    void sessionAndSequenceBelongTogether() {
        assertThat(clientProcess.run("put", "k", "v", "--session", "3").code()).isEqualTo(2);
        assertThat(clientProcess.run("put", "k", "v", "--seq", "3").code()).isEqualTo(2);
        assertThat(clientProcess
                        .run("put", "k", "v", "--session", "0", "--seq", "1")
                        .code())
                .isEqualTo(2);
        assertThat(cluster.entries()).isEqualTo(1);
    }
}
