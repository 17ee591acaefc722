package io.balsa.role;

import io.balsa.model.NodeId;
import io.balsa.model.Sender;
import io.balsa.protocol.Hello;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.link.Link;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * A link to one peer that remembers when the peer was last heard. Over a silent link only a probe is sent now and then:
 * messages that pile up before a broken connection would arrive much later in one burst, and Pekko does not reconnect a
 * connection that is in use.
 */
final class PeerLink {
    private static final long NEVER = Long.MIN_VALUE / 2;
    private static final int EAGER_PROBES = 3;

    private final NodeId peer;
    private Sender self;
    private final Link link;
    private final Clock clock;
    private final Duration quietAfter;
    private final long openedAt;
    private long lastHeard = NEVER;
    private long lastProbe = NEVER;
    private boolean lastProbeWasHello = true;
    private int probes;
    private boolean reportedDown;
    private boolean replaced;
    private int priority;
    private Optional<Hello.Formats> formats = Optional.empty();
    private Optional<Hello.Replica> replica = Optional.empty();

    PeerLink(NodeId peer, Sender self, Link link, Clock clock) {
        this.peer = peer;
        this.self = self;
        this.link = link;
        this.clock = clock;
        this.quietAfter = clock.timing().quietAfter();
        this.openedAt = clock.now();
    }

    NodeId peer() {
        return peer;
    }

    void heard() {
        lastHeard = clock.now();
        probes = 0;
        replaced = false;
    }

    /**
     * Another process sends messages under the peer's name, or the peer has lost its data folder. The peer counts as
     * silent until it is heard itself.
     */
    void markReplaced() {
        replaced = true;
    }

    /** Notes how much the peer is preferred as a leader, as its {@link Hello} says. */
    void setPriority(int newPriority) {
        priority = newPriority;
    }

    int priority() {
        return priority;
    }

    /** The format levels that the peer can read, as its {@link Hello} says; empty before the first one. */
    Optional<Hello.Formats> formats() {
        return formats;
    }

    void setFormats(Hello.Formats newFormats) {
        formats = Optional.of(newFormats);
    }

    /** The peer's copy of the state, as its last {@link Hello} says; empty before the first one. */
    Optional<Hello.Replica> replica() {
        return replica;
    }

    void setReplica(Optional<Hello.Replica> newReplica) {
        replica = newReplica;
    }

    boolean isQuiet() {
        return replaced || !isHeardRecently();
    }

    /** Whether the peer itself was heard recently, whether or not another process uses its name. */
    boolean isHeardRecently() {
        return lastHeard != NEVER && clock.isWithin(quietAfter, lastHeard);
    }

    /** Milliseconds since the peer was last heard; -1 when it never was. */
    long silence() {
        return lastHeard == NEVER ? -1 : clock.millisSince(lastHeard);
    }

    /** Sends a small message; over a silent link only when a probe is due. */
    void tell(Function<Sender, RaftMessage> message) {
        if (isSendingBlocked()) {
            return;
        }
        if (!isQuiet()) {
            link.tell(message.apply(self));
        } else if (isProbeDue() && (lastProbeWasHello || isProbeOverdue())) {
            probe(message);
            lastProbeWasHello = false;
        }
    }

    private void probe(Function<Sender, RaftMessage> message) {
        probes++;
        lastProbe = clock.now();
        link.probe(message.apply(self));
    }

    /**
     * Sends a {@link Hello}, which says who this server is and how it is reached. Every second probe of a silent link
     * is one: a peer that does not know this server cannot answer the heartbeats of a leader.
     */
    void greet(Function<Sender, Hello> greeting) {
        if (!isQuiet()) {
            link.tell(greeting(greeting));
        } else if (isProbeDue()) {
            probe(to -> greeting(greeting));
            lastProbeWasHello = true;
        }
    }

    /** Puts the passes into the greeting, but only on a link that no other server can read. */
    private Hello greeting(Function<Sender, Hello> greeting) {
        boolean proven = link.isProven();
        return greeting.apply(proven ? self : self.withPass(0)).withOffer(proven ? link.pass() : 0);
    }

    /** Whether this is the pass that the peer must show. */
    boolean isValidPass(long pass) {
        return pass == link.pass();
    }

    /**
     * Echoes the pass that a sender has offered, on the authenticated link. Only the real peer can read it there, and
     * the echo proves to the peer who this server is.
     */
    void echoPass(long offer, Function<Sender, Hello> greeting) {
        if (offer != 0 && link.isProven()) {
            link.probe(greeting.apply(self.withPass(offer)).withOffer(link.pass()));
        }
    }

    /** Keeps the pass that the peer itself has given to this server. A new pass is confirmed at once. */
    void acceptPass(long offer, Function<Sender, Hello> greeting) {
        if (offer != 0 && offer != self.pass()) {
            self = self.withPass(offer);
            echoPass(offer, greeting);
        }
    }

    /** Whether nothing may be sent, because the peer would not accept it yet or another process might read it. */
    private boolean isSendingBlocked() {
        return link.pass() != 0 && (self.pass() == 0 || !link.isProven());
    }

    /**
     * Sends entries or a part of a snapshot; nothing over a silent link.
     *
     * @param bulk whether to use the connection for large messages
     */
    void sendData(Function<Sender, RaftMessage> message, boolean bulk) {
        if (isQuiet() || isSendingBlocked()) {
            return;
        }
        if (bulk) {
            link.bulk(message.apply(self));
        } else {
            link.tell(message.apply(self));
        }
    }

    /**
     * Whether the peer has fallen silent, or is heard again, since the last call. A peer that has never been heard has
     * time to start first. A peer that does not hear this server only sends a probe now and then, and does not count as
     * silent between them.
     */
    boolean hasReachabilityChanged() {
        boolean maybeStarting =
                lastHeard == NEVER && clock.isWithin(clock.timing().firstWord(), openedAt);
        Duration timeout = clock.timing().quietAfter().plus(clock.timing().probe());
        boolean down = !maybeStarting && (lastHeard == NEVER || !clock.isWithin(timeout, lastHeard));
        boolean changed = down != reportedDown;
        reportedDown = down;
        return changed;
    }

    /** The result of the last {@link #hasReachabilityChanged}: whether the peer is silent. */
    boolean isReportedDown() {
        return reportedDown;
    }

    /** Whether no probe was sent for two intervals, which means that no {@link Hello} messages use this link. */
    private boolean isProbeOverdue() {
        return clock.now() - lastProbe >= clock.timing().probe().multipliedBy(2).toNanos();
    }

    private boolean isProbeDue() {
        long wait = clock.timing().probe().toNanos();
        return lastProbe == NEVER || clock.now() - lastProbe >= (probes < EAGER_PROBES ? wait / 5 : wait);
    }
}
