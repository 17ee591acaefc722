package io.balsa.role.peer;

import io.balsa.InternalApi;
import io.balsa.model.HistoryTag;
import io.balsa.model.NodeId;
import io.balsa.model.Sender;
import io.balsa.protocol.Edition;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Pulse;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.link.Link;
import io.balsa.role.time.Clock;
import io.balsa.role.time.ElectionTimeout;
import io.balsa.role.time.Pace;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * A link to one peer that remembers when the peer was last heard, and how slow it has been. A quiet link carries no
 * entries and fewer greetings, because they would pile up before a broken connection. Votes and heartbeats are always
 * sent: the peer may only be slow.
 */
@InternalApi
public final class PeerLink {
    private static final long NEVER = Long.MIN_VALUE / 2;
    private static final int EAGER_PROBES = 3;
    private static final Duration LONGEST_MEETING = Duration.ofMinutes(2);

    /** Announced in place of the hello interval while a greeting goes only with news. */
    private static final Duration ANY_TIME = Duration.ofDays(365);

    private final NodeId peer;
    private Sender self;
    private Link link;
    private List<Link> alternatives = List.of();

    /**
     * The pass, a secret number that this server has given to the peer, and that the peer must show in its messages. It
     * stays the same when the peer moves.
     */
    private long pass;

    private final Clock clock;
    private final Function<LongPredicate, HistoryTag> tags;
    private final LinkDelay delay;
    private final Vouch vouch = new Vouch();
    private final Duration betweenRefused;
    private final long openedAt;
    private Duration quietAfter;
    private long lastHeard = NEVER;
    private long firstHelloAt = NEVER;
    private long lastProbe = NEVER;

    private long lastToRefused = NEVER;
    private int probes;
    private boolean reportedDown;
    private boolean replaced;
    private long fingerprint;
    private Optional<Hello> lastHello = Optional.empty();
    private Optional<Hello> lastOfSameHistory = Optional.empty();

    /**
     * @param tags makes the history tag of a message. Its argument tells whether the peer already has a given
     *     fingerprint, and so needs no claim
     */
    public PeerLink(NodeId peer, Sender self, Link link, Clock clock, Function<LongPredicate, HistoryTag> tags) {
        this.tags = tags;
        this.peer = peer;
        this.self = self;
        this.link = link;
        this.pass = link.pass();
        this.clock = clock;
        this.delay = new LinkDelay(clock.timing(), clock.now());
        this.quietAfter = clock.timing().quietAfter();
        this.betweenRefused = clock.timing().probe().multipliedBy(3);
        this.openedAt = clock.now();
    }

    public NodeId peer() {
        return peer;
    }

    /** Sends everything to another address from now on. */
    void moveTo(Link moved) {
        link = moved;
    }

    /**
     * Goes on with the passes that were exchanged over an earlier link to the same peer at the same address.
     */
    void keepPassesOf(PeerLink earlier) {
        pass = earlier.pass;
        self = self.withPass(earlier.self.pass());
    }

    /** Sets the links to other addresses of the peer. They carry only greetings, and only while it is silent. */
    void alsoTry(List<Link> others) {
        alternatives = others;
    }

    public Vouch vouch() {
        return vouch;
    }

    /** Whether the peer needs no heartbeats and greetings, because its node will show when it runs again. */
    public boolean isAbsent() {
        return vouch.showsAbsence(isHeardRecently());
    }

    /** The peer's last greeting, unless another process has spoken in its name since. */
    public Edition admitted() {
        return lastHello.filter(any -> !replaced).flatMap(Hello::edition).orElse(Edition.NONE);
    }

    private long heardAt() {
        return Math.max(lastHeard, vouch.heardAt());
    }

    public void onHeard() {
        vouch.onMessage();
        lastHeard = clock.now();
        probes = 0;
        replaced = false;
    }

    /** Notes the tag of a message that was accepted. */
    public void onTag(Optional<HistoryTag> tag) {
        fingerprint = tag.map(HistoryTag::fingerprint).orElse(0L);
    }

    /**
     * Notes a greeting whose sender has this server's history, even if it has another data folder than expected.
     */
    public void onSameHistory(Hello hello) {
        lastOfSameHistory = Optional.of(hello);
    }

    public Optional<Hello> lastOfSameHistory() {
        return lastOfSameHistory;
    }

    /** Leaves {@link #lastOfSameHistory} empty until the next such greeting. */
    public void forgetSameHistory() {
        lastOfSameHistory = Optional.empty();
    }

