package io.balsa.cli;

import io.balsa.cli.cluster.ClientLog;
import io.balsa.cli.failure.Blocking.Interrupted;
import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.cli.offline.BackupTools;
import io.balsa.cli.offline.Recover;
import io.balsa.measure.ProgramInfo;
import io.balsa.model.Scope;
import io.balsa.show.Covers;
import io.balsa.show.Output;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** All verbs, and the way from a command line to an exit code: parse the line, run the verb, report a failure. */
final class Verbs {
    /** All verbs, in the order of the help. */
    private static final List<Class<?>> VERBS = Stream.<List<Class<?>>>of(
                    KeyValueVerbs.ALL,
                    List.of(
                            TransactionVerb.class,
                            WatchVerb.class,
                            BulkVerbs.ExportVerb.class,
                            BulkVerbs.ImportVerb.class),
                    List.of(MachineVerbs.Send.class, MachineVerbs.Query.class, ReaderVerbs.class),
                    List.of(LockVerbs.Lock.class, LockVerbs.Locks.class, LockVerbs.Break.class, ElectVerb.class),
                    List.of(LogVerbs.class, LogVerbs.Subscribe.class, SnapshotVerbs.class),
                    ClusterVerbs.ALL,
                    List.of(SessionVerbs.class, Bench.class, Completion.class, BackupTools.class, Recover.class),
                    List.of(Help.class, Help.Version.class))
            .flatMap(List::stream)
            .toList();

    /** Other names of verbs. The help has them in its footer, not among the verbs. */
    private static final Map<String, Class<? extends Verb>> ALIASES = Map.of(
            "currentLeader", ClusterVerbs.LeaderShow.class,
            "goLeader", AliasVerbs.GoLeader.class,
            "addLog", AliasVerbs.AddLog.class,
            "commit", AliasVerbs.AddLog.class,
            "showLog", LogVerbs.Show.class,
            "logs", AliasVerbs.Logs.class,
            "showPrevLogIndex", ClusterVerbs.Replication.class,
            "nodes", MemberVerbs.ShowList.class,
            "info", ClusterVerbs.ShowStatus.class);

    private static final OptionSpec HELP = OptionSpec.builder("-h", "--help")
            .usageHelp(true)
            .scopeType(CommandLine.ScopeType.INHERIT)
            .description("Shows this help.")
            .build();

    private static final OptionSpec VERSION = OptionSpec.builder("-V", "--version")
            .versionHelp(true)
            .description("Shows the version.")
            .build();

    private static final int HELP_WIDTH = 100;

    /** The exit code of a program that SIGINT has ended, as shells report it. */
    private static final int INTERRUPTED = 130;

    private static final String SPELLING_HINT =
            "a node answers only under the host that raft.peers gives it: localhost is not 127.0.0.1";

    private Verbs() {}

    /** A parser for one line, which runs the line without parsing it again after it has been tried. */
    private static final class ParsedOnce extends CommandLine {
        private ParseResult parsed;

        ParsedOnce(ClientMain client) {
            super(client);
        }

        @Override
        public ParseResult parseArgs(String... args) {
            if (parsed == null) {
                parsed = super.parseArgs(args);
            }
            return parsed;
        }
    }

    /** The verb {@code completion}: prints a script with which a shell completes verbs and options. */
    @Command(
            name = "completion",
            description = "Prints a script that makes a shell complete verbs and options with Tab.",
            footer = {"", "In bash: source <(bin/client.sh completion bash); in zsh: the same with zsh."})
    @Covers(Scope.NODE)
    static final class Completion extends Verb {
        @Parameters(paramLabel = "SHELL", description = "One of: ${COMPLETION-CANDIDATES}.")
        private Shell shell;

        /** The shells that there is a script for. */
        enum Shell {
            BASH,
            ZSH;

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }

        @Override
        void run(ClientMain client) {
            CommandLine verbs = of(client);
            String script = AutoComplete.bash(verbs.getCommandName(), verbs);
            client.output()
                    .print((shell == Shell.ZSH ? "#compdef " + verbs.getCommandName() + "\n" + script : script)
                            .getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Runs one command line and returns its exit code. */
    static int execute(ClientMain client, String... args) {
        StringWriter help = new StringWriter();
        int code = parser(client, args).setOut(new PrintWriter(help)).execute(args);
        try {
            client.output().print(help.toString().getBytes(StandardCharsets.UTF_8));
        } catch (Output.ReaderGone gone) {
            return ClientExitCode.OK.code();
        } catch (Output.NotWritten full) {
            return report(client, Failure.of(full));
        }
        return code;
    }

    /**
     * Returns the parser for this line. It contains only the verb that the line names, if that is enough to understand
     * the line: to create the models of all verbs takes a noticeable part of the client's start.
     */
    private static CommandLine parser(ClientMain client, String... args) {
        CommandLine one = bare(new ParsedOnce(client));
        boolean isNamed = Stream.of(args).anyMatch(word -> add(one, word));
        return isNamed && understands(configured(one, client), args) ? one : of(client);
    }

    private static boolean understands(CommandLine line, String... args) {
        try {
            return !line.parseArgs(args).isUsageHelpRequested();
        } catch (ParameterException notAll) {
            return false;
        }
    }

    /** Adds the verb of this name to the parser. Returns false if there is none. */
    private static boolean add(CommandLine line, String name) {
        if (ALIASES.containsKey(name)) {
            hide(line, name, ALIASES.get(name));
            return true;
        }
        Optional<Class<?>> verb =
                VERBS.stream().filter(one -> isCalled(one, name)).findFirst();
        verb.ifPresent(line::addSubcommand);
        return verb.isPresent();
    }

    private static boolean isCalled(Class<?> verb, String name) {
        Command command = verb.getAnnotation(Command.class);
        return command.name().equals(name) || List.of(command.aliases()).contains(name);
    }

    /** Returns a parser that contains all verbs. */
    static CommandLine of(ClientMain client) {
        CommandLine line = bare(new CommandLine(client));
        VERBS.forEach(line::addSubcommand);
        ALIASES.forEach((name, verb) -> hide(line, name, verb));
        return configured(line, client);
    }

    private static CommandLine bare(CommandLine line) {
        line.getCommandSpec().addOption(HELP).addOption(VERSION).version("balsa " + ProgramInfo.version());
        return line;
    }

    /**
     * Sets what applies to all verbs. Must be called after the verbs were added, because picocli passes it on to them.
     */
    private static CommandLine configured(CommandLine line, ClientMain client) {
        line.setUsageHelpWidth(HELP_WIDTH);
        line.setExpandAtFiles(false);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setParameterExceptionHandler(
                (wrong, args) -> report(client, UsageErrors.of(UnknownOption.orElse(wrong, args))));
        line.setExecutionStrategy(parsed -> {
            UsageErrors.refuseOptionsInCommand(parsed);
            UsageErrors.refuseValueThatAsksForHelp(parsed, !client.hasOwnInput());
            IgnoredOptions.refuse(parsed);
            if (parsed.asCommandLineList().stream().anyMatch(Verbs::worksOnFiles)) {
                ClientLog.start();
            }
            return new CommandLine.RunLast().execute(parsed);
        });
        line.setExecutionExceptionHandler((thrown, at, parsed) -> failed(client, thrown));
        return line;
    }

    private static boolean worksOnFiles(CommandLine verb) {
        return verb.getCommand().getClass().getPackageName().equals(Recover.class.getPackageName());
    }

    /** Prints why a verb failed and what to try next, in exactly two lines. Returns the exit code. */
    static int report(ClientMain client, Failure failure) {
        client.output().remark("error: " + oneLine(failure.getMessage()));
        client.output().remark("hint: " + oneLine(client.advice(failure.hint())));
        return failure.exitCode().code();
    }

    private static void hide(CommandLine above, String name, Class<? extends Verb> verb) {
        CommandLine hidden = new CommandLine(verb);
        hidden.getCommandSpec().name(name).usageMessage().hidden(true);
        above.addSubcommand(name, hidden);
    }

    private static int failed(ClientMain client, Exception thrown) {
        if (thrown instanceof Output.ReaderGone) {
            return ClientExitCode.OK.code();
        }
        // A thread that waits for a file or a lock fails with another exception when it is interrupted.
        if (thrown instanceof Interrupted || Thread.interrupted()) {
            client.output().remark("interrupted; what was sent may still be carried out");
            return INTERRUPTED;
        }
        Failure failure = Failure.of(thrown);
        return report(
                client,
                failure.exitCode() == ClientExitCode.UNAVAILABLE ? withUnreachableReason(client, failure) : failure);
    }

    private static Failure withUnreachableReason(ClientMain client, Failure failure) {
        if (client.addresses().areHttp()) {
            return failure; // its message has the reason for each address
        }
        return client.cluster()
                .unreachableReason()
                .map(failure::withHint)
                .orElseGet(() -> client.addresses().areEndpoints() ? failure.alsoHinting(SPELLING_HINT) : failure);
    }

    private static String oneLine(String text) {
        return text.strip().replaceAll("\\s*\\R\\s*", " ");
    }
}
