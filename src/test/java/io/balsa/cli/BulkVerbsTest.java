package io.balsa.cli;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.ClientProcess.Result;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Outcome;
import io.balsa.kv.KvCommand;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The verbs {@code export}, {@code import} and {@code del --prefix}. */
@Tag("long")
final class BulkVerbsTest {
    private static final String EXPORT = """
            {"balsaExport":1,"entries":[
            {"key":"app/binary","value":"/wAK","encoding":"base64"},
            {"key":"app/empty","value":""},
            {"key":"app/lines","value":"Gr\\u00FC\\u00DFe\\n\\"x\\""},
            {"key":"timed","value":"1","ttlMs":60000},
            {"key":"/wA=","keyEncoding":"base64","value":"2"}
            ]}
            """;

    private static final String EMPTY = "{\"balsaExport\":1,\"entries\":[\n]}\n";

    private final InMemoryCluster cluster = new InMemoryCluster();
    private final ClientProcess client = new ClientProcess(cluster);

    @Test
    void anExportThatIsImportedGivesTheSameExport() {
        assertThat(client.run("export").text()).isEqualTo(EMPTY);

        assertThat(client.with(EXPORT).run("import").text()).isEqualTo("created 5, overwrote 0; 0 unchanged\n");

        assertThat(client.run("export").text()).isEqualTo(EXPORT);
        assertThat(client.run("-o", "text", "get", "app/binary").out()).containsExactly(-1, 0, '\n');
        assertThat(client.run("export", "app/").text().lines()).hasSize(5);
        assertThat(client.run("export", "--prefix", "app/").text().lines()).hasSize(5);
        assertThat(client.run("export", "--prefix", "app/", "timed").code()).isEqualTo(2);
    }

    /** Windows PowerShell decodes the output of a program in the console's code page, and writes UTF-16. */
    @Test
    void anExportSurvivesTheRedirectionOfPowerShell() {
        client.run("put", "größe", "Grüße 日本 😀");
        String decoded = new String(client.run("export").out(), Charset.forName("IBM437"));
        ClientProcess other = new ClientProcess(new InMemoryCluster());

        other.with(("\ufeff" + decoded.replace("\n", "\r\n")).getBytes(UTF_16LE))
                .run("import");

        assertThat(other.run("get", "größe").text()).isEqualTo("Grüße 日本 😀\n");
    }

    @Test
    void anExportLeavesOutTheKeysOfSessionsAndSaysSo() {
        cluster.submit(7, 1, new KvCommand.PutExpiring(new byte[] {'k'}, 0, new byte[0]).encode());

        Result export = client.run("export");

        assertThat(export.text()).isEqualTo(EMPTY);
        assertThat(export.err()).contains("left out 1 key that a session holds");
    }

    @Test
    void anExportThatIsNotTakenWhollyFails() {
        assertThat(client.withoutReader().run("export").code()).isEqualTo(8);
        assertThat(client.onAFullDisk().run("export").code()).isEqualTo(8);
    }

    @Test
    void aFileIsReplacedOnlyOnRequestAndOnlyByAWholeExport(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("keys.json"), "old");
        client.with(EXPORT).run("import");

