package io.balsa.cli;

import io.balsa.InternalApi;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Reports a misspelt option first. Picocli would report a missing parameter, which often is what the option was to
 * give.
 */
@InternalApi
public final class UnknownOption {
    private UnknownOption() {}

    /** Returns the error about an unknown option if the line has one, otherwise the error that picocli raised. */
    public static ParameterException orElse(ParameterException first, String... line) {
        if (!(first instanceof MissingParameterException)) {
            return first;
        }
        CommandLine at = first.getCommandLine();
        at.getCommandSpec().parser().collectErrors(true);
        at.getCommandSpec().root().commandLine().parseArgs(line);
        return at.getParseResult().errors().stream()
                .filter(UnmatchedArgumentException.class::isInstance)
                .map(UnmatchedArgumentException.class::cast)
                .filter(UnmatchedArgumentException::isUnknownOption)
                .findFirst()
                .map(ParameterException.class::cast)
                .orElse(first);
    }
}
