package io.balsa.cli;

import io.balsa.cli.failure.Failure;
import io.balsa.config.Spelling;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Turns an error of the command line parser into a message and a hint with the right usage. */
final class UsageErrors {
    /** Picocli's message for a word that is no constant of an enum. */
    private static final Pattern CHOICE =
            Pattern.compile("expected one of \\[(.*)] \\(case-insensitive\\) but was ('.*')");

    private UsageErrors() {}

    /** Returns the failure for a line that the parser rejected. */
    static Failure of(ParameterException wrong) {
        CommandLine at = wrong.getCommandLine();
        if (wrong instanceof UnmatchedArgumentException unmatched) {
            String word = unmatched.getUnmatched().get(0);
            return unmatched.isUnknownOption() || isVerb(at) ? unmatched(unmatched) : unknown(at, word);
        }
        if (!isVerb(at) && wrong.getClass() == ParameterException.class && at.getParent() != null) {
            return Failure.usage(name(at) + " alone is not a verb", verbsBelow(at) + help(at));
        }
        return Failure.usage(plain(wrong.getMessage()), (isVerb(at) ? synopsis(at) : "") + help(at));
    }

    /**
     * Refuses an option of the client among the words of a program, as in {@code lock a df -h}.
     *
     * @throws ParameterException when there is one, because the user may have meant it for the program
     */
    static void refuseOptionsInCommand(ParseResult parsed) {
        ParseResult verb = parsed.hasSubcommand() ? parsed.subcommand() : parsed;
        boolean runsProgram = verb.commandSpec().userObject() instanceof LockVerbs.Lock
                || verb.commandSpec().userObject() instanceof ElectVerb;
        Optional<ArgSpec> option = verb.matchedArgs().stream()
                .dropWhile(word -> !(runsProgram && word.paramLabel().equals("COMMAND")))
                .filter(ArgSpec::isOption)
                .findFirst();
        if (option.isPresent()) {
            throw new ParameterException(
                    verb.commandSpec().commandLine(),
                    ((OptionSpec) option.get()).shortestName()
                            + " is among the words of the program; put the client's options first, then --");
        }
    }

    /**
     * Refuses a value that was read as {@code -h}, as in {@code put k -hello}. The verb would print its help, store
     * nothing, and exit with 0.
     *
     * @param inScript whether the line is one of a script, in which even {@code put k -h} is no question
     * @throws ParameterException when there is such a value
     */
    static void refuseValueThatAsksForHelp(ParseResult parsed, boolean inScript) {
        ParseResult verb = last(parsed);
        Optional<String> word = parsed.originalArgs().stream()
                .filter(typed -> typed.startsWith("-h") || typed.equals("--help"))
                .findFirst();
        boolean isValue = word.filter(typed -> !typed.matches("-h|--?help")).isPresent()
                || (inScript && !verb.matchedPositionals().isEmpty());
        if (verb.isUsageHelpRequested() && isValue) {
            throw new ParameterException(
                    verb.commandSpec().commandLine(),
                    word.orElse("-h") + " is read as the option -h; put -- before a value that begins with a dash");
        }
    }

    /** Returns the part of a line that belongs to its verb. */
    static ParseResult last(ParseResult parsed) {
        return parsed.hasSubcommand() ? last(parsed.subcommand()) : parsed;
    }

    /** Returns picocli's message without its technical terms. */
    private static String plain(String message) {
        String text = message.replaceFirst("^Error: ", "")
                .replaceFirst("for positional parameter at index \\S+ \\((.*?)\\)", "for $1")
                .replaceFirst(" is not an? (int|long)$", " is not a whole number, or too large");
        Matcher choice = CHOICE.matcher(text);
        return choice.find() ? choice.replaceFirst(choice.group(2) + " is not one of " + words(choice.group(1))) : text;
    }

    /** Returns the names of enum constants as the command line accepts them. */
    private static String words(String constants) {
        return Stream.of(constants.split(", "))
                .map(name -> name.toLowerCase(Locale.ROOT).replace('_', '-'))
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /** Returns the failure for an unknown verb. */
    static Failure unknown(CommandLine at, String word) {
        String next = Spelling.closest(word, at.getSubcommands().keySet())
                .map(near -> "did you mean " + near + "? ")
                .orElseGet(() -> verbsBelow(at));
        String verb = at.getParent() == null ? word : name(at) + " " + word;
        return Failure.usage("there is no verb " + verb, next + help(at));
    }

    private static Failure unmatched(UnmatchedArgumentException wrong) {
        CommandLine at = wrong.getCommandLine();
        String word = wrong.getUnmatched().get(0);
        String usage = (isVerb(at) ? synopsis(at) : "") + help(at);
        if (!wrong.isUnknownOption()) {
            boolean takesNone = at.getCommandSpec().positionalParameters().isEmpty();
            String advice = takesNone ? "leave it out; " : "put quotation marks around a value with spaces; ";
            return Failure.usage("'" + word + "' is one word too many", advice + usage);
        }
        String option = word.replaceFirst("=.*", "");
        String advice = Optional.of(option)
                .filter(name -> name.startsWith("--"))
                .flatMap(name ->
                        Spelling.closest(name, at.getCommandSpec().optionsMap().keySet()))
                .map(near -> "did you mean " + near + "? ")
                .orElse("put -- before a value that begins with a dash; ");
        return Failure.usage("there is no option " + option, advice + usage);
    }

    /** Returns true for a verb, false for a group of verbs such as {@code log}. */
    private static boolean isVerb(CommandLine at) {
        return at.getSubcommands().isEmpty();
    }

    private static String verbsBelow(CommandLine at) {
        return at.getSubcommands().entrySet().stream()
                .filter(below -> isShown(below.getKey(), below.getValue().getCommandSpec()))
                .map(below -> at.getParent() == null ? below.getKey() : name(at) + " " + below.getKey())
                .collect(Collectors.joining(", ", "try ", "; "));
    }

    /** Returns true unless the verb is hidden or this name is an alias. */
    static boolean isShown(String name, CommandSpec verb) {
        return name.equals(verb.name()) && !verb.usageMessage().hidden();
    }

    /** Returns the usage as in {@code client.sh put KEY [VALUE]; }, with required options only. */
    private static String synopsis(CommandLine at) {
        Stream<String> options = at.getCommandSpec().options().stream()
                .filter(option -> option.required() && option.group() == null)
                .map(option -> option.longestName() + " " + option.paramLabel());
        Stream<String> words = at.getCommandSpec().positionalParameters().stream()
                .map(one -> one.arity().min() == 0 ? "[" + one.paramLabel() + "]" : one.paramLabel());
        String parameters =
                Stream.concat(options, words).map(label -> " " + label).collect(Collectors.joining());
        return parameters.isEmpty() ? "" : at.getCommandSpec().qualifiedName() + parameters + "; ";
    }

    private static String help(CommandLine at) {
        return at.getCommandSpec().qualifiedName() + " --help shows how it is used";
    }

    private static String name(CommandLine at) {
        String program = at.getCommandSpec().root().name();
        return at.getCommandSpec().qualifiedName().substring(program.length() + 1);
    }
}