    private Sender sender() {
        return self.with(tags.apply(own -> !isQuiet() && fingerprint == own));
    }

    /**
     * Another process sends messages under the peer's name, or the peer has lost its data folder. The peer counts as
     * silent until it is heard itself.
     */
    public void markReplaced() {
        replaced = true;
    }

    /** The peer's last greeting; empty before the first one. */
    public Optional<Hello> lastHello() {
        return lastHello;
    }

    /** How much the peer is preferred as a leader, as its {@link Hello} says. */
    public int priority() {
        return lastHello.isPresent() ? lastHello.get().priority() : 0;
    }

    public boolean isQuiet() {
        return replaced || !isHeardRecently();
    }

    /** Whether the peer itself was heard recently, whether or not another process uses its name. */
    public boolean isHeardRecently() {
        return vouch.holds() || (lastHeard != NEVER && clock.isWithin(quietAfter, heardAt()));
    }

    /** The recent delay of this link in nanoseconds; see {@link LinkDelay}. */
    public long delay() {
        return vouch.contact().isPresent() ? vouch.contact().get().delay() : delay.nanos();
    }

    /** See {@link LinkDelay#latestNanos}. */
    public long latestDelay() {
        return vouch.contact().map(Pulse.Contact::latestDelay).orElseGet(delay::latestNanos);
    }

    /**
     * Whether the peer is heard, and hears this server. Where pulses tell that, the greetings do not, because they are
     * too rare to echo each other.
     */
    boolean worksBothWays() {
        return !isQuiet() && !vouch.contact().map(Pulse.Contact::isOneWay).orElseGet(delay::isOneWay);
    }

    /** The delay in nanoseconds with which the peer reaches a majority, as its last {@link Hello} says. */
    long announcedDelay() {
        if (isGone()) {
            return 0;
        }
        return vouch.contact().isPresent() ? vouch.contact().get().announcedDelay() : delay.announced();
    }

    /**
     * Whether a process with another data folder or history has taken the peer's place, and the peer itself has been
     * silent for longer than its delay explains. That delay then says nothing, and no greeting will correct it.
     */
    boolean isGone() {
        if (!replaced || lastHeard == NEVER) {
            return replaced;
        }
        return isSilenceUnexplained();
    }

    /** Whether the peer has been silent for so long that its last delay, which it cannot take back, is outdated. */
    boolean isOverdue() {
        return lastHeard != NEVER
                && !vouch.holds()
                && !clock.isWithin(LinkDelay.longestRememberedTimeout(clock.timing()), heardAt())
                && isSilenceUnexplained();
    }

    private boolean isSilenceUnexplained() {
        long explained = vouch.contact()
                .map(contact -> Math.max(contact.delay(), contact.announcedDelay()))
                .filter(any -> !replaced)
                .orElseGet(() -> Math.max(delay.nanos(), delay.announced()));
        return !clock.isWithin(clock.timing().quietAfter().plusNanos(explained), heardAt());
    }

    /** Keeps a {@link Hello} that has just arrived, and measures the link with its stamp. */
    public void onHello(Hello hello) {
        lastHello = Optional.of(hello);
        long now = clock.now();
        firstHelloAt = firstHelloAt == NEVER ? now : firstHelloAt;
        hello.stamp().ifPresent(times -> delay.onHello(times, now));
        adaptToDelay();
    }

    /** A slow peer counts as heard for longer. */
    public void adaptToDelay() {
        Duration configured = clock.timing().quietAfter();
        Duration stretched = ElectionTimeout.forDelay(clock.timing(), delay()).min();
        quietAfter = configured.plus(stretched).minus(clock.timing().electionMin());
    }

    /** Milliseconds since the peer was last heard; -1 when it never was. */
    public long silence() {
        return lastHeard == NEVER ? -1 : clock.millisSince(heardAt());
    }

    /**
     * Sends a small message. If another process has taken the peer's place, it gets a message only now and then: this
     * server refuses that process, but regular heartbeats would make it believe that it is a working member.
     */
    public void tell(Function<Sender, RaftMessage> message) {
        boolean refused = replaced && !isHeardRecently();
        if (isSendingBlocked() || (refused && clock.isWithin(betweenRefused, lastToRefused))) {
            return;
        }
        if (refused) {
            lastToRefused = clock.now();
        }
        if (isQuiet()) {
            link.probe(message.apply(sender()));
        } else {
            link.tell(message.apply(sender()));
        }
    }

