package io.balsa.model;

import io.balsa.InternalApi;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a server. Its full form is {@code pekko://SYSTEM@HOST:PORT/user/raft}. Users may write {@code
 * HOST:PORT} for the system {@code raft}. The log and all messages have only the full form, because older versions read
 * no other.
 *
 * @param system the name of its actor system
 * @param host host to which peers connect; an IPv6 address is in brackets
 * @param port port, from 1 to 65535
 */
@InternalApi
public record PeerAddress(String system, String host, int port) {
    /** Both forms of an address, for error messages. */
    public static final String FORM = "HOST:PORT or pekko://SYSTEM@HOST:PORT/user/raft";

    private static final String UNDERSCORE = "a name must have no underscore. With docker compose, take the name of the"
            + " service, or set hostname: to one without";
    private static final String NAME_RULE =
            "of letters, digits, dashes and single dots, with a letter behind the last dot";

    private static final String HOST_AND_PORT = "(\\[[0-9A-Fa-f:.]+]|[A-Za-z0-9._-]+):(\\d{1,5})";
    private static final Pattern SHORT = Pattern.compile(HOST_AND_PORT);
    private static final Pattern FULL =
            Pattern.compile("pekko://([A-Za-z0-9][A-Za-z0-9_-]*)@" + HOST_AND_PORT + "/user/raft");

    /**
     * Parses an address in either form.
     *
     * @throws IllegalArgumentException when it is not such an address; the message completes "ADDRESS …"
     */
    public static PeerAddress parse(String address) {
        Matcher parts = FULL.matcher(expand(address));
        if (!parts.matches()) {
            throw new IllegalArgumentException("is not an address of the form " + FORM);
        }
        int port = Integer.parseInt(parts.group(3));
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("has port " + port + ", which must be from 1 to 65535");
        }
        String host = parts.group(2);
        if (host.equals("0.0.0.0") || host.equals("[::]")) {
            throw new IllegalArgumentException("names no host that peers can dial. "
                    + "To listen on all interfaces, set pekko.remote.artery.bind.hostname");
        }
        return new PeerAddress(parts.group(1), host, port);
    }

    /**
     * Returns the full form of an address that a program has given.
     *
     * @throws IllegalArgumentException when it is not an address; the message quotes it
     */
    public static String checked(String address) {
        try {
            parse(address);
            return expand(address);
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException("\"" + address + "\" " + malformed.getMessage(), malformed);
        }
    }

    /** Turns {@code HOST:PORT} into the full form. Returns any other text unchanged, and checks nothing. */
    public static String expand(String address) {
        return SHORT.matcher(address).matches() ? "pekko://raft@" + address + "/user/raft" : address;
    }

    /** Returns whether a text is a valid address in the full form. */
    public static boolean isFull(String address) {
        try {
            parse(address);
            return !SHORT.matcher(address).matches();
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    /** Returns the address in the form that the log and messages have. */
    public String fullForm() {
        return "pekko://" + system + "@" + host + ":" + port + "/user/raft";
    }

    /** Returns the host without the brackets of IPv6, as sockets need it. */
    public String bareHost() {
        return HostName.bare(host);
    }

    /** Returns host and port in canonical form. No two servers may have the same. */
    public String hostAndPort() {
        return HostName.canonical(host) + ":" + port;
    }

    /** Returns why no other process can connect to the server, if none can. The text completes "ADDRESS …". */
    public Optional<String> undialable() {
        if (isHostOfUri()) {
            return Optional.empty();
        }
        return Optional.of("names the host " + host + ", which Pekko cannot dial: "
                + (host.contains("_") ? UNDERSCORE : "it must be an address, or a name " + NAME_RULE));
    }

    /** Returns whether Pekko can parse the host. It uses {@link URI}, which allows fewer names than name servers do. */
    private boolean isHostOfUri() {
        try {
            return new URI(fullForm()).getHost() != null;
        } catch (URISyntaxException malformed) {
            return false;
        }
    }
}
