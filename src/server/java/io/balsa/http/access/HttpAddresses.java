package io.balsa.http.access;

import io.balsa.InternalApi;
import io.balsa.config.HttpSettings;
import io.balsa.config.NodeConfig;
import io.balsa.model.HostName;
import io.balsa.model.NodeId;
import io.balsa.model.PeerAddress;
import java.net.URI;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The HTTP addresses of the members, as {@code HOST:PORT}. Nodes do not exchange them: they come from
 * {@code raft.http.peers}, or this node assumes that the others are configured like itself.
 */
@InternalApi
public final class HttpAddresses {
    private static final Pattern ADDRESS = Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}|\\[[0-9A-Fa-f:.]+]");
    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");

    private final HttpSettings http;
    private final PeerAddress self;
    private final String node;
    private final Supplier<CompletionStage<Map<String, String>>> members;
    private final SortedMap<String, String> bootstrap = new TreeMap<>();

    /** Nearly all requests name the same host, and parsing it takes long. */
    private volatile String lastOwnAuthority = "";

    /**
     * @param members returns the current members: addresses by id
     */
    public HttpAddresses(NodeConfig config, Supplier<CompletionStage<Map<String, String>>> members) {
        this.http = config.http();
        this.node = config.settings().nodeId().name();
        this.self = PeerAddress.parse(config.settings().address());
        this.members = members;
        config.settings().bootstrap().members().forEach((NodeId id, String at) -> bootstrap.put(id.name(), at));
    }

    /**
     * Returns the HTTP address of each member, or empty if it is unknown. Uses the members of the configuration when
     * the node does not answer.
     */
    public CompletionStage<SortedMap<String, Optional<String>>> look() {
        return members.get().exceptionally(silent -> bootstrap).thenApply(this::of);
    }

    SortedMap<String, Optional<String>> of(Map<String, String> addresses) {
        SortedMap<String, Optional<String>> found = new TreeMap<>();
        http.peers().forEach((name, address) -> found.put(name, Optional.of(address)));
        addresses.forEach((name, address) -> found.putIfAbsent(name, guess(name, address)));
        return found;
    }

    private Optional<String> guess(String name, String address) {
        String listening = bracketed(http.host());
        boolean local = http.isLoopback();
        if (name.equals(node)) {
            return Optional.of((local ? listening : self.host()) + ":" + http.port());
        } else if (!PeerAddress.isFull(address)) {
            return Optional.empty();
        }
        PeerAddress peer = PeerAddress.parse(address);
        boolean sameHost = host(peer.host()).equals(host(self.host()));
        boolean standardPort = http.port() == HttpSettings.beside(self.port());
        boolean reachable = standardPort ? !local || sameHost : !local && !sameHost;
        int port = standardPort ? HttpSettings.beside(peer.port()) : http.port();
        return reachable ? Optional.of((local ? listening : peer.host()) + ":" + port) : Optional.empty();
    }

    /** Returns all known addresses. An address on loopback is there under each name of loopback. */
    public static Set<String> authorities(Collection<Optional<String>> addresses) {
        Set<String> all = new TreeSet<>();
        addresses.stream()
                .flatMap(Optional::stream)
                .map(HostName::canonicalAuthority)
                .forEach(address -> {
                    all.add(address);
                    String port = address.substring(address.lastIndexOf(':'));
                    if (isLoopback(host(address))) {
                        LOOPBACK.forEach(name -> all.add(name + port));
                    }
                });
        return all;
    }

    /**
     * Returns true if this {@code Host} header may name this node.
     *
     * <p>This defends against DNS rebinding: a page of another server can give its own name the address of this host,
     * and the browser then takes the node for the page's origin. A node that listens on loopback is reached by address
     * or by a configured name only. Elsewhere a node accepts every name, because operators may have given it any.
     */
    public boolean isOwn(String authority) {
        if (authority.equals(lastOwnAuthority)) {
            return true;
        }
        boolean own = isOwnHost(host(authority));
        if (own) {
            lastOwnAuthority = authority;
        }
        return own;
    }

    private boolean isOwnHost(String host) {
        return !http.isLoopback()
                || host.isEmpty()
                || isLoopback(host)
                || ADDRESS.matcher(host).matches()
                || host.equals(host(self.host()))
                || http.peers().values().stream().anyMatch(known -> host(known).equals(host));
    }

    private static String host(String authority) {
        if (authority.isEmpty()) {
            return "";
        }
        try {
            String host = URI.create("http://" + authority).getHost();
            return HostName.canonical(host == null ? authority.replaceFirst(":\\d*$", "") : host);
        } catch (IllegalArgumentException malformed) {
            return authority;
        }
    }

    private static boolean isLoopback(String host) {
        return LOOPBACK.contains(host)
                || (host.startsWith("127.") && ADDRESS.matcher(host).matches());
    }

    private static String bracketed(String host) {
        return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
    }
}
