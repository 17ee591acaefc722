package io.balsa.model;

import io.balsa.InternalApi;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Brings names and addresses of hosts into one canonical form, because different texts can mean the same host: names in
 * upper or lower case or with a dot at the end (RFC 4343), and IPv6 addresses with more or fewer zeros (RFC 5952).
 */
@InternalApi
public final class HostName {
    private static final Pattern SERVER = Pattern.compile("(pekko://[^@/]*@)(\\[[^]]*]|[^:/]*)(:.*)");
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[::1]");
    private static final int GROUPS = 8;

    private HostName() {}

    /** The canonical form of a host. An IPv6 address is in brackets. */
    public static String canonical(String host) {
        if (host.indexOf(':') >= 0) {
            return canonicalIpv6(host);
        }
        String name = host.toLowerCase(Locale.ROOT);
        return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
    }

    /** The canonical form of {@code HOST:PORT}, or of a host alone. */
    public static String canonicalAuthority(String authority) {
        int port = authority.lastIndexOf(':');
        return port < 0 || authority.endsWith("]")
                ? canonical(authority)
                : canonical(authority.substring(0, port)) + authority.substring(port);
    }

    /** The address of a server, such as {@code pekko://raft@Node-1:7051/user/raft}, with its host in canonical form. */
    public static String canonicalIn(String address) {
        Matcher parts = SERVER.matcher(address);
        return parts.matches() ? parts.group(1) + canonical(parts.group(2)) + parts.group(3) : address;
    }

    /** Returns whether a host is a loopback address by its text, without a look-up. */
    public static boolean isLoopback(String host) {
        return LOOPBACK.matcher(canonical(host)).matches();
    }

    /** Returns a host without the brackets of IPv6, as sockets and certificates need it. */
    public static String bare(String host) {
        return host.replaceAll("[\\[\\]]", "");
    }

    private static String canonicalIpv6(String address) {
        try {
            String whole = InetAddress.getByName(address).getHostAddress();
            return whole.indexOf(':') < 0 ? whole : "[" + withoutZeros(whole) + "]";
        } catch (UnknownHostException malformed) {
            return address;
        }
    }

    /** Replaces the longest sequence of zero groups by {@code ::}. */
    private static String withoutZeros(String whole) {
        for (int zeros = GROUPS; zeros > 1; zeros--) {
            Matcher row =
                    Pattern.compile("(^|:)0(:0){" + (zeros - 1) + "}(:|$)").matcher(whole);
            if (row.find()) {
                return row.replaceFirst("::");
            }
        }
        return whole;
    }
}
