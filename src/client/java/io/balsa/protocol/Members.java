package io.balsa.protocol;

import io.balsa.InternalApi;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A change of the members, from any set of voters to any other. A server that already has the role asked for keeps
 * it.
 *
 * @param add new members with their addresses; they become learners, unless they are to be promoted too
 * @param promote members that are to become voters, once they have nearly the whole log (thesis §4.2.1)
 * @param demote voters that are to become learners
 * @param remove members that are to leave the cluster
 * @param renew voters that come back with an empty data folder: they lose their vote, and get it again as with
 *     {@code promote}
 * @param withoutQuorum whether to make the change even if no majority of the new voters is reachable
 */
@InternalApi
public record Members(
        Map<String, String> add,
        List<String> promote,
        List<String> demote,
        List<String> remove,
        List<String> renew,
        boolean withoutQuorum) {

    /** The largest number of characters in all names and addresses of a change; more than any cluster needs. */
    private static final int MAX_CHARACTERS = 16 * 1024;

    /**
     * Names that are repeated count once.
     *
     * @throws NullPointerException when a name or an address is null
     * @throws IllegalArgumentException when the names and addresses have more than 16,384 characters in all
     */
    public Members {
        promote = promote.stream().distinct().map(Objects::requireNonNull).toList();
        demote = demote.stream().distinct().map(Objects::requireNonNull).toList();
        remove = remove.stream().distinct().map(Objects::requireNonNull).toList();
        renew = renew.stream().distinct().map(Objects::requireNonNull).toList();
        int length = Stream.of(add.keySet(), add.values(), promote, demote, remove, renew)
                .flatMap(Collection::stream)
                .mapToInt(word ->
                        Objects.requireNonNull(word, "a name or an address").length())
                .sum();
        if (length > MAX_CHARACTERS) {
            throw new IllegalArgumentException("a change of members with " + length + " characters");
        }
    }

    /** Adds members as learners. */
    public static Members adding(Map<String, String> add) {
        return new Members(add, List.of(), List.of(), List.of(), List.of(), false);
    }

    public static Members promoting(String... who) {
        return new Members(Map.of(), List.of(who), List.of(), List.of(), List.of(), false);
    }

    public static Members demoting(String... who) {
        return new Members(Map.of(), List.of(), List.of(who), List.of(), List.of(), false);
    }

    public static Members removing(String... who) {
        return new Members(Map.of(), List.of(), List.of(), List.of(who), List.of(), false);
    }

    public static Members renewing(String... who) {
        return new Members(Map.of(), List.of(), List.of(), List.of(), List.of(who), false);
    }

    /** The same change, made even if no majority of the new voters is reachable. */
    public Members forced() {
        return new Members(add, promote, demote, remove, renew, true);
    }
}
