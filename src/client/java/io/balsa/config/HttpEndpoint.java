package io.balsa.config;

import io.balsa.InternalApi;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The HTTP address of a node or a load balancer.
 *
 * @param host an IPv6 address is in brackets
 * @param prefix the path under which a proxy offers the node, without a slash at its end; usually empty
 * @param shard the group that a tunnel asks for; empty for the main group
 */
@InternalApi
public record HttpEndpoint(boolean secure, String host, int port, String prefix, String shard) {
    private static final Pattern AUTHORITY = Pattern.compile("(\\[[0-9A-Fa-f:.]+]|[A-Za-z0-9._-]+)(?::(\\d{1,5}))?");
    private static final int LARGEST_PORT = 65_535;

    public HttpEndpoint(boolean secure, String host, int port, String prefix) {
        this(secure, host, port, prefix, "");
    }

    public HttpEndpoint forShard(String group) {
        return new HttpEndpoint(secure, host, port, prefix, group);
    }

    /** Returns whether a text is meant as an HTTP address. */
    public static boolean isMeant(String address) {
        String lower = address.strip().toLowerCase(Locale.ROOT);
        return lower.startsWith("http:") || lower.startsWith("https:");
    }

    /**
     * Parses an address.
     *
     * @throws IllegalArgumentException when it is none; the message quotes it, without a password
     */
    public static HttpEndpoint parse(String address) {
        try {
            URI uri = new URI(address.strip());
            Matcher authority = AUTHORITY.matcher(String.valueOf(uri.getRawAuthority()));
            boolean plain = uri.getRawAuthority() != null && uri.getRawQuery() == null && uri.getRawFragment() == null;
            if (isMeant(address) && plain && authority.matches()) {
                return of(URI.create(uri.toASCIIString()), authority, address);
            }
        } catch (URISyntaxException malformed) {
            throw malformed(address);
        }
        throw malformed(address);
    }

    private static HttpEndpoint of(URI uri, Matcher authority, String address) {
        boolean secure = uri.getScheme().equalsIgnoreCase("https");
        int port = authority.group(2) == null ? usualPort(secure) : Integer.parseInt(authority.group(2));
        if (port < 1 || port > LARGEST_PORT) {
            throw malformed(address);
        }
        return new HttpEndpoint(
                secure, authority.group(1), port, uri.getRawPath().replaceFirst("(/api/v1)?/*$", ""));
    }

    private static int usualPort(boolean secure) {
        return secure ? 443 : 80;
    }

    private static IllegalArgumentException malformed(String address) {
        return new IllegalArgumentException("\"" + address.replaceFirst("//.*@", "//***@")
                + "\" is not an address of the form http://HOST:PORT or https://HOST:PORT"
                + (address.contains("@") ? "; a token belongs in raft.client.token" : "")
                + (address.contains(",") ? "; give each address as a text of its own" : ""));
    }

    /** Returns {@code host:port}. */
    public String authority() {
        return host + ":" + port;
    }

    /** Returns the header {@code Host}, without the usual port (RFC 6455 §4.1): gateways compare it as text. */
    public String hostHeader() {
        return port == usualPort(secure) ? host : authority();
    }

    @Override
    public String toString() {
        return (secure ? "https://" : "http://") + authority() + prefix;
    }
}
