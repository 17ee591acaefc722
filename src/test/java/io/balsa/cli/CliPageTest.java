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
            [exit code](troubleshooting.md#client). This page explains each verb (subcommand) of this CLI, as
            `bin/client.sh help VERB` does, and then [the other programs](#other-programs) in `bin/`.

            If you name no cluster, the client contacts the example cluster or a development node on this host. It
            uses their HTTP ports when it can, because that starts much faster. With `--config`, and for `bench`, it
            is the actor client unless you name HTTP endpoints.

            Without a verb, the client opens a prompt with history and completion. If its input is not a terminal, it
            runs one verb per line until one fails, all in one JVM. `source <(bin/client.sh completion bash)` enables
            completion in your shell.

            ## Options of every verb

            Write an option as `--timeout 5s` or `--timeout=5s`. A `TIME` is a number with `ms`, `s`, `m`, `h` or `d`;
            without a unit it is in seconds. An option without a value is off unless you give it.

            """;

    private static final String TAIL = """

            ## Scripts

            A script quotes its words as a shell does, so `jq @sh`, Python's `shlex.quote` and `printf %q` can
            write them. Quotes may span lines, and `$'…'` has escapes. Variables are not expanded, and `#` begins a
            comment only at the start of a line. A word that no such tool would write is taken literally:
            `{"a":1}`, `name="x"`, `f('a')`, `C:\\data`. Quotes after a `/`, or after the `=` of an option, are
            removed as in a shell: `/srv/"my files"` is one word without quotes.
            An ambiguous word, such as `name='x'` or `C:\\my\\ files`, stops the script with an error that gives its
            line and column; put it in single quotes. Write `put -- KEY VALUE` if the key or value may begin with a `-`.

            `-o text` prints a single value byte for byte. Lists separate their cells with tabs, and use the
            escapes `\\\\`, `\\t`, `\\n`, `\\r` and `\\xHH`, which bash's `printf %b` reverses. The words of a
            command in the log are quoted; if they need quotes, the JSON output has that form in the field `quoted`.

            ## Programs under lock and elect

            **No process of the program outlives the lock.** When the program exits, or the client receives SIGTERM,
            SIGINT or SIGHUP, all processes of the program get SIGTERM. The client keeps the lock until they exit.

            | why the program stops | when it gets SIGKILL | exit code after SIGKILL |
            | --- | --- | --- |
            | a signal to the client | at a second signal, or after `--stop-timeout`, by default 1 min | 137 |
            | it has exited and left processes behind | after `--stop-timeout`, by default 5 s | its own |
            | the lock is lost, even during a stop | after about a tenth of `--ttl`, 5 s at most | 10 |
            | the client is killed | as when the lock is lost, from a small watchdog process | |

            The program is therefore gone before another client gets the lock. Each SIGKILL is reported as a warning.

            The program inherits the caller's environment, arguments and file descriptors, and gets the fence in
            `BALSA_FENCE`. The client identifies the program's processes by the variable `BALSA_RUN`. To start a service
            that should outlive the program, use `env -u BALSA_RUN sh -c 'service &'`.

            - While the client is paused, its program keeps running. Only the fence protects against that.
            - The client cannot stop another user's process. It misses a process whose parent has exited, if that
              process has cleared its environment or the system is not Linux.
            - The client does not forward signals. Send them to the program directly.
            - File descriptors above 2 need Linux and bash. They are reopened, so they share neither position nor
              `flock` with the caller, and sockets are closed.

            ## Time limits

            `--timeout` limits each request. It also limits the wait for a leader before a backup, a membership change,
            or a transfer to a named member. These limits are fixed:

            | what | limit |
            | --- | --- |
            | a verb that asks all members waits after the first answer | 1 s; 3 s more for a member known to be up |
            | `diagnose` waits for each further answer | 2 s |
            | after "unavailable", the client looks for the reason | 1 s for each step; none begins after 4 s |
            | `lock`, `elect` and `backup save` clean up after a signal | 15 s, plus the time to stop a program |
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
                + usageOf("bin/cds.sh")
                + usageOf("bin/backup.sh");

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
