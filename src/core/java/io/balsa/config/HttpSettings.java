package io.balsa.config;

import io.balsa.InternalApi;
import io.balsa.model.HostName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The HTTP settings of a node.
 *
 * @param enabled {@code raft.http.enabled}
 * @param host {@code raft.http.host}: the host to listen at
 * @param port {@code raft.http.port}, or the port that replaces 0
 * @param limits limits for connections and requests
 * @param readyMaxLag {@code raft.http.ready-max-lag}: how many committed entries a ready node may still have to apply
 * @param courtesy {@code raft.http.courtesy}: whether {@code GET /req} appends
 * @param access authentication and encryption
 * @param embedded {@code raft.http.embedded}: whether a node inside another program serves HTTP too
 * @param peers {@code raft.http.peers}: the HTTP addresses of members, by name, as {@code HOST:PORT}
 */
@InternalApi
public record HttpSettings(
        boolean enabled,
        String host,
        int port,
        Limits limits,
        long readyMaxLag,
        boolean courtesy,
        Access access,
        boolean embedded,
        Map<String, String> peers) {
    private static final Pattern ADDRESS = Pattern.compile("(\\[[0-9A-Fa-f:.]+]|[A-Za-z0-9._-]+):(\\d{1,5})");

    /** Distance between the node's own port and the default HTTP port. */
    private static final int DISTANCE = 1000;

    private static final int LAST_PORT = 65_535;

    /**
     * @param bodyBytes {@code raft.http.max-body-size}
     * @param headerBytes {@code raft.http.max-header-size}: limit for the request target, and for each header field
     * @param headers {@code raft.http.max-headers}: number of header fields
     * @param depth {@code raft.http.max-depth}: nested objects and lists in a body
     * @param connections {@code raft.http.max-connections}
     * @param eventStreams {@code raft.http.max-event-streams}: how many connections may be event streams
     * @param waiting {@code raft.http.max-waiting}: how many more requests may wait for a change, as far as heap and
     *     open files allow
     * @param open how many ordinary and waiting requests may be under way together; at least {@code connections}
     * @param events {@code raft.http.event-buffer}: how many of the newest events are kept
     * @param bodyTimeout {@code raft.http.body-timeout}: how long a body may take to arrive
     * @param idleTimeout {@code raft.http.idle-timeout}: when an idle connection is closed
     */
    public record Limits(
            int bodyBytes,
            int headerBytes,
            int headers,
            int depth,
            int connections,
            int eventStreams,
            int waiting,
            int open,
            int events,
            Duration bodyTimeout,
            Duration idleTimeout) {}

    /**
     * @param tls {@code raft.http.tls}: whether to use HTTPS, with the files of {@code raft.tls}
     * @param tokens {@code raft.http.token-file}: the file with tokens and roles, if there is one
     * @param reload {@code raft.http.token-reload-interval}: shortest interval between two checks of that file
     * @param readers {@code raft.http.protect-reads}: whether reads need authentication too
     * @param mutualTls whether the nodes' port authenticates its clients
     */
    public record Access(boolean tls, Optional<Path> tokens, Duration reload, boolean readers, boolean mutualTls) {
        /** Returns whether clients must authenticate. HTTP is no way around the protection of the nodes' port. */
        public boolean asks() {
            return tls || tokens.isPresent() || mutualTls;
        }
    }

    /** Returns whether HTTP is reachable from this host only. */
    public boolean isLoopback() {
        return HostName.isLoopback(host);
    }

    /**
     * Returns the default HTTP port for a node's own port: {@value #DISTANCE} above it, or below if that is too high.
     */
    public static int beside(int port) {
        return port + DISTANCE <= LAST_PORT ? port + DISTANCE : port - DISTANCE;
    }

    /** Returns the node's own port for a default HTTP port; the inverse of {@link #beside}. */
    public static int nodePort(int port) {
        return port > DISTANCE ? port - DISTANCE : port + DISTANCE;
    }

    /** Returns whether a text has the form {@code HOST:PORT}. */
    static boolean isAddress(String text) {
        Matcher parts = ADDRESS.matcher(text);
        return parts.matches() && Integer.parseInt(parts.group(2)) <= LAST_PORT;
    }

    /** Returns these settings with another port instead of 0. */
    HttpSettings at(int newPort) {
        return new HttpSettings(enabled, host, newPort, limits, readyMaxLag, courtesy, access, embedded, peers);
    }
}
