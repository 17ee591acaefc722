package io.balsa.client.tunnel;

import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.config.HttpClientSettings;
import io.balsa.config.HttpEndpoint;
import io.balsa.threads.ClientEnvironment;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Opens tunnels to the endpoints in turn. It tries the next endpoint as soon as an attempt has failed. It also starts
 * the next attempt in parallel when one is slow, because a paused node accepts connections and says nothing. After each
 * round it pauses for longer. Each attempt looks the name of its endpoint up again, and takes its next address.
 */
final class NodeSearch {
    /**
     * How long the first attempt runs alone before a second one starts. The time doubles with each further attempt
     * under way.
     */
    private static final long HEAD_START = Duration.ofMillis(300).toNanos();

    private static final long SHORTEST_PAUSE = Duration.ofMillis(10).toNanos();
    private static final int MOST_DOUBLINGS = 7;
    private static final long ELECTION_PAUSE = Duration.ofMillis(500).toNanos();
    private static final int MOST_ELECTION_DOUBLINGS = 3;
    private static final int MOST_AT_ONCE = 4;

    /**
     * The head start also doubles for each attempt that was given up, at most this often, because the nodes may just be
     * slow.
     */
    private static final int MOST_GIVEN_UP = 1;

    /**
     * The pause between two searches doubles for each search in a row that all nodes refused, at most this often. New
     * requests wait for the end of the pause.
     */
    private static final int MOST_REFUSED = 5;

    private final HttpClientSettings settings;
    private final TunnelSocket.Listener listener;
    private final TunnelSocket.LookUp<InetAddress[]> names;
    private final TunnelSockets sockets;
    private final ClientEnvironment environment;
    private final Deque<TunnelSocket> attempts = new ArrayDeque<>();
    private final Set<TunnelSocket> running = ConcurrentHashMap.newKeySet();
    private final Map<HttpEndpoint, EndpointFailures> failures = new HashMap<>();

    /** How many addresses the name of each endpoint had at its last attempt. */
    private final Map<HttpEndpoint, Integer> addressCounts = new HashMap<>();

    /** The endpoint to begin with. It is random, so that clients with the same list spread over the nodes. */
    private final int first;

    /** Clients with the same name begin at different addresses. */
    private final int firstAddress;

    private int next;
    private int tried;
    private int givenUp;
    private int electionPauses;
    private int refused;
    private long due;

    NodeSearch(
            HttpClientSettings settings,
            TunnelSocket.Listener listener,
            TunnelSocket.LookUp<InetAddress[]> names,
            TunnelSockets sockets,
            ClientEnvironment environment) {
        this.names = names;
        this.settings = settings;
        this.listener = listener;
        this.sockets = sockets;
        this.environment = environment;
        this.first = environment.random().nextInt(1 << 16);
        this.firstAddress = environment.random().nextInt(1 << 16);
        this.due = environment.nanos();
    }

    /** Begins another attempt if it is due. */
    void proceed(long now) {
        if (now - due < 0) {
            return;
        }
        if (attempts.size() == MOST_AT_ONCE) {
            attempts.removeFirst().close();
            givenUp = Math.min(givenUp + 1, MOST_GIVEN_UP);
        }
        List<HttpEndpoint> endpoints = settings.endpoints();
        HttpEndpoint endpoint = endpoints.get(Math.floorMod(first + next, endpoints.size()));
        int round = next / endpoints.size();
        TunnelSocket socket = sockets.socket(
                endpoint,
                settings.credentials(),
                listener,
                host -> HostAddresses.choose(names.of(host), firstAddress, round));
        next += socket.isBorrowed() ? 0 : 1;
        tried++;
        due = now + (HEAD_START << (attempts.size() + givenUp));
        attempts.add(socket);
        running.add(socket);
        socket.ended().thenRun(() -> running.remove(socket));
        socket.open();
    }

    boolean isAttempt(TunnelSocket socket) {
        return attempts.contains(socket);
    }

    /**
     * Takes a tunnel out of the search, because its node has greeted or the attempt has failed. The search may go on.
     */
    void settle(TunnelSocket socket, Optional<ConnectFailure> failure, long now) {
        attempts.remove(socket);
        socket.dialled()
                .ifPresent(known ->
                        addressCounts.put(socket.endpoint(), known.family().size()));
        failure.ifPresentOrElse(
                why -> failures.computeIfAbsent(socket.endpoint(), any -> new EndpointFailures())
                        .add(socket.dialled(), why),
                () -> failures.remove(socket.endpoint()));
        int size = addresses();
        long pause = tried % size == 0 ? SHORTEST_PAUSE << Math.min(tried / size, MOST_DOUBLINGS) : 0;
        due = now + pause / 2 + environment.random().nextLong(pause / 2 + 1);
    }

    /** Returns how many addresses all endpoints have. A name counts as one until it has been tried. */
    int addresses() {
        return settings.endpoints().stream()
                .mapToInt(endpoint -> addressCounts.getOrDefault(endpoint, 1))
                .sum();
    }

    /**
     * Pauses the search, because a second node also knows no leader, so an election is probably under way. Thousands of
     * searching clients would slow that election down.
     */
    void awaitElection(long now) {
        long pause = ELECTION_PAUSE << Math.min(electionPauses, MOST_ELECTION_DOUBLINGS);
        electionPauses++;
        due = now + pause / 2 + environment.random().nextLong(pause / 2);
    }

    /** Ends all attempts. The next search begins without a long pause. */
    void stop(long now) {
        if (tried > 0) {
            refused = refusal().isPresent() ? Math.min(refused + 1, MOST_REFUSED) : 0;
            attempts.forEach(TunnelSocket::close);
            attempts.clear();
            sockets.endSearch(listener);
            failures.clear();
            tried = 0;
            givenUp = 0;
            electionPauses = 0;
            due = now + (SHORTEST_PAUSE << refused);
        }
    }

    /** Returns why every endpoint refuses this client for good; empty if one may still serve it. */
    Optional<Refusal> refusal() {
        boolean all = failures.size() == settings.endpoints().size()
                && failures.values().stream()
                        .allMatch(failure -> failure.refusal().isPresent());
        return all ? failures.get(settings.endpoints().get(0)).refusal() : Optional.empty();
    }

    /** Completes when the threads of all tunnels so far are about to end. */
    CompletionStage<Void> ended() {
        return CompletableFuture.allOf(running.stream()
                .map(socket -> socket.ended().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Lists the endpoints, each with its latest failures. */
    @Override
    public String toString() {
        return settings.endpoints().stream()
                .map(endpoint -> failures.containsKey(endpoint)
                        ? endpoint + " (" + failures.get(endpoint) + ")"
                        : endpoint.toString())
                .collect(Collectors.joining(", "));
    }
}
