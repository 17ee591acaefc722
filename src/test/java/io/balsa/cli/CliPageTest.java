package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.local.Demo;
import io.balsa.show.Output;
import io.balsa.site.ApiList;
import io.balsa.site.PlainText;
import io.balsa.site.SitePages;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The page about the command line explains every verb and shipped script, with all its options. */
final class CliPageTest {
    private static final String HEAD = """
            # Command line

            *This page is generated from the help of the verbs. The build fails when it is out of date.*

            `bin/client.sh VERB` finds the leader, sends the request, and exits with an
            [exit code](exit-codes.md#client). This page explains each verb (subcommand) of this CLI, as
            `bin/client.sh help VERB` does, and then [the other programs](#other-programs) in `bin/`.

            Without a verb it opens a prompt, with history and completion. If its input is no terminal, it runs one verb
            from each line until one fails, all in one JVM. `source <(bin/client.sh completion bash)` lets a shell
            complete verbs too.

            ## Options of every verb

            Write an option as `--timeout 5s` or `--timeout=5s`. A `TIME` is a number with `ms`, `s`, `m`, `h` or `d`;
            without a unit it is in seconds. An option without a value is off unless you give it.

            """;

    private static final String TAIL = """

            ## Scripts

            A script quotes its words as a shell does, so `jq @sh`, Python's `shlex.quote` and `printf %q` can
            write them. Quotes may span lines, and `$'…'` has escapes. No variable is replaced, and `#` begins a
            comment only at the start of a line. A word that no such tool writes stays as typed: `{"a":1}`,
            `name="x"`, `f('a')`, `C:\\data`. Quotes after a `/`, or after the `=` of an option, are removed
            as in a shell: `/srv/"my files"` is one word without quotes.
            A word that may be either, such as `name='x'` or `C:\\my\\ files`, ends the script with its line and
            column; put it in single quotes. Write `put -- KEY VALUE` if either may begin with a `-`.

            `-o text` prints a single value byte for byte. Lists have tabs between their cells, and the escapes
            `\\\\`, `\\t`, `\\n`, `\\r` and `\\xHH`, which bash's `printf %b` reverses. The words of a command in the
            log are quoted; JSON has them in `quoted` if they need quotes.

            ## Programs under lock and elect

            **No process of the program outlives the lock.** When the program ends, or the client gets SIGTERM, SIGINT
            or SIGHUP, all its processes get SIGTERM. The client keeps the lock until they have ended.

            | why the program stops | when it gets SIGKILL | exit code after SIGKILL |
            | --- | --- | --- |
            | a signal to the client | at a second signal, or after `--stop-timeout`, by default 1 min | 137 |
            | it has ended, and left processes | after `--stop-timeout`, by default 5 s | its own |
            | the lock is lost, even during a stop | after about a tenth of `--ttl`, 5 s at most | 10 |
            | the client is killed | as after a loss, from a small process beside the client | |

            So the program is gone before another client gets the lock. A warning reports each SIGKILL.

            The program has its caller's variables, arguments and descriptors, and the fence in `BALSA_FENCE`. The
            client finds its processes by the variable `BALSA_RUN`. So start a service that is meant to stay with
            `env -u BALSA_RUN sh -c 'service &'`.

            - While the client is paused, its program keeps running. Only the fence protects against that.
            - The client cannot end a process of another user. It misses one whose parent has ended, if that process has
              cleared its environment or the system is not Linux.
            - It passes no signal on. Signal the program itself.
            - Descriptors above 2 need Linux and bash. They are opened again, so they share neither position nor `flock`
              with the caller, and sockets are closed.

            ## Time limits

            `--timeout` limits each request. It also limits the wait for a leader before a backup, a change of members,
            or a transfer to a named member. These limits are fixed:

            | what | limit |
            | --- | --- |
            | a verb that asks all members waits after the first answer | 1 s; 3 s more for a member known to be up |
            | `diagnose` waits for each further answer | 2 s |
            | after "unavailable", the client looks for the reason | 1 s for each step; none begins after 4 s |
            | `lock`, `elect` and `backup save` clean up after a signal | 15 s, besides the stop of a program |
            """;

    private final CommandLine verbs = Verbs.of(ClientMain.of(new TerminalContext(
            new Output(new ByteArrayOutputStream(), new PrintStream(new ByteArrayOutputStream()), Output.Target.FILE),
            Optional.empty(),
            false,
            Map.of(),
            Optional.empty(),
            clusterAddresses -> new InMemoryCluster())));

    @Test
    void optionsAndVerbsOfScriptsAreKept() throws IOException {
        ApiList.compare("client.txt", CommandLineWords.of(verbs));
    }

    @Test
    void thePageIsTheHelpOfAllVerbs() throws Exception {
        String text = HEAD
                + HelpSections.arguments(verbs.getCommandSpec())
                + "\n## Verbs\n"
                + HelpSections.verbsOf(verbs)
                + aliases()
                + TAIL
                + "\n## Other programs\n\nOn Windows, `bin\\node.cmd` and `bin\\client.cmd` take the same arguments.\n"
                + HelpSections.program(Class.forName("io.balsa.launcher.NodeCommand"))
                + HelpSections.program(Demo.class)
                + usageOf("bin/certs.sh")
                + usageOf("bin/cds.sh");

        if (!SitePages.read("cli.md").equals(text)) {
            SitePages.replace("cli.md", text, "The help has changed.");
        }
    }

    private String aliases() {
        String footer = String.join(" ", verbs.getCommandSpec().usageMessage().footer());
        String aliases =
                footer.substring(footer.indexOf("Aliases:") + "Aliases:".length(), footer.indexOf("Exit codes"));
        return "\n### Aliases\n\nThese names work too: " + PlainText.toMarkdown(aliases) + "\n";
    }

    /** Returns the first comment of a shell script, and the text that it prints for {@code --help}. */
    private static String usageOf(String script) throws IOException {
        Matcher parts =
                Pattern.compile("(?s)\n# (.*?)\n.*?<<'END'\n(.*?\n)END\n").matcher(Files.readString(Path.of(script)));
        assertThat(parts.find()).as(script + " has a usage").isTrue();
        return "\n### `%s`\n\n%s\n\n```text\n%s```\n"
                .formatted(script, PlainText.toMarkdown(parts.group(1)), parts.group(2));
    }
}
