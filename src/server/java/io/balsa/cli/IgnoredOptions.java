package io.balsa.cli;

import io.balsa.cli.offline.BackupTools;
import io.balsa.cli.offline.LogTools;
import io.balsa.cli.offline.Recover;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Refuses the options that a verb inherits and does not use, so that no operator relies on one. */
final class IgnoredOptions {
    private static final List<String> OF_A_CLUSTER =
            List.of("--endpoints", "--config", "--secret-file", "--cluster", "--group", "--timeout");

    /** The verbs that read only files. */
    private static final List<Class<?>> OFFLINE = List.of(
            LogTools.Dump.class,
            LogTools.Verify.class,
            LogTools.Repair.class,
            BackupTools.Inspect.class,
            BackupTools.Restore.class,
            Recover.class);

    private IgnoredOptions() {}

    static void refuse(ParseResult parsed) {
        firstIn(parsed).ifPresent(why -> {
            throw new ParameterException(UsageErrors.last(parsed).commandSpec().commandLine(), why + "; leave it out");
        });
    }

    private static Optional<String> firstIn(ParseResult parsed) {
        ParseResult verb = UsageErrors.last(parsed);
        Object object = verb.commandSpec().userObject();
        if (object instanceof ElectVerb && verb.matchedPositionals().size() == 1 && verb.hasMatchedOption("--ttl")) {
            return Optional.of("--ttl has no effect: without a program, elect only shows the leader");
        }
        boolean isOffline = OFFLINE.stream().anyMatch(type -> type.isInstance(object))
                || (object instanceof BackupTools.Save && verb.hasMatchedOption("--data"));
        boolean readsConfig = object instanceof BackupTools.Restore || object instanceof Recover;
        boolean checksGroup = !(object instanceof BackupTools.Inspect || object instanceof BackupTools.Restore);
        return OF_A_CLUSTER.stream()
                .filter(option -> isOffline && has(parsed, option))
                .filter(option -> !(readsConfig && option.equals("--config")))
                .filter(option -> !(checksGroup && option.equals("--group")))
                .map(option -> option + " has no effect: this verb reads files, and asks no cluster")
                .findFirst();
    }

    private static boolean has(ParseResult parsed, String option) {
        return parsed.hasMatchedOption(option) || (parsed.hasSubcommand() && has(parsed.subcommand(), option));
    }
}
