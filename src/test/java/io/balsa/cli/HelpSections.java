package io.balsa.cli;

import static io.balsa.site.PlainText.toMarkdown;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Writes the help of verbs and programs as sections in Markdown. Fails if an argument has no description. */
final class HelpSections {
    private HelpSections() {}

    static String verbsOf(CommandLine group) {
        return group.getSubcommands().entrySet().stream()
                .filter(verb ->
                        UsageErrors.isShown(verb.getKey(), verb.getValue().getCommandSpec()))
                .map(verb -> section(verb.getValue().getCommandSpec()) + verbsOf(verb.getValue()))
                .collect(joining());
    }

    static String program(Class<?> command) {
        return section(new CommandLine(command).getCommandSpec());
    }

    private static String section(CommandSpec command) {
        String title = ("bin/" + command.qualifiedName()).replace("bin/client.sh ", "");
        String[] footer = String.join(" ", command.usageMessage().footer()).split("Example: ", 2);
        return Stream.of(
                        "### `" + title + "`",
                        code(synopsis(command)),
                        toMarkdown(String.join(" ", command.usageMessage().description())),
                        arguments(command).strip(),
                        toMarkdown(footer[0]),
                        footer.length > 1 ? "For example:\n\n" + code("bin/" + footer[1]) : "")
                .filter(part -> !part.isEmpty())
                .collect(joining("\n\n", "\n", "\n"));
    }

    private static String synopsis(CommandSpec command) {
        String custom = String.join(" ", command.usageMessage().customSynopsis());
        if (!custom.isEmpty()) {
            return custom.replaceAll("\\s+", " ")
                    .replaceAll(" ?client\\.sh", "\nbin/client.sh")
                    .strip();
        }
        List<OptionSpec> options = options(command);
        StringBuilder line = new StringBuilder("bin/" + command.qualifiedName());
        line.append(options.stream().allMatch(HelpSections::isRequired) ? "" : " [OPTIONS]");
        options.stream()
                .filter(HelpSections::isRequired)
                .forEach(option -> line.append(' ').append(name(option)));
        for (ArgSpec parameter : command.positionalParameters()) {
            String word = parameter.paramLabel() + (parameter.isMultiValue() ? "…" : "");
            line.append(parameter.arity().min() == 0 ? " [" + word + "]" : " " + word);
        }
        if (!command.subcommands().isEmpty()) {
            line.append(command.userObject() instanceof Verb ? " [VERB]" : " VERB");
        }
        return line.toString();
    }

    static String arguments(CommandSpec command) {
        return Stream.<ArgSpec>concat(command.positionalParameters().stream(), options(command).stream())
                .map(argument -> "- `" + name(argument) + "`: " + description(command, argument) + "\n")
                .collect(joining());
    }

    /** The page lists the options that every verb inherits only once. */
    private static List<OptionSpec> options(CommandSpec command) {
        return command.options().stream()
                .filter(option -> !option.hidden())
                .filter(option -> !option.inherited() || command.root().findOption(option.longestName()) == null)
                .toList();
    }

    /** An option of a group is required only together with the others of that group. */
    private static boolean isRequired(OptionSpec option) {
        return option.required() && option.group() == null;
    }

    private static String name(ArgSpec argument) {
        if (!(argument instanceof OptionSpec option)) {
            return argument.paramLabel();
        }
        String value = option.arity().min() == 0 ? "[=" + option.paramLabel() + "]" : "=" + option.paramLabel();
        return String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : value);
    }

    private static String description(CommandSpec command, ArgSpec argument) {
        String text = String.join(" ", argument.description());
        String subject = "the description of " + name(argument) + " of " + command.qualifiedName();
        assertThat(text).as(subject).isNotBlank();
        text = toMarkdown(text);
        for (String value : argument.typeInfo().isEnum() ? argument.completionCandidates() : List.<String>of()) {
            String word = value.toLowerCase(Locale.ROOT);
            assertThat(text).as(subject).contains(word);
            text = text.replaceFirst("(?<![\\w-])" + word + "(?![\\w-])", "`$0`");
        }
        List<ArgSpec> group = argument.group() == null
                ? List.of()
                : List.copyOf(argument.group().args());
        return text
                + (argument.isOption() && argument.isMultiValue() ? " You may repeat this option." : "")
                + group.stream()
                        .map(HelpSections::name)
                        .filter(other -> !other.equals(name(argument)))
                        .map(other -> " It needs `" + other + "`.")
                        .collect(joining());
    }

    private static String code(String lines) {
        return "```text\n" + lines + "\n```";
    }
}
