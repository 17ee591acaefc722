package io.balsa.sim.load;

import io.balsa.client.Connection;
import io.balsa.client.LogGapException;
import io.balsa.client.LogSubscription;
import io.balsa.client.UnavailableException;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.protocol.ClientRequest;
import io.balsa.sim.cluster.ApiProgram;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.network.SimNetwork.Transmission;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * A program with a {@link LogSubscription}. It must get the committed entries once and in order. It may miss dropped
 * entries that were no applied commands, and is told of a gap only if a command was dropped.
 *
 * <p>After the faults it loses the route to its server for good, and must still reach the end of the log.
 */
final class SubscriberProgram extends ApiProgram {
    private static final Duration WAIT = Duration.ofSeconds(1);
    private static final int LOOK_AGAIN_MILLIS = 20;

    /** A busy reader stays this far behind, so that its server never finds it idle. */
    private static final int ENTRIES_BEHIND = 30;

    private static final int FREEZE_AFTER_MILLIS = 2500;

    /** Two seconds of silence, and the time to find another server. */
    private static final int LEAVE_WITHIN_MILLIS = 3400;

    private boolean busy;
    private long next = 1;
    private boolean hasRead;

    /** The server that was last asked for entries. */
    private Optional<NodeId> server = Optional.empty();

    private Optional<NodeId> frozen = Optional.empty();
    private boolean hasLeftFrozen;

    SubscriberProgram(String name, Cluster cluster) {
        super(name, cluster);
        busy = random().nextInt(3) > 0;
        cluster.environment().network().addTap(this::onSend);
    }

    private void onSend(Transmission transmission) {
        if (transmission.message() instanceof ClientRequest.Subscribe request
                && request.from() > 0
                && transmission.route().from().equals(process().id())) {
            server = Optional.of(transmission.route().to());
            hasLeftFrozen |= frozen.isPresent() && !frozen.equals(server);
        }
    }

    @Override
    public boolean isDone() {
        return isClosing() && next > committed();
    }

    @Override
    protected void run(Connection connection) {
        hasRead = false;
        read(connection.subscribe(next));
    }

    private void read(LogSubscription log) {
        if (busy && !isClosing() && hasRead && committed() - next < ENTRIES_BEHIND) {
            process().after(LOOK_AGAIN_MILLIS, () -> read(log));
        } else {
            call("next", WAIT, log.next(WAIT), entries -> onEntries(log, entries), this::onFailure);
        }
    }

    private void onEntries(LogSubscription log, List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            if (entry.index() > next && isCompacted() && !hasApplied(next, entry.index())) {
                counts().add("droppedEntriesPassed", 1);
                next = entry.index();
            }
            if (entry.index() != next || !cluster().safety().reference().isCommitted(entry)) {
                require(false, "Subscribers get the committed log", entry + " instead of the entry " + next);
            }
            next++;
            hasRead = true;
        }
        counts().add("entriesRead", entries.size());
        read(log);
    }

    private void onFailure(Throwable failure) {
        note("has lost its subscription: " + failure);
        if (failure instanceof LogGapException gap) {
            long first = gap.firstMissing();
            boolean followsOn = first >= next && !hasApplied(next, first);
            require(isCompacted() && followsOn && gap.firstAvailable() > first, "Gaps are real", gap);
            boolean hasCommand = LongStream.range(first, gap.firstAvailable())
                    .anyMatch(cluster().safety().reference()::mayBeCommand);
            require(hasCommand, "No gap without a dropped command", gap);
            counts().add("logGaps", 1);
            next = committed() + 1;
        } else {
            require(failure instanceof UnavailableException && !hasRead, "A subscription outlasts any outage", failure);
        }
        run(process().ofProgram());
    }

    private boolean isCompacted() {
        return cluster().ids().stream()
                .anyMatch(id -> cluster().safety().observed(id).snapshot().index() >= next);
    }

    private boolean hasApplied(long from, long before) {
        return LongStream.range(from, before)
                .anyMatch(cluster().safety().reference().applied()::containsKey);
    }

    @Override
    public void afterFaults() {
        process().after(FREEZE_AFTER_MILLIS, this::freeze);
    }

    /** Cuts the route to the server, if the subscription is current and was given the address of another member. */
    private void freeze() {
        boolean hasOther = cluster().clusterState().runningMembers().stream()
                .anyMatch(other -> knownServers().contains(other.id()) && !server.equals(Optional.of(other.id())));
        if (hasOther && hasRead && committed() - next < 2 * ENTRIES_BEHIND) {
            frozen = server;
            busy = false;
            note("no longer reaches " + frozen.orElseThrow());
            cluster().environment().network().cutBoth(process().id(), frozen.orElseThrow());
            counts().add("feedsFrozen", 1);
            process()
                    .after(
                            LEAVE_WITHIN_MILLIS,
                            () -> require(hasLeftFrozen, "Subscribers leave a frozen server", frozen));
        }
    }

    private long committed() {
        return cluster().safety().reference().committed().size();
    }
}
