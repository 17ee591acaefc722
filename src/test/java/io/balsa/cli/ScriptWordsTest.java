package io.balsa.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.balsa.cli.ClientProcess.Result;
import io.balsa.cli.script.ShellWords;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A script stores the value that its writer meant, or ends with the place of the word. */
@Tag("long")
final class ScriptWordsTest {
    private static final List<String> PIECES = List.of(
            "a", "n", "0", " ", "\t", "\n", "\r", "'", "\"", "\\", "$", "#", "{", "[", "=", "/", "\u001b", "é", "😀");

    private final InMemoryCluster cluster = new InMemoryCluster();
    private final ClientProcess client = new ClientProcess(cluster);

    static Stream<Arguments> ofShells() {
        return Stream.of(
                arguments("'O'\\''Brien'", "O'Brien"),
                arguments("'O'\"'\"'Brien'", "O'Brien"),
                arguments("O\\'Brien", "O'Brien"),
                arguments("\"{\\\"a\\\":\\\"x\\ny\\\"}\"", "{\"a\":\"x\\ny\"}"),
                arguments("\\{\\\"a\\\":1\\}", "{\"a\":1}"),
                arguments("a\\,\\ b", "a, b"),
                arguments("$'a\\n\\303\\251\\x41\\u00fc\\''", "a\néAü'"),
                arguments("'a'$'\\n''b'", "a\nb"),
                arguments("'one\r\n# two\n'", "one\r\n# two\n"),
                arguments("\\\r\n  next", "next"),
                arguments("dir/'a b'", "dir/a b"),
                arguments("--value='a b'", "--value=a b"),
                arguments("\"C:\\\\data\"", "C:\\data"),
                arguments("\"cost \\$5\"", "cost $5"),
                arguments("\"\\\\server\\share\"", "\\server\\share"),
                arguments("\"say \\\"a\\\"\nb\"", "say \"a\"\nb"),
                arguments("a\\&b", "a&b"),
                arguments("C:\\\\data", "C:\\data"),
                arguments("''", ""));
    }

