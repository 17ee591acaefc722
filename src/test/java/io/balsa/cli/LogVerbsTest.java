package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.ClientProcess.Result;
import io.balsa.kv.KvCommand;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
final class LogVerbsTest {
    private final InMemoryCluster cluster = new InMemoryCluster();
    private final ClientProcess clientProcess = new ClientProcess(cluster);

    @BeforeEach
    void fill() {
        clientProcess.run("log", "append", "first words");
        clientProcess.run("put", "k", "v");
        clientProcess.run("cas", "k", "v", "w");
        clientProcess.run("incr", "n", "2");
    }

    @Test
    void appendPrintsTheIndex() {
        assertThat(clientProcess.run("log", "append", "more").text()).isEqualTo("OK  index 6\n");
        assertThat(clientProcess.run("-o", "text", "addLog", "more").text()).isEqualTo("7\n");
        assertThat(clientProcess.run("-o", "json", "addLog", "more").text()).isEqualTo("{\"ok\":true,\"index\":8}\n");
    }

    @Test
    void showsEveryPageOfTheLog() {
        String expected = """
                INDEX  TERM  KIND     COMMITTED  COMMAND
                    1     1  no-op    yes
                    2     1  command  yes        first words
                    3     1  command  yes        put k v
                    4     1  command  yes        cas k v w
                    5     1  command  yes        incr n 2
                """;

        assertThat(clientProcess.run("log", "show").text()).isEqualTo(expected);
        assertThat(clientProcess.run("showLog").text()).isEqualTo(expected);
        assertThat(clientProcess.run("logs").text()).isEqualTo(expected);
        assertThat(clientProcess.run("logs", "0").text()).isEqualTo(expected);
    }

    @Test
    void saysWhichEntriesTheNodeHasLeftOut() {
        assertThat(clientProcess.run("log", "show").err()).isEmpty();
        cluster.readableFrom = 4;

        Result result = clientProcess.run("log", "show", "--from", "2");

        assertThat(result.text()).contains("cas k v w").doesNotContain("put k v");
        assertThat(result.err()).contains("entries 2 to 3 are missing", "--node");
        assertThat(clientProcess.run("log", "show", "--from", "2", "--to", "3").err())
                .contains("entries 2 to 3 are missing");
    }

    @ParameterizedTest
    @ValueSource(strings = {"table", "text", "json"})
    @Timeout(60)
    void aLongLogTakesNoMoreTimePerEntry(String form) {
        for (int i = 0; i < 20_000; i++) {
            cluster.submit(new KvCommand.Append(new byte[] {'x'}).encode());
        }

        String text = clientProcess.run("-o", form, "log", "show").text();

        assertThat(text).contains("20005");
        assertThat(text.split("x")).hasSizeGreaterThan(20_000);
    }

    @Test
    void anInterruptEndsAVerbThatAsksManyQuestions() {
        Thread.currentThread().interrupt();

        Result result = clientProcess.run("log", "show");

        assertThat(result.code()).isEqualTo(130);
        assertThat(Thread.interrupted()).isFalse();
    }

    /** The arguments are those of the system before this one. */
    @Test
    void aTextOfSeveralWordsNeedsNoQuotes() {
        assertThat(clientProcess.run("-o", "text", "addLog", "two", "words").code())
                .isZero();
        assertThat(clientProcess
                        .run("-o", "text", "commit", "three", "more", "words")
                        .code())
                .isZero();
        assertThat(clientProcess.run("-o", "text", "logs", "-2").text())
                .containsSubsequence("three more words", "two words");
        assertThat(clientProcess.run("addLog").err()).contains("one value is needed");
    }

