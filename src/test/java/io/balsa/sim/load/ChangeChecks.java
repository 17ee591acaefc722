package io.balsa.sim.load;

import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.protocol.AdminRequest;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.network.SimNetwork.Transmission;
import io.balsa.sim.runtime.Violation;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Compares what the only operator of a cluster is told with the committed configurations. A change that is reported as
 * done is committed, and one that is refused is never made.
 */
final class ChangeChecks {
    private final Cluster cluster;

    /** The changes that may be made at any time, because their outcome is unknown or the network has copied them. */
    private final Set<Change> inDoubt = new HashSet<>();

    private Optional<Change> open = Optional.empty();
    private Optional<Change> lastSent = Optional.empty();
    private boolean hasHeld;
    private boolean wasMade;
    private Configuration last;

    enum Kind {
        ADD,
        PROMOTE,
        DEMOTE,
        REMOVE
    }

    record Change(Kind kind, NodeId server) {
        boolean holdsIn(Configuration members) {
            return switch (kind) {
                case ADD -> members.isMember(server);
                case PROMOTE -> members.voters().contains(server);
                case DEMOTE -> members.isLearner(server);
                case REMOVE -> !members.isMember(server);
            };
        }
    }

    ChangeChecks(Cluster cluster) {
        this.cluster = cluster;
        last = cluster.members().newest();
        cluster.safety().alsoCheck(this::follow);
        cluster.environment().network().addTap(new SimNetwork.Tap() {
            @Override
            public void onSend(Transmission transmission) {}

            @Override
            public void onDuplicate(Transmission transmission) {
                if (transmission.message() instanceof AdminRequest.ChangeMembers) {
                    lastSent.ifPresent(inDoubt::add);
                }
            }
        });
    }

    /** The operator asks for a change. If the one before is neither done nor refused, it stays in doubt. */
    void begin(Change change) {
        open.ifPresent(inDoubt::add);
        open = Optional.of(change);
        lastSent = open;
        hasHeld = change.holdsIn(last);
        wasMade = false;
    }

    void done() {
        if (!hasHeld) {
            throw new Violation("What is reported as done is done", open.orElseThrow() + " in " + last);
        }
        open = Optional.empty();
    }

    void refused(Throwable failure) {
        if (wasMade && !inDoubt.contains(open.orElseThrow())) {
            throw new Violation("What is refused is not done", open.orElseThrow() + ": " + failure);
        }
        open = Optional.empty();
    }

    private void follow() {
        Configuration newest = cluster.members().newest();
        if (newest.isJoint() || newest.equals(last)) {
            return;
        }
        for (NodeId server : cluster.ids()) {
            changeOf(server, newest).ifPresent(this::checkAskedFor);
        }
        last = newest;
        hasHeld |= open.filter(change -> change.holdsIn(newest)).isPresent();
    }

    private Optional<Change> changeOf(NodeId server, Configuration next) {
        if (last.isMember(server) != next.isMember(server)) {
            return Optional.of(new Change(next.isMember(server) ? Kind.ADD : Kind.REMOVE, server));
        }
        return last.isVoter(server) == next.isVoter(server)
                ? Optional.empty()
                : Optional.of(new Change(next.isVoter(server) ? Kind.PROMOTE : Kind.DEMOTE, server));
    }

    private void checkAskedFor(Change made) {
        if (open.equals(Optional.of(made))) {
            wasMade = true;
        } else if (!inDoubt.contains(made)) {
            throw new Violation("What is refused is not done", made + " after " + last);
        }
    }
}
