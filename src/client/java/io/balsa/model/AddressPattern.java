package io.balsa.model;

import io.balsa.InternalApi;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The addresses and names of numbered nodes, such as {@code balsa-{n}.balsa:7051}.
 *
 * <p>If the number is in the first label of the host, that label is the name of the node: {@code balsa-0}. Otherwise,
 * as in {@code 10.0.0.{n}:7051}, the name is {@code node-0}.
 *
 * @param text an address in either form of {@link PeerAddress}, with one {@code {n}} for the number
 */
@InternalApi
public record AddressPattern(String text) {
    /** The highest number of a node. */
    public static final int MAX_NUMBER = 9999;

    private static final String PLACE = "{n}";
    private static final String NUMBER = "(0|[1-9][0-9]{0,3})";
    private static final Pattern FIRST_LABEL = Pattern.compile("(?:pekko://[^@]*@)?([A-Za-z][^.:]*)");

    /** @throws IllegalArgumentException when the text has no place for the number; the message completes "TEXT …" */
    public AddressPattern {
        int place = text.indexOf(PLACE);
        if (place < 0 || place != text.lastIndexOf(PLACE) || place < text.indexOf('@')) {
            throw new IllegalArgumentException(
                    "must have {n} once, for the number of a node, as in \"balsa-{n}.balsa:7051\"");
        }
    }

    /** Returns the address with this number, in the full form if it is a valid one. */
    public String address(int number) {
        return PeerAddress.expand(fill(text, number));
    }

    /** Returns the host of an {@link #allows allowed} number. */
    public String host(int number) {
        return PeerAddress.parse(address(number)).bareHost();
    }

    /** Returns the name of the node with an {@link #allows allowed} number. */
    public NodeId node(int number) {
        return NodeId.of(name(number));
    }

    /** Returns the text of that name, which need not be a valid one. */
    public String name(int number) {
        return fill(label().orElse("node-" + PLACE), number);
    }

    /** Returns whether the number gives a valid name and address. */
    public boolean allows(int number) {
        return number <= MAX_NUMBER && NodeId.isOne(name(number)) && PeerAddress.isFull(address(number));
    }

    /** Returns the number of a node; empty when the pattern does not give that name. */
    public OptionalInt numberOf(NodeId node) {
        return numberIn(node.name(), 0);
    }

    /** Returns the node that the first label of a host name names, in upper or lower case. */
    public Optional<NodeId> nodeOfHost(String hostName) {
        OptionalInt number = numberIn(hostName.split("\\.", 2)[0], Pattern.CASE_INSENSITIVE);
        return label().isPresent() && number.isPresent() ? Optional.of(node(number.getAsInt())) : Optional.empty();
    }

    private OptionalInt numberIn(String name, int flags) {
        String form = Pattern.quote(label().orElse("node-" + PLACE)).replace(PLACE, "\\E" + NUMBER + "\\Q");
        Matcher match = Pattern.compile(form, flags).matcher(name);
        return match.matches() && allows(Integer.parseInt(match.group(1)))
                ? OptionalInt.of(Integer.parseInt(match.group(1)))
                : OptionalInt.empty();
    }

    /** Returns the first label of the host, if it has the place for the number. */
    private Optional<String> label() {
        Matcher label = FIRST_LABEL.matcher(text);
        return label.lookingAt() ? Optional.of(label.group(1)).filter(it -> it.contains(PLACE)) : Optional.empty();
    }

    private static String fill(String pattern, int number) {
        return pattern.replace(PLACE, Integer.toString(number));
    }
}