    @Test
    void showsAPartOfTheLog() {
        assertThat(indexes("log", "show", "--from", "2", "--to", "3")).isEqualTo("2 3");
        assertThat(indexes("log", "show", "--first", "2")).isEqualTo("1 2");
        assertThat(indexes("log", "show", "--last", "2")).isEqualTo("4 5");
        assertThat(indexes("log", "show", "--from", "2", "--first", "1")).isEqualTo("2");
        assertThat(indexes("log", "show", "--to", "3", "--last", "2")).isEqualTo("2 3");
        assertThat(indexes("log", "show", "--first", "0")).isEmpty();
        assertThat(indexes("log", "show", "--last", "100")).isEqualTo("1 2 3 4 5");
        assertThat(indexes("log", "show", "--from", "100")).isEmpty();
        assertThat(indexes("logs", "2")).isEqualTo("1 2");
        assertThat(indexes("logs", "-2")).as("the newest first").isEqualTo("5 4");
        assertThat(indexes("logs", "-9")).isEqualTo("5 4 3 2 1");
    }

    @Test
    void hasStableJsonFields() {
        assertThat(clientProcess
                        .run("-o", "json", "log", "show", "--from", "2", "--to", "3")
                        .text())
                .isEqualTo("{\"node\":\"n1\",\"firstIndex\":1,\"lastIndex\":5,\"commit\":5,\"entries\":["
                        + "{\"index\":2,\"term\":1,\"kind\":\"command\",\"command\":\"first words\","
                        + "\"operation\":\"append\",\"time\":1700000000000,\"committed\":true},"
                        + "{\"index\":3,\"term\":1,\"kind\":\"command\",\"command\":\"put k v\","
                        + "\"operation\":\"put\",\"time\":1700000000000,\"committed\":true}]}\n");
    }

    @Test
    void refusesAnImpossibleRange() {
        assertThat(clientProcess.run("log", "show", "--from", "0").code()).isEqualTo(2);
        assertThat(clientProcess.run("log", "show", "--from", "5", "--to", "4").code())
                .isEqualTo(2);
        assertThat(clientProcess
                        .run("log", "show", "--first", "1", "--last", "1")
                        .code())
                .isEqualTo(2);
        assertThat(clientProcess.run("subscribe", "--from", "0").code()).isEqualTo(2);
    }

    @Test
    void showsTheLogOfANamedMember() {
        assertThat(clientProcess.run("log", "show", "--node", "n1").code()).isZero();
        assertThat(clientProcess.run("log", "show", "--node", "n2").code()).isEqualTo(3);
        assertThat(clientProcess.run("log", "show", "--node", "n9").code()).isEqualTo(2);
    }

    @Test
    void subscribersGetOneDocumentALine() {
        clientProcess.run("session", "open");
        clientProcess.run("put", "k", "v", "--session", "6", "--seq", "1");

        Result all = clientProcess.run("-o", "json", "subscribe", "--from", "5");

        assertThat(all.text().lines())
                .containsExactly(
                        "{\"index\":5,\"term\":1,\"kind\":\"command\",\"command\":\"incr n 2\","
                                + "\"operation\":\"incr\",\"time\":1700000000000,\"committed\":true}",
                        "{\"index\":6,\"term\":1,\"kind\":\"session-open\",\"command\":\"session 0006\","
                                + "\"time\":1700000000000,\"committed\":true}",
                        "{\"index\":7,\"term\":1,\"kind\":\"command\",\"command\":\"put k v\",\"operation\":\"put\","
                                + "\"session\":\"0006\",\"sequence\":1,\"time\":1700000000000,\"committed\":true}");
    }

    @Test
    void subscribersBeginAtAnIndexOrAfterTheCommittedEntries() {
        assertThat(clientProcess.run("subscribe", "--from", "4").text())
                .isEqualTo("4\t1\tcommand\tcas k v w\n5\t1\tcommand\tincr n 2\n");
        assertThat(clientProcess.run("subscribe").text()).isEmpty();
    }

    private String indexes(String... line) {
        String[] text = new String[line.length + 2];
        text[0] = "-o";
        text[1] = "text";
        System.arraycopy(line, 0, text, 2, line.length);
        return String.join(
                " ",
                clientProcess
                        .run(text)
                        .text()
                        .lines()
                        .map(row -> row.substring(0, row.indexOf('\t')))
                        .toList());
    }
}