    /**
     * Sends a {@link Hello}, which says which server this is and how it is reached. A quiet link gets one only when a
     * probe is due.
     *
     * @param majorityDelay the delay in nanoseconds with which this server reaches a majority
     */
    public void greet(Function<Sender, Hello> greeting, long majorityDelay) {

        Duration interval = vouch.applies() ? ANY_TIME : clock.timing().hello();
        if (!isQuiet()) {
            link.tell(greeting(greeting, link, delay.stamp(clock.now(), interval, majorityDelay)));
        } else if (isProbeDue()) {
            probes++;
            lastProbe = clock.now();
            Hello.Stamp stamp = delay.stamp(clock.now(), interval.plus(probePause()), majorityDelay);
            probed().forEach(way -> way.probe(greeting(greeting, way, stamp)));
        }
    }

    private Stream<Link> probed() {
        return Stream.concat(Stream.of(link), isQuiet() ? alternatives.stream() : Stream.empty());
    }

    /** Puts the passes into the greeting, but only on a link that no other server can read. */
    private Hello greeting(Function<Sender, Hello> greeting, Link way, Hello.Stamp stamp) {
        boolean proven = way.isProven();
        return greeting.apply(proven ? sender() : sender().withPass(0)).onLink(proven ? pass : 0, Optional.of(stamp));
    }

    /** Whether this is the pass that the peer must show. */
    public boolean isValidPass(long shown) {
        return shown == pass;
    }

    /**
     * Whether the peer may have got this pass earlier, for instance from this server before its restart. The peer shows
     * the old pass until both connections are up and greetings have been exchanged, and an outdated address in DNS can
     * delay that.
     */
    public boolean mayBeOldPass(long shown) {
        return shown != 0
                && clock.isWithin(LONGEST_MEETING, openedAt)
                && (firstHelloAt == NEVER || clock.isWithin(clock.timing().firstWord(), firstHelloAt));
    }

    /**
     * Echoes the pass that a sender has offered, on the authenticated link. Only the real peer can read it there, and
     * the echo proves to the peer who this server is.
     */
    public void echoPass(long offer, Function<Sender, Hello> greeting) {
        if (offer != 0) {
            probed().filter(Link::isProven)
                    .forEach(way ->
                            way.probe(greeting.apply(sender().withPass(offer)).onLink(pass, Optional.empty())));
        }
    }

    /** Keeps the pass that the peer itself has given to this server. A new pass is confirmed at once. */
    public void acceptPass(long offer, Function<Sender, Hello> greeting) {
        if (offer != 0 && offer != self.pass()) {
            self = self.withPass(offer);
            echoPass(offer, greeting);
        }
    }

    /** Whether nothing may be sent, because the peer would not accept it yet or another process might read it. */
    private boolean isSendingBlocked() {
        return pass != 0 && (self.pass() == 0 || !link.isProven());
    }

    /**
     * Sends entries or a part of a snapshot; nothing over a silent link.
     *
     * @param bulk whether to use the connection for large messages
     */
    public void sendData(Function<Sender, RaftMessage> message, boolean bulk) {
        if (isQuiet() || isSendingBlocked()) {
            return;
        }
        if (bulk) {
            link.bulk(message.apply(sender()));
        } else {
            link.tell(message.apply(sender()));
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
        Duration timeout = quietAfter.plus(clock.timing().probe());
        boolean down = !maybeStarting && !vouch.holds() && (lastHeard == NEVER || !clock.isWithin(timeout, heardAt()));
        boolean changed = down != reportedDown;
        reportedDown = down;
        return changed;
    }

    /** The result of the last {@link #hasReachabilityChanged}: whether the peer is silent. */
    boolean isReportedDown() {
        return reportedDown;
    }

    /** Returns the nanoseconds until the silence of the peer has a further consequence. */
    public long untilSilent() {
        if (vouch.holds() || reportedDown) {
            return Pace.NEVER;
        } else if (lastHeard == NEVER) {
            return clock.until(clock.timing().firstWord(), openedAt);
        }
        return clock.until(
                isHeardRecently() ? quietAfter : quietAfter.plus(clock.timing().probe()), heardAt());
    }

    private boolean isProbeDue() {
        return lastProbe == NEVER || !clock.isWithin(probePause(), lastProbe);
    }

    private Duration probePause() {
        return probes < EAGER_PROBES ? Duration.ZERO : clock.timing().probe();
    }
}
