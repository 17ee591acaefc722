package io.balsa.role.replica;

import io.balsa.machine.DateUse;
import io.balsa.model.Configuration;
import io.balsa.model.DateStamp;
import io.balsa.model.EffectReport;
import io.balsa.model.NodeId;
import io.balsa.protocol.Hello;
import io.balsa.protocol.reply.Alarm;
import io.balsa.role.peer.Vouch;
import io.balsa.role.state.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * What the wall clocks of the voters show, as their greetings and pulses tell. The date of a group is what a majority
 * of them agrees on, so one wrong clock among three has no effect, even if it is the leader's. All values are in
 * milliseconds.
 */
final class VoterClocks {
    /** Clocks that differ by more raise an alarm. */
    private static final long TOLERANCE = 5000;

    /** A reading counts for so long, and for the delay of its link. */
    private static final Duration FRESH = Duration.ofSeconds(5);

    /** A greeting that is late makes its clock seem behind, so the best of so many counts. */
    private static final int SAMPLES = 4;

    private static final Duration ALARM_AFTER = Duration.ofSeconds(3);
    private static final long UNKNOWN = Long.MIN_VALUE;

    private final Node node;
    private final DateUse use;
    private final Map<NodeId, Deque<Reading>> readings = new HashMap<>();
    private Optional<Alarm> problem = Optional.empty();
    private long soundAt;

    /** @param receivedAt by this server's monotonic clock */
    private record Reading(long wallMillis, long receivedAt) {}

    /** The clocks of a majority have reached the first date, and those of a majority have not passed the second. */
    record Bounds(long earliest, long latest) {}

    VoterClocks(Node node, DateUse use) {
        this.node = node;
        this.use = use;
        this.soundAt = node.clock().now();
    }

    boolean isNeeded() {
        return use != DateUse.NONE;
    }

    boolean isReadByHandlers() {
        return use == DateUse.READS;
    }

    /** Returns this server's clock for its greetings. */
    Optional<Long> own() {
        return isNeeded() ? Optional.of(node.clock().wallMillis()) : Optional.empty();
    }

    /** Reads the clock in a greeting, unless this server has refused its sender. */
    void onGreeting(Hello hello) {
        NodeId peer = hello.sender().from();
        if (isNeeded()
                && clockIn(hello).isPresent()
                && node.peers().lastHello(peer).equals(Optional.of(hello))) {
            readings.keySet().removeIf(former -> !node.peers().knows(former));
            Deque<Reading> recent = readings.computeIfAbsent(peer, first -> new ArrayDeque<>());
            recent.add(new Reading(possible(clockIn(hello).get()), node.clock().now()));
            if (recent.size() > SAMPLES) {
                recent.remove();
            }
        }
    }

    private static Optional<Long> clockIn(Hello hello) {
        return hello.replica().flatMap(Hello.Replica::wallMillis);
    }

    private static long possible(long date) {
        return Math.max(0, Math.min(date, DateStamp.LAST_DATE));
    }

    /** Whether no voter has shown older code, which tells no clock. While one has, no handler can use the date. */
    boolean areAllTold() {
        return node.configuration().members().keySet().stream()
                .filter(node.configuration()::isVoter)
                .flatMap(voter -> node.peers().lastHello(voter).stream())
                .allMatch(hello -> clockIn(hello).isPresent());
    }

    /** Returns nothing unless the clocks of a majority are known. */
    Optional<Bounds> bounds() {
        Map<NodeId, Long> clocks = clocks();
        Configuration voters = node.configuration();
        if (!voters.isQuorum(clocks.keySet())) {
            return Optional.empty();
        }
        return Optional.of(new Bounds(
                voters.quorumReached(voter -> clocks.getOrDefault(voter, UNKNOWN)),
                -voters.quorumReached(voter -> clocks.containsKey(voter) ? -clocks.get(voter) : UNKNOWN)));
    }

    private Map<NodeId, Long> clocks() {
        Map<NodeId, Long> clocks = new HashMap<>();
        readings.forEach((peer, recent) -> recent.stream()
                .filter(reading ->
                        node.clock().isWithin(FRESH.plusNanos(node.peers().delayTo(peer)), reading.receivedAt()))
                .mapToLong(reading -> reading.wallMillis() + node.clock().millisSince(reading.receivedAt()))
                .max()
                .ifPresent(now -> clocks.put(peer, now)));
        for (NodeId peer : readings.keySet()) {
            Vouch vouch = node.peers().vouchFor(peer);
            vouch.contact()
                    .filter(any -> vouch.holds())
                    .ifPresent(pulses -> clocks.put(
                            peer, possible(pulses.clockOffset() + node.clock().millisSince(0))));
        }
        clocks.put(node.id(), possible(node.clock().wallMillis()));
        return clocks;
    }

    /** Compares this server's clock with those of the voters, and theirs with the date of the state machines. */
    void compare(List<EffectReport> reports) {
        Optional<Bounds> agreed = isNeeded() ? bounds() : Optional.empty();
        problem = agreed.flatMap(bounds -> ofOwnClock(bounds).or(() -> ofDate(bounds, reports)));
        soundAt = problem.isEmpty() ? node.clock().now() : soundAt;
    }

    boolean hasProblem() {
        return problem.isPresent();
    }

    Optional<Alarm> alarm() {
        return problem.filter(any -> !node.clock().isWithin(ALARM_AFTER, soundAt));
    }

    private Optional<Alarm> ofOwnClock(Bounds bounds) {
        long own = node.clock().wallMillis();
        long difference =
                own - bounds.earliest() > bounds.latest() - own ? own - bounds.earliest() : own - bounds.latest();
        return Math.abs(difference) <= tolerance()
                ? Optional.empty()
                : Optional.of(new Alarm(
                        Alarm.CLOCK_DIFFERS,
                        false,
                        "the clock of " + node.id() + " is " + Math.abs(difference) / 1000 + " s "
                                + (difference > 0 ? "ahead of" : "behind") + " that of other voters",
                        "synchronize the clocks of the hosts; the date of the state machines follows the majority"));
    }

    private Optional<Alarm> ofDate(Bounds bounds, List<EffectReport> reports) {
        return reports.stream()
                .flatMap(report -> report.date().stream().boxed())
                .filter(date -> date > bounds.latest() + tolerance())
                .findFirst()
                .map(date -> new Alarm(
                        Alarm.CLOCK_DIFFERS,
                        false,
                        "the date stands still at " + Instant.ofEpochMilli(date)
                                + ", because the clocks show an earlier one",
                        "synchronize the clocks of the hosts; if they are right, wait for that date or"
                                + " restore a backup from before the jump"));
    }

    private long tolerance() {
        return TOLERANCE + TimeUnit.NANOSECONDS.toMillis(node.peers().majorityDelay());
    }
}
