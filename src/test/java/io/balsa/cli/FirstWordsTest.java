package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.ClientProcess.Result;
import io.balsa.measure.ProgramInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Command lines of new users, who expect what other programs accept. */
@Tag("long")
final class FirstWordsTest {
    private final ClientProcess clientProcess = new ClientProcess(new InMemoryCluster());

    @ParameterizedTest
    @CsvSource({"help, --help", "help put, put --help", "help log show, log show --help", "-o json help, --help"})
    void helpIsAVerbToo(String asWord, String asOption) {
        Result help = clientProcess.run(asWord.split(" "));

        assertThat(help.code()).isZero();
        assertThat(help.text())
                .startsWith("Usage: client.sh ")
                .isEqualTo(clientProcess.run(asOption.split(" ")).text());
    }

    @ParameterizedTest
    @ValueSource(strings = {"help nonsense", "help log nonsense", "nonsense", "log nonsense"})
    void anUnknownVerbIsNamed(String line) {
        Result result = clientProcess.run(line.split(" "));

        assertThat(result.code()).isEqualTo(2);
        assertThat(result.err())
                .startsWith("error: there is no verb ")
                .containsPattern("nonsense\nhint: .*client\\.sh.* --help");
    }

    @Test
    void onlyASimilarVerbIsSuggested() {
        assertThat(clientProcess.run("putt", "k", "v").err()).contains("hint: did you mean put? ");
        assertThat(clientProcess.run("log", "shwo").err()).contains("hint: did you mean show? ");
        assertThat(clientProcess.run("nonsense").err())
                .contains("hint: try put, get, del, ")
                .doesNotContain("did you mean");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--version", "-V", "version"})
    void versionIsAVerbToo(String line) {
        Result version = clientProcess.run(line);

        assertThat(version.code()).isZero();
        assertThat(version.text().strip()).isEqualTo("balsa " + ProgramInfo.version());
    }

    @ParameterizedTest
    @CsvSource({
        "log, log append, log show",
        "member, member list, member add",
        "leader, leader show, leader transfer",
        "session, session open, session list",
        "snapshot, snapshot trigger, snapshot list",
        "backup, backup save, backup inspect"
    })
    void aGroupOfVerbsAloneListsItsVerbs(String word, String first, String second) {
        Result alone = clientProcess.run(word);

        assertThat(alone.code()).isEqualTo(2);
        assertThat(alone.err()).contains("error: " + word + " alone is not a verb\nhint: try " + first + ", " + second);
    }

    @Test
    void verbsOfOtherStoresWork() {
        assertThat(clientProcess.run("set", "greeting", "hello").text()).isEqualTo("OK  index 2\n");
        assertThat(clientProcess.run("-o", "text", "ls", "gre").text()).contains("greeting");
        assertThat(clientProcess.run("-o", "text", "keys").text()).contains("greeting");
        assertThat(clientProcess.run("delete", "greeting").code()).isZero();
        assertThat(clientProcess.run("rm", "greeting").err()).contains("there is no such key");
    }

    @Test
    void aPatternThatFindsNothingIsExplained() {
        clientProcess.run("set", "greeting", "hello");

        assertThat(clientProcess.run("keys", "gre*").err()).contains("leave out the *");
        assertThat(clientProcess.run("keys", "gre").err()).isEmpty();
    }

    @Test
    void subscribesToTheKeysThatBeginWithAWord() {
        clientProcess.run("set", "greeting", "hello");
        clientProcess.run("set", "other", "x");
        clientProcess.run("incr", "greetings");
        clientProcess.run("log", "append", "greeting in a text");
        clientProcess.run("txn", "--put", "other=y", "--delete", "greeting");

        assertThat(clientProcess
                        .run("-o", "text", "subscribe", "greet", "--from", "1")
                        .text())
                .contains("put greeting hello", "incr greetings 1", "txn --put other=y --delete greeting\n")
                .doesNotContain("put other x", "in a text");
        assertThat(clientProcess.run("-o", "text", "subscribe", "--from", "1").text())
                .contains("other", "in a text");
    }

    @Test
    void aMissingParameterIsShownInTheUsage() {
        assertThat(clientProcess.run("put").err())
                .startsWith("error: Missing required parameter: 'KEY'\nhint: client.sh put KEY [VALUE]; ");
        assertThat(clientProcess.run("log", "verify").err())
                .startsWith("error: Missing required option: '--data=DIR'\nhint: client.sh log verify --data DIR; ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    put k two words         | 'words' is one word too many            | put quotation marks around
                    member list n1          | 'n1' is one word too many               | leave it out; client.sh member
                    backup inspect a b      | 'b' is one word too many                | client.sh backup inspect FILE;
                    nodes n1                | 'n1' is one word too many               | client.sh nodes --help
                    session close it        | SESSION: 'it' is not a whole number     | session close SESSION [MORE];
                    log show --last=1e3     | '--last': '1e3' is not a whole number   | client.sh log show --help
                    -o xml status           | 'xml' is not one of table, json, text      | client.sh --help
                    diagnose --except x     | 'x' is not one of other-history, empty-folder, | client.sh diagnose --help
                    backup save --dta d f   | there is no option --dta                | did you mean --data? client.sh
                    put --sesion 5          | there is no option --sesion             | did you mean --session?
                    put k -v                | there is no option -v                   | put -- before a value
                    lock a df -h            | -h is among the words of the program     | client.sh lock --help
                    elect a job --ttl 9s    | --ttl is among the words                | client.sh elect --help
                    """)
    void aMistakeIsExplainedWithAHint(String line, String error, String hint) {
        Result result = clientProcess.run(line.split(" +"));

        assertThat(result.code()).isEqualTo(2);
        assertThat(result.err().lines()).hasSize(2).first().asString().contains(error);
        assertThat(result.err().lines()).last().asString().contains(hint);
    }

    @Test
    void helpBeforeAVerbListsAllVerbs() {
        assertThat(clientProcess.run("--help", "put").text())
                .isEqualTo(clientProcess.run("--help").text());
    }
}
