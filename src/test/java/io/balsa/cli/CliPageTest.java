package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.show.Output;
import io.balsa.site.ApiList;
import io.balsa.site.SitePages;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The page about the command line is the help of all verbs. */
final class CliPageTest {
    private static final String HEAD = """
            # Command line

            *This page is generated from the help of the verbs. The build fails when it is out of date.*

            `bin/client.sh` sends requests to a cluster and finds the leader by itself.

            - **With a verb** it runs the verb and exits with an [exit code](exit-codes.md#client).
            - **Without a verb, at a terminal,** it opens a prompt. Tab completes verbs, options and members, and
              `help VERB` shows how to use a verb. Ctrl-C drops a line or ends the verb that runs, Ctrl-D or `exit`
              leaves the prompt. `~/.balsa_history` keeps the history.
            - **Without a verb, with other input,** it runs a script: one verb on each line, until one fails. It skips
              empty lines and those that begin with `#`.

            `source <(bin/client.sh completion bash)` lets a shell complete verbs and options, too.

            **Every verb takes the options of `client.sh` below**, such as `--endpoints` and `--timeout`, before or
            after its own name. They are listed only there.

            See also `bin/node.sh --help`, [operations](operations.md) for tasks, and
            [troubleshooting](troubleshooting.md) for messages.

            ## Programs under lock and elect

            **No process of the program outlives the lock.** When the program ends, or the client gets SIGTERM, SIGINT
            or SIGHUP, the client sends SIGTERM to all its processes, and SIGKILL after 5 s. Then it releases the
            lock. When the lock is lost, SIGKILL comes after about a tenth of `--ttl`, and 5 s at most, so before
            another client gets the lock. When the client is killed or crashes, a small process beside it ends the
            program in the same way, and the lock is free after `--ttl`.

            The program has its caller's variables, arguments and descriptors, and two more variables: `BALSA_FENCE`,
            and `BALSA_RUN`, by which the client finds processes whose parent has ended. A service that is meant to stay
            is started with `env -u BALSA_RUN sh -c 'service &'`.

            The client is a JVM behind a shell script, which has these limits:

            - It misses a process whose parent has ended, if that process has cleared or overwritten its environment
              or belongs to another user. On other systems than Linux it misses every process whose parent has ended.
            - It cannot end a process of another user. It waits 2 s after SIGKILL, prints a warning, and continues.
            - While the client is paused, its program keeps running. Only the fence protects against that.
            - It passes no signal on. SIGUSR1 kills the client, and so ends the program. Signal the program itself.
            - Descriptors above 2, and arguments that are not text in the locale, need Linux and bash. Without them
              the descriptors are closed and such bytes are replaced.
            - Descriptors above 2 are opened again, so a file shares neither position nor `flock` with the caller. One
              that is open only for writing, or for appending, can only be appended to. A socket is closed.
            - The shells set their own variables, such as `PWD` and `SHLVL`. The JVM raises the soft limit of open
              files, and some JDKs start the program with SIGQUIT blocked.

            ## Time limits

            `--timeout` limits each request. These limits are fixed:

            | what | limit |
            | --- | --- |
            | a verb that asks all members waits after the first answer | 1 s; 3 s more for one that another hears |
            | `diagnose` waits for each further answer | 2 s |
            | after "unavailable", the client looks for the reason | 1 s for each step; none begins after 4 s |
            | without a named cluster, the client looks for a local node | 0.2 s to connect, 2 s for the answer |
            | Tab asks for the members | 0.7 s |
            | `lock` and `elect` end their program and release the lock after a signal | 15 s |
            | `backup save` ends its download after a signal | 15 s |
            | a node stops: hands over its leadership, writes the rest of its log, ends | 3 s, 4 s, and 9 s in all |
            | the health check of the container image connects, and reads | 8 s each |
            | `bin/demo.sh` waits for each step, and for a node to stop | 60 s, 15 s |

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
    void thePageIsTheHelpOfAllVerbs() throws IOException {
        StringBuilder page = new StringBuilder(HEAD);
        describe(page, verbs);
        String text = page.toString().stripTrailing() + "\n";

        assertThat(SitePages.read("cli.md"))
                .as(SitePages.writeExpected("cli.md", text))
                .isEqualTo(text);
    }

    private static void describe(StringBuilder page, CommandLine verb) {
        removeSharedOptions(verb.getCommandSpec());
        String help = verb.getUsageMessage(CommandLine.Help.Ansi.OFF)
                .lines()
                .map(String::stripTrailing)
                .reduce("", (above, line) -> above + line + "\n");
        page.append("## ").append(verb.getCommandSpec().qualifiedName()).append("\n\n```text\n");
        page.append(help).append("```\n\n");
        new TreeMap<>(verb.getSubcommands()).forEach((name, below) -> {
            if (UsageErrors.isShown(name, below.getCommandSpec())) {
                describe(page, below);
            }
        });
    }

    /** The page lists the options that every verb inherits only once, under {@code client.sh}. */
    private static void removeSharedOptions(CommandLine.Model.CommandSpec verb) {
        List.copyOf(verb.options()).stream()
                .filter(CommandLine.Model.OptionSpec::inherited)
                .forEach(verb::remove);
    }
}
