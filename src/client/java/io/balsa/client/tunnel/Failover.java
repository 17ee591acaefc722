package io.balsa.client.tunnel;

import io.balsa.InternalApi;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.client.link.Endpoint;
import io.balsa.config.HttpClientSettings;
import io.balsa.model.ShardSet;
import io.balsa.protocol.Request;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.threads.ClientEnvironment;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The one tunnel that a client uses. For the dispatcher it is the only server, and the leader while its node knows one.
 *
 * <p>When the node is silent, knows no leader, or gets no request through for long, the client searches for another
 * one. It keeps the old tunnel until a node with a leader has greeted it, and ends the search if the old one recovers.
 * So an election or a slow moment costs no connection.
 *
 * <p>Only {@link #requestWork} is thread-safe.
 */
@InternalApi
public final class Failover extends Endpoint {
    /** After this time without the answer to a request, the client pings the node. */
    private static final long PING_AFTER = Duration.ofMillis(100).toNanos();

    /**
     * While no answer is due, the client pings the node at this interval. That also keeps load balancers and routers
     * from dropping the connection.
     */
    private static final long PING_IDLE_AFTER = Duration.ofSeconds(5).toNanos();

    /** After this time without the answer to a ping, the tunnel is closed even if there is no other. */
    private static final long DEAD_AFTER = Duration.ofSeconds(15).toNanos();

    /**
     * A node that answers pings may still be unable to reach the leader. It counts as stuck when a request has waited
     * this many times the limit for silence.
     */
    private static final int STUCK_FACTOR = 4;

    /** A run of failures ends when no request follows within this time. */
    private static final long LONGEST_RETRY = Duration.ofSeconds(3).toNanos();

    private static final int MOST_DOUBLINGS = 4;

    private final NodeSearch search;
    private final Runnable onChange;
    private final ClientEnvironment environment;

    /**
     * The requests whose answers are due, oldest first. Each has the time at which it was sent, or at which a server
     * last said that it is working on it.
     */
    private final Map<Long, Long> due = new LinkedHashMap<>();

    private volatile Optional<TunnelSocket> current = Optional.empty();
    private Target target;
    private String address = "";
    private boolean hasLeader;
    private boolean pinged;
    private long pingedAt;
    private long pingTook;
    private long committedAt;
    private long leaderlessSince;
    private long usableFrom;

    /** Present while the node's recent answers have all been temporary failures. */
    private Optional<Failing> failing = Optional.empty();

    /**
     * How often the client has left a silent or stuck node since the last reply. The limit for silence doubles with
     * each change, so that a slow network gets enough time in the end. A node that says that it has no leader does
     * not count, because that shows no slow network.
     */
    private int changes;

    /** Whether the search has passed over its latest greeting, because that came from the current node. */
    private boolean passedOver;

    private record Failing(long since, long last) {}

    /**
     * @param target an empty name is taken from the first node that greets
     * @param onChange called when the answers to what was sent can no longer arrive
     */
    public Failover(
            HttpClientSettings settings,
            Target target,
            TunnelSocket.Listener listener,
            Runnable onChange,
            TunnelSockets sockets,
            ClientEnvironment environment) {
        super("tunnel");
        this.search = new NodeSearch(settings, listener, InetAddress::getAllByName, sockets, environment);
        this.target = target;
        this.onChange = onChange;
        this.environment = environment;
        this.committedAt = environment.nanos();
    }

    public Target target() {
        return target;
    }

    /** Returns the full address of the node at the other end. */
    public String nodeAddress() {
        return address;
    }

    public boolean isConnected() {
        return current.isPresent();
    }

    /** Returns whether the node can pass requests on to a leader. */
    public boolean reachesLeader(long now) {
        return hasLeader && answers(now);
    }

    /** Returns whether the next {@link #check} must come soon. */
    public boolean isUrgent(long now) {
        return !due.isEmpty() || pinged || !reachesLeader(now);
    }

    /**
     * Asks the tunnel's writer thread to call {@link TunnelSocket.Listener#onWorkRequested}. Returns false if there is
     * no tunnel.
     */
    public boolean requestWork() {
        Optional<TunnelSocket> socket = current;
        socket.ifPresent(TunnelSocket::requestWork);
        return socket.isPresent();
    }

    @Override
    public boolean answers(long now) {
        return current.isPresent() && silence(now) < silenceLimit() && (hasLeader || now - usableFrom >= 0);
    }

    @Override
    public boolean isLocal() {
        return true;
    }

    @Override
    public boolean losesMessages() {
        return false;
    }

    @Override
    public void send(Target cluster, long number, Request request, long bytes, long timeout) {
        long now = environment.nanos();
        if (!request.mayWait()) {
            due.put(number, now);
        }
        send(new Frame.Relay(number, timeoutMillis(now + timeout, now), request));
    }

    /** Queues a frame for the next {@link #flush}. Pings the node at once, unless it has just been heard. */
    public void sendChecked(Frame frame, long now) {
        send(frame);
        if (now - current.orElseThrow().heardAt() >= PING_AFTER) {
            ping(now);
        }
    }

    /** Queues a frame for the next {@link #flush}. */
    public void send(Frame frame) {
        current.ifPresent(socket -> socket.send(frame));
    }

    public void flush() {
        current.ifPresent(TunnelSocket::flush);
    }

    /** Returns how long a node may try. It is a little less than the client has, so that the node can say why. */
    public static long timeoutMillis(long deadline, long now) {
        long left = TimeUnit.NANOSECONDS.toMillis(deadline - now);
        return Math.max(1, left - Math.min(left / 10, 200));
    }

    /** Handles a frame. Returns whether it is an answer on the current tunnel, which the caller handles too. */
    public boolean onFrame(TunnelSocket socket, Frame frame, long now) {
        boolean isCurrent = current.orElse(null) == socket;
        if (frame instanceof Frame.State state) {
            if (isCurrent) {
                onState(state, now);
            } else if (search.isAttempt(socket)) {
                onGreeting(socket, state, now);
            }
            return false;
        }
        if (frame instanceof Frame.AtWork) {
            if (isCurrent && due.remove(frame.id()) != null) {
                due.put(frame.id(), now);
            }
            return false;
        }
        if (isCurrent) {
            Long sentAt = due.remove(frame.id());
            onAnswer(frame, sentAt == null ? now : sentAt, now);
        }
        return isCurrent;
    }

    public void onEnd(TunnelSocket socket, Throwable reason, long now) {
        if (search.isAttempt(socket)) {
            search.settle(socket, Optional.of(ConnectFailure.of(reason)), now);
        } else if (current.orElse(null) == socket) {
            use(Optional.empty());
        }
    }

    /**
     * Pings the node when that is due, and searches for another one when this one is silent, has no leader, or is
     * stuck.
     *
     * @param needed whether the client has a request or a subscription
     */
    public void check(boolean needed, long now) {
        if (current.isPresent() && silence(now) >= DEAD_AFTER) {
            use(Optional.empty());
        }
        if (current.isPresent() && isPingDue(now)) {
            ping(now);
        }
        if (needed && isInDoubt(now)) {
            search.proceed(now);
        } else {
            search.stop(now);
            passedOver = false;
        }
    }

    /** Returns why no node will serve this client; empty if one may. */
    public Optional<Refusal> refusal() {
        return current.isPresent() ? Optional.empty() : search.refusal();
    }

    /** Closes all tunnels. The stage completes when their threads are about to end. */
    public CompletionStage<Void> close() {
        search.stop(environment.nanos());
        current.ifPresent(TunnelSocket::close);
        current = Optional.empty();
        return search.ended();
    }

    private void onAnswer(Frame frame, long sentAt, long now) {
        if (frame instanceof Frame.Replied replied && replied.reply() instanceof ClientReply.Submitted) {
            committedAt = now;
        }
        if (!(frame instanceof Frame.Failed failed) || failed.refusal().isPresent()) {
            changes = 0;
            failing = Optional.empty();
        } else {
            long since = failing.filter(known -> sentAt - known.last() < LONGEST_RETRY)
                    .map(Failing::since)
                    .orElse(sentAt);
            failing = Optional.of(new Failing(since, now));
        }
    }

    private void onState(Frame.State state, long now) {
        leaderlessSince = hasLeader ? now : leaderlessSince;
        hasLeader = state.hasLeader();
        pingTook = pinged ? Math.min(now - pingedAt, DEAD_AFTER) : pingTook;
        pinged = false;
    }

    private void onGreeting(TunnelSocket socket, Frame.State state, long now) {
        if (!target.fits(state.target())) {
            String other = "it belongs to cluster \"" + state.target().cluster() + "\" group \""
                    + state.target().group() + "\", not to \"" + target.cluster() + "\" \"" + target.group() + "\""
                    + (ShardSet.mayBeShard(target.group()) ? ", and has no such shard" : "");
            search.settle(socket, Optional.of(new ConnectFailure(other, Optional.of(Refusal.FOREIGN))), now);
            socket.close();
            return;
        }
        search.settle(socket, Optional.empty(), now);
        boolean answers = current.isPresent() && silence(now) < silenceLimit();
        passedOver = answers && shouldPassOver(state);
        if (passedOver) {
            socket.close();
        } else if (answers && !state.hasLeader()) {
            search.awaitElection(now);
            socket.close();
        } else {
            changes += current.isPresent() && (hasLeader || !answers) ? 1 : 0;
            moveTo(socket, state, now);
        }
    }

    /**
     * Returns whether the search goes straight on, because it has reached the current node again. That node is no
     * better on a second tunnel, and says nothing about the others. But it may be the only one in reach. So it is not
     * passed over twice in a row, nor at a single address during an election, which more connections would slow down.
     */
    private boolean shouldPassOver(Frame.State greeting) {
        return greeting.address().equals(address) && !passedOver && (greeting.hasLeader() || search.addresses() > 1);
    }

    private void moveTo(TunnelSocket socket, Frame.State state, long now) {
        target = state.target();
        address = state.address();
        hasLeader = state.hasLeader();
        // A node without a leader may be cut off from the others. So the search goes on at once, and the other nodes
        // get a moment to greet before this one is sent requests.
        leaderlessSince = now - silenceLimit();
        usableFrom = search.addresses() > 1 ? now + SILENCE / 2 : now;
        use(Optional.of(socket));
    }

    private void use(Optional<TunnelSocket> socket) {
        current.ifPresent(TunnelSocket::close);
        current = socket;
        pinged = false;
        pingedAt = environment.nanos();
        pingTook = 0;
        due.clear();
        failing = Optional.empty();
        onChange.run();
    }

    private boolean isInDoubt(long now) {
        return current.isEmpty()
                || silence(now) >= silenceLimit()
                || (!hasLeader && now - leaderlessSince >= SILENCE + 2 * pingTook)
                || stuckFor(now) >= STUCK_FACTOR * silenceLimit() + patience();
    }

    /**
     * Returns for how long the node has made no progress. Any committed command counts as progress, however long other
     * requests wait, because another node would be no quicker then.
     */
    private long stuckFor(long now) {
        return Math.min(Math.max(longestWait(now), failingFor(now)), now - committedAt);
    }

    private boolean isPingDue(long now) {
        long sincePing = now - pingedAt;
        return sincePing >= PING_IDLE_AFTER || (sincePing >= PING_AFTER && longestWait(now) >= PING_AFTER);
    }

    private void ping(long now) {
        if (!pinged) {
            pinged = true;
            pingedAt = now;
            send(new Frame.Ping(0));
        }
    }

    /** Returns the length of the run of failures, from its first request on, and of the wait that has followed it. */
    private long failingFor(long now) {
        long wait = longestWait(now);
        return failing.filter(known -> now - wait - known.last() < LONGEST_RETRY)
                .map(known -> known.last() - known.since() + Math.min(wait, now - known.last()))
                .orElse(0L);
    }

    private long longestWait(long now) {
        return due.isEmpty() ? 0 : now - due.values().iterator().next();
    }

    /** Returns for how long nothing has arrived although a ping is unanswered. */
    private long silence(long now) {
        return pinged ? Math.min(now - pingedAt, now - current.orElseThrow().heardAt()) : 0;
    }

    private long silenceLimit() {
        return (SILENCE << Math.min(changes, MOST_DOUBLINGS)) + 2 * pingTook;
    }

    @Override
    public String asLeader() {
        return "the leader, asked through " + current.orElseThrow().endpoint() + ",";
    }

    @Override
    public String toString() {
        return search.toString();
    }
}
