package io.balsa.cli;

import io.balsa.measure.ProgramInfo;
import io.balsa.model.Scope;
import io.balsa.show.Answer;
import io.balsa.show.Covers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Parameters;

/** The verb {@code help}, which prints the same as {@code --help}. */
@Command(name = "help", description = "Lists the verbs, or shows the usage of one, as in: help log show.")
@Covers(Scope.NODE)
final class Help extends Verb {
    @Parameters(paramLabel = "VERB", arity = "0..*", description = "The verb to explain; default: lists all.")
    private List<String> words = List.of();

    @Override
    void run(ClientMain client) {
        CommandLine verb = Verbs.of(client);
        for (String word : words) {
            CommandLine below = verb.getSubcommands().get(word);
            if (below == null) {
                throw UsageErrors.unknown(verb, word);
            }
            verb = below;
        }
        client.output().print(verb.getUsageMessage(Ansi.OFF).getBytes(StandardCharsets.UTF_8));
    }

    /** The verb {@code version}, which prints the same as {@code --version}. */
    @Command(name = "version", description = "Shows the version.", hidden = true)
    @Covers(Scope.NODE)
    static final class Version extends Verb {
        @Override
        void run(ClientMain client) {
            String version = ProgramInfo.version();
            client.print(Answer.of(Map.of("version", version), version, "balsa " + version));
        }
    }
}
