package io.balsa.model;

import io.balsa.InternalApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A next step for an operator. Its commands act on one group, and get that group's name when the text is printed.
 * Without the name, a command that is meant for a shard would act on the main group.
 *
 * @param parts the text; each part but the first begins with a verb of {@code client.sh}
 */
@InternalApi
public record Advice(List<String> parts) {
    public Advice {
        parts = List.copyOf(parts);
    }

    /** Returns a text that is followed by commands. Each command begins with its verb, and may end with more text. */
    public static Advice of(String text, String... commands) {
        return new Advice(Stream.concat(Stream.of(text), Stream.of(commands)).toList());
    }

    /** Returns advice that begins with a command. */
    public static Advice run(String... commands) {
        return of("", commands);
    }

    /** Returns the command line that runs a verb in a group. */
    public static String command(String group, String verb) {
        return (ShardSet.mayBeShard(group) ? "client.sh --group " + group + " " : "client.sh ") + verb;
    }

    /** Returns this advice and another, with a semicolon between them. */
    public Advice and(Advice more) {
        List<String> both = new ArrayList<>(parts);
        both.set(parts.size() - 1, parts.get(parts.size() - 1) + "; " + more.parts.get(0));
        both.addAll(more.parts.subList(1, more.parts.size()));
        return new Advice(both);
    }

    /** Returns the text for a group. An empty name stands for the main group. */
    public String in(String group) {
        return String.join(command(group, ""), parts);
    }

    /**
     * Returns the text for the user of a set.
     *
     * @param shard that a command about one group is for; empty if it is unknown, and the list of all must do
     */
    public String inSet(String set, Optional<String> shard) {
        return parts.get(0)
                + parts.stream()
                        .skip(1)
                        .map(part -> {
                            if (part.matches("(?s)(put|get|del|txn|import|send|lock|elect|readers|session open).*")) {
                                return "client.sh --set " + set + " " + part;
                            }
                            return command(
                                    shard.orElse(""),
                                    shard.isEmpty() ? part.replaceFirst("^status shows", "shard list shows") : part);
                        })
                        .collect(Collectors.joining());
    }
}