        assertThat(client.run("export", "--file", file.toString()).code()).isEqualTo(7);
        assertThat(file).hasContent("old");
        assertThat(client.run("export", "--file", file.toString(), "--overwrite")
                        .code())
                .isZero();
        assertThat(client.run("import", file.toString()).text()).contains("5 unchanged");
        cluster.fail(new UnavailableException("no leader"));
        assertThat(client.run("export", "--file", file.toString(), "--overwrite")
                        .code())
                .isEqualTo(3);
        assertThat(Files.readString(file)).isEqualTo(EXPORT);
        assertThat(folder.toFile().list()).containsExactly("keys.json");
    }

    @Test
    void anExportThatIsCutShortAnywhereImportsNothing() {
        byte[] whole = EXPORT.strip().replace("\\u00FC", "ü").getBytes(UTF_8);
        for (int length = 1; length < whole.length; length++) {
            Result cut = client.with(Arrays.copyOf(whole, length)).run("import");

            assertThat(cut.code()).isEqualTo(2);
            assertThat(cut.err()).as("%d bytes", length).contains("the input ends before its JSON does");
        }
        assertThat(cluster.entries()).isOne();
    }

    @Test
    void anotherValueStopsTheWholeImportUntilTheUserChooses() {
        client.run("put", "app/empty", "mine");

        Result refused = client.with(EXPORT).run("import");
        Result dry = client.run("import", "--dry-run", "--overwrite");

        assertThat(refused.code()).isEqualTo(7);
        assertThat(refused.err()).contains("would overwrite 1 key", "\"app/empty\"");
        assertThat(dry.text()).isEqualTo("differs: \"app/empty\"\nwould create 4, overwrite 1; 0 unchanged\n");
        assertThat(cluster.entries()).isEqualTo(2);
        assertThat(client.run("import", "--keep-existing").text()).isEqualTo("created 4, kept 1; 0 unchanged\n");
        assertThat(client.run("get", "app/empty").text()).isEqualTo("mine\n");
        assertThat(client.run("import", "--overwrite").text()).isEqualTo("created 0, overwrote 2; 3 unchanged\n");
        assertThat(client.run("export").text()).isEqualTo(EXPORT);
    }

    @Test
    void aDryRunSaysThatAConflictWouldStopTheImport() {
        client.with(EXPORT).run("put", "app/empty", "mine");

        assertThat(client.run("import", "--dry-run").text()).contains("would import nothing without --overwrite");
        assertThat(client.run("-o", "json", "import", "--dry-run").text()).contains("\"ok\":false");
    }

    @Test
    void onlyOverwritingSetsTheTimeToLiveOfTheSameValue() {
        client.with(EXPORT).run("put", "timed", "1", "--ttl", "5s");

        assertThat(client.run("import").err()).contains("the time to live of 1 key with the same value stays");
        assertThat(client.run("export").text()).contains("\"ttlMs\":5000");
        assertThat(client.run("import", "--overwrite").text()).isEqualTo("created 0, overwrote 1; 4 unchanged\n");
        assertThat(client.run("export").text()).isEqualTo(EXPORT);
    }

    @Test
    void aPairThatTheNodesRefuseForItsSizeIsNamed() {
        cluster.failCommandsAfter(0, new RefusedException(Outcome.Refusal.TOO_LARGE, "too large"));

        Result refused = client.with(EXPORT).run("import");

        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("error: the key \"app/binary\"", "raft.max-command-size of the nodes");
    }

    @Test
    void aNewPrefixIsShownOnOneKey() {
        assertThat(client.with(EXPORT).run("import", "--to-prefix", "trial").err())
                .containsOnlyOnce("becomes")
                .contains("\"app/binary\" becomes \"trialapp/binary\"");
    }

    @Test
    void theSameValueDiffersIfOnlyOneOfThemExpires() {
        client.run("put", "timed", "1");
        client.run("put", "app/empty", "", "--ttl", "1h");

        assertThat(client.with(EXPORT).run("import").err()).contains("would overwrite 2 keys");
    }

    @Test
    void theLastValueOfAKeyCountsAlsoWhenTheImportIsRepeated() {
        client.with("{\"entries\":[{\"key\":\"k\",\"value\":\"1\"},{\"key\":\"k\",\"value\":\"2\"}]}");

        assertThat(client.run("import").err()).contains("1 of the records repeat a key");
        assertThat(client.run("import").text()).isEqualTo("created 0, overwrote 0; 1 unchanged\n");
        assertThat(client.run("get", "k").text()).isEqualTo("2\n");
    }

    @Test
    void anImportThatHasFailedSaysHowFarItCameAndDoesTheRestWhenRepeated() {
        client.with(manyKeys());
        cluster.failCommandsAfter(2, new RefusedException(Outcome.Refusal.QUOTA, "the state is full"));
        Result full = client.run("import");
        cluster.failCommandsAfter(0, new UnavailableException("no leader"));
        Result outage = client.run("import");
        cluster.failCommandsAfter(Integer.MAX_VALUE, new IllegalStateException());

        assertThat(full.code()).isEqualTo(11);
        assertThat(full.err()).contains("stopped after 2000 keys", "repeat this command");
        assertThat(outage.code()).isEqualTo(4);
        assertThat(client.run("import").text()).isEqualTo("created 500, overwrote 0; 2000 unchanged\n");
    }

    @Test
    void anAttemptUnderAnotherPrefixIsUndoneInBoundedSteps() {
        client.with(EXPORT).run("import", "--prefix", "app/", "--to-prefix", "trial");
        String before = client.run("export").text();
        client.with(manyKeys()).run("import", "--to-prefix", "trial/");
        int entries = cluster.entries();

        assertThat(client.run("del", "--prefix", "trial/", "--dry-run").text()).isEqualTo("would delete 2500 keys\n");
        assertThat(client.run("del", "--prefix", "trial/").text()).isEqualTo("deleted 2500 keys\n");

        assertThat(cluster.entries() - entries).isEqualTo(3);
        assertThat(client.run("export").text())
                .isEqualTo(before)
                .contains("\"trialempty\"")
                .doesNotContain("timed");
    }

    @Test
    void aClientThatMayNotWriteGetsThePlainRefusal() {
        client.run("put", "k", "v");
        cluster.failCommandsAfter(0, new RefusedException(Outcome.Refusal.DENIED, "it needs the role write"));

        Result denied = client.run("del", "--prefix", "k");

        assertThat(denied.code()).isEqualTo(6);
        assertThat(denied.err()).startsWith("error: it needs the role write");
    }

    @Test
    void anEmptyPrefixIsTakenForAnUnsetVariable() {
        assertThat(client.with(EXPORT).run("import", "--to-prefix", "").code()).isEqualTo(2);
        assertThat(client.run("import", "--prefix", "app/", "--to-prefix", "").code())
                .isEqualTo(2);
        client.run("import");

        assertThat(client.run("del", "--prefix", "").code()).isEqualTo(2);
        assertThat(client.run("del", "--prefix").code()).isEqualTo(2);
        assertThat(client.run("del", "--dry-run", "timed").code()).isEqualTo(2);
        assertThat(client.run("del", "--prefix", "--all", "").text()).isEqualTo("deleted 5 keys\n");
    }

    /** Returns keys for three transactions of the largest number of writes. */
    private String manyKeys() {
        cluster.maxCommandBytes = 1 << 20;
        return IntStream.range(0, 2500)
                .mapToObj(i -> "{\"key\":\"k" + i + "\",\"value\":\"v\"}")
                .collect(Collectors.joining(",", "{\"entries\":[", "]}"));
    }
}
