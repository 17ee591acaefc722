package io.balsa.cli.prompt;

import io.balsa.InternalApi;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Suggests the words that may come next in a command line, for completion with Tab. */
@InternalApi
public final class Suggestions {
    /** The labels of parameters that take the id of a member. */
    private static final Set<String> MEMBER_LABELS = Set.of("ID", "OLD");

    private final CommandSpec verbs;
    private final List<String> extraVerbs;
    private final Supplier<? extends Collection<String>> members;

    /**
     * @param verbs all verbs, as the parser knows them
     * @param extraVerbs further words that may be in the place of a verb
     * @param members returns the ids of the members; called only when one of them fits at the cursor
     */
    public Suggestions(CommandSpec verbs, List<String> extraVerbs, Supplier<? extends Collection<String>> members) {
        this.verbs = verbs;
        this.extraVerbs = List.copyOf(extraVerbs);
        this.members = members;
    }

    /**
     * Returns the words that fit at the cursor.
     *
     * @param before the words before the one at the cursor
     * @param word the beginning of the word at the cursor
     */
    public List<String> at(List<String> before, String word) {
        if (!before.isEmpty() && before.get(0).equals("help")) {
            return at(before.subList(1, before.size()), word);
        }
        int depth = 0;
        CommandSpec at = verbs;
        while (depth < before.size() && at.subcommands().containsKey(before.get(depth))) {
            at = at.subcommands().get(before.get(depth)).getCommandSpec();
            depth++;
        }
        OptionSpec asked = before.isEmpty() ? null : at.optionsMap().get(before.get(before.size() - 1));
        if (asked != null && asked.arity().min() > 0) {
            return values(asked, asked.names()[0].equals("--node"));
        }
        if (word.startsWith("-")) {
            return options(at);
        }
        List<String> words = new ArrayList<>(verbsBelow(at));
        words.addAll(before.isEmpty() ? extraVerbs : parameters(at, before.subList(depth, before.size())));
        return words;
    }

    private static List<String> options(CommandSpec at) {
        return at.options().stream()
                .filter(option -> !option.hidden())
                .map(OptionSpec::longestName)
                .toList();
    }

    private static Collection<String> verbsBelow(CommandSpec at) {
        Map<String, CommandLine> below = new TreeMap<>(at.subcommands());
        below.values().removeIf(verb -> verb.getCommandSpec().usageMessage().hidden());
        return below.keySet();
    }

    /**
     * Returns the values for the next parameter.
     *
     * @param words the words after the verb, including options and their values
     */
    private List<String> parameters(CommandSpec at, List<String> words) {
        int index = 0;
        OptionSpec open = null;
        for (String word : words) {
            boolean isValue = open != null && open.arity().min() > 0;
            open = isValue ? null : at.optionsMap().get(word);
            index += isValue || word.startsWith("-") ? 0 : 1;
        }
        for (PositionalParamSpec parameter : at.positionalParameters()) {
            if (parameter.index().contains(index)) {
                return values(
                        parameter,
                        MEMBER_LABELS.contains(parameter.paramLabel())
                                && !at.name().equals("add"));
            }
        }
        return List.of();
    }

    private List<String> values(ArgSpec argument, boolean isMember) {
        if (isMember) {
            return List.copyOf(members.get());
        }
        Iterable<String> known = argument.completionCandidates();
        return known == null
                ? List.of()
                : StreamSupport.stream(known.spliterator(), false)
                        .map(value -> value.toLowerCase(Locale.ROOT))
                        .toList();
    }
}