    @ParameterizedTest
    @MethodSource("ofShells")
    void aWordIsReadAsAShellReadsIt(String typed, String meant) {
        assertThat(words("put k " + typed + " end")).containsExactly("put", "k", meant, "end");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "C:\\data\\new",
                "\\\\server\\share",
                "^a\\.b\\*$",
                "{\"a b\":[\"c\\\"d\\\\\"]}",
                "k={'a':1}",
                "name=\"x y\"",
                "href=\"x\">",
                "f(\"a\")",
                "f('a')",
                "a=\"x\"&b='y'",
                "^\\(a\\)+$",
                "CN=Doe\\,John,OU=x",
                "#fff",
                "a#b",
                "$HOME",
                "@file"
            })
    void aWordOfAnEarlierScriptStaysAsItIs(String typed) {
        assertThat(client.with("put k " + typed).run().code()).isZero();
        assertThat(client.run("-o", "text", "get", "k").text()).isEqualTo(typed);
    }

    static Stream<Arguments> withTwoMeanings() {
        return Stream.of(
                arguments("it's\nput l he's", "column 9: this quotation mark may begin"),
                arguments("name='x'", "column 12: this quotation mark may begin"),
                arguments("\"{\"a\":1}\"", "column 11: this quotation mark may begin"),
                arguments("'it''s'", "column 11: a doubled quotation mark"),
                arguments("C:\\my\\ files", "column 12: this backslash may be an escape"),
                arguments("C:\\#x", "column 9: this backslash may be an escape"),
                arguments("--put 'a=b'=c", "column 18: the key of this pair"),
                arguments("a\\\nb", "column 8: this backslash may continue"),
                arguments("\"x\\\"\nput l \"y\\\"", "column 9: this backslash keeps"),
                arguments("\"x\\\" --ttl 1s\nput l \"y\\\" --ttl 1s", "column 9: this backslash keeps"),
                arguments("'open\nput l x", "column 7: this quotation mark is not closed"),
                arguments("$'\\xff'", "column 7: these bytes are not UTF-8"),
                arguments("$'\\q'", "column 9: this escape is not known"),
                arguments("a\u3000", "column 8: this white space"));
    }

    @ParameterizedTest
    @MethodSource("withTwoMeanings")
    void aWordWithTwoMeaningsIsRefusedWithItsPlace(String typed, String expected) {
        Result script =
                client.with("\uFEFF# a comment\r\n\r\nput k " + typed + "\n").run();

        assertThat(script.err()).startsWith("error: line 3, " + expected).endsWith("ends here, at line 3\n");
        assertThat(script.code()).isEqualTo(2);
        assertThat(client.run("get", "k").code()).isEqualTo(1);
    }

    @Test
    void anotherEncodingIsRefusedExceptInAComment() {
        assertThat(client.with("# für\nput k München".getBytes(ISO_8859_1))
                        .run()
                        .err())
                .startsWith("error: line 2, column 8: this is not text in UTF-8");
        assertThat(client.with("put k v".getBytes(UTF_16)).run().err()).contains("line 1, column 1", "as UTF-8");
    }

    @Test
    void theValueOfAnOptionMayBeQuotedAfterItsKey() {
        assertThat(words("txn --put k='a b'")).containsExactly("txn", "--put", "k=a b");
        assertThat(words("txn --put a[0]='x y' --if=k=\"v\" --put 'a=b c' --put k=n=\"x\" --put 'a b'={\"c\":1}"))
                .containsSubsequence("a[0]=x y", "--if=k=v", "a=b c", "k=n=\"x\"", "a b={\"c\":1}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"put k -h", "put k '--help'", "put k -hello", "exit 1", "put k --stdin"})
    void aLineThatDoesNotDoWhatItSaysFails(String line) {
        assertThat(client.with(line).run().code()).isEqualTo(2);
    }

    @Test
    void aValueIsNotTakenForAQuestionOnTheCommandLine() {
        assertThat(client.run("put", "k", "-hello").code()).isEqualTo(2);
        assertThat(client.run("put", "k", "--help").code()).isZero();
        assertThat(client.with("put k -- -hello\nput --help").run().code()).isZero();
        assertThat(client.run("get", "k").text()).isEqualTo("-hello\n");
    }

    @Test
    void anOptionWithoutEffectIsRefused() {
        assertThat(client.run("--group", "g", "backup", "inspect", "none").err())
                .startsWith("error: --group has no effect");
        assertThat(client.run("backup", "save", "none/file", "--data", "none", "--timeout", "1s")
                        .err())
                .startsWith("error: --timeout has no effect");
        assertThat(client.run("elect", "e", "--ttl", "5s").err()).startsWith("error: --ttl has no effect");
    }

    @Test
    void emptyEndpointsMeanTheDefault(@TempDir Path folder) throws IOException {
        Path file =
                Files.writeString(folder.resolve("c.conf"), "raft { cluster-id = c, peers.n = \"127.0.0.1:7051\" }");

        Result put = client.run("--endpoints", "", "--config", file.toString(), "put", "k", "v");

        assertThat(put.code()).as(put.err()).isZero();
        assertThat(put.err()).containsOnlyOnce("warning: --endpoints is empty");
    }

    @Test
    void everyValueSurvivesTheQuotesOfJqAndPython() {
        List<UnaryOperator<String>> quotings = List.of(
                value -> "'" + value.replace("'", "'\\''") + "'", value -> "'" + value.replace("'", "'\"'\"'") + "'");
        for (String value : values()) {
            quotings.forEach(quoting -> assertThat(words(quoting.apply(value))).containsExactly(value));
        }
    }

    @Test
    void everyValueWithoutALineBreakSurvivesDoubleQuotes() {
        for (String value : values()) {
            String line = value.replaceAll("[\r\n]", "");
            assertThat(words('"' + line.replaceAll("[\\\\\"$]", "\\\\$0") + '"'))
                    .containsExactly(line);
        }
    }

    @Test
    void noValueIsChangedOnItsWayThroughPrintfOfBash(@TempDir Path folder) throws Exception {
        List<String> values = values();
        List<String> quoted = quotedByBash(values, folder);

        assertThat(quoted).hasSameSizeAs(values);
        for (int i = 0; i < values.size(); i++) {
            assertThat(words(quoted.get(i))).as(quoted.get(i)).containsExactly(values.get(i));
        }
    }

    private static List<String> quotedByBash(List<String> values, Path folder)
            throws IOException, InterruptedException {
        Path in = Files.writeString(folder.resolve("in"), String.join("\0", values) + "\0");
        Path out = folder.resolve("out");
        ProcessBuilder builder = new ProcessBuilder(
                "bash", "--norc", "-c", "while IFS= read -r -d '' value; do printf '%q\\n' \"$value\"; done");
        builder.environment().put("LC_ALL", "C");
        Process bash =
                builder.redirectInput(in.toFile()).redirectOutput(out.toFile()).start();
        assertThat(bash.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return Files.readAllLines(out, UTF_8);
    }

    private static List<String> values() {
        Random random = new Random(1);
        return Stream.generate(() -> IntStream.range(0, random.nextInt(7))
                        .mapToObj(at -> PIECES.get(random.nextInt(PIECES.size())))
                        .collect(Collectors.joining()))
                .limit(3000)
                .toList();
    }

    private static List<String> words(String script) {
        ShellWords commands = new ShellWords(new StringReader(script));
        List<String> words = new ArrayList<>(commands.next().orElseThrow());
        assertThat(commands.next()).isEmpty();
        return words;
    }
}
