package io.balsa.role.replica;

import io.balsa.protocol.Local;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.Digests;
import io.balsa.role.state.Node;
import java.util.Optional;

/**
 * Compares this server's newest digests with those of the other members, and suspends the server when a majority of the
 * voters has another state. {@link VerificationSchedule} is the leader's side.
 */
final class DigestCheck {
    private static final Local.Digested NONE = new Local.Digested(Digests.NONE, 0);

    private final Node node;
    private final PeerReplicas others;
    private final Suspension suspension;
    private final Differences differences = new Differences();
    private Local.Digested digested = NONE;
    private boolean divergedAsLearner;

    DigestCheck(Node node, PeerReplicas others, Suspension suspension) {
        this.node = node;
        this.others = others;
        this.suspension = suspension;
    }

    /** This server's newest digests. */
    Local.Digested digested() {
        return digested;
    }

    /** A refill does not change the code that has built the wrong state, so this lasts until a restart. */
    boolean hasDivergedAsLearner() {
        return divergedAsLearner;
    }

    Differences differences() {
        return differences;
    }

    void onDigested(Local.Digested newest) {
        digested = newest;
        compare();
    }

    /** The state has been replaced, so its digests say nothing. */
    void forgetDigests() {
        digested = NONE;
    }

    /** Compares with the other members' newest digests. */
    void compare() {
        if (digested.digests().index() == 0) {
            return;
        }
        Comparison comparison = new Comparison(digested.digests(), others.ofMembers());
        differences.update(comparison, node.configuration().members().keySet());
        comparison
                .opposingMajority(
                        node.configuration(), node.settings().replica().trustSnapshots())
                .ifPresent(majority -> {
                    divergedAsLearner |= suspension.reason().isEmpty()
                            && node.configuration().isLearner(node.id());
                    suspension.begin(
                            "its state at index " + comparison.index() + " is not that of the majority " + majority);
                });
    }

    Optional<Alarm> alarm() {
        return differences
                .describe(node.id())
                .map(problem -> new Alarm(
                        Alarm.REPLICAS_DIFFER,
                        isDifferenceCertain(),
                        problem,
                        "run " + node.command("verify") + " to see all members, fix the state machine, then run "
                                + node.command("refill NODE") + " for each wrong one"));
    }

    /**
     * Whether the states certainly differ. Hashes of snapshots do not prove that, because equal states may be written
     * in another order. A cluster whose machine has always done so must not get a critical alarm from an upgrade.
     */
    private boolean isDifferenceCertain() {
        return node.settings().replica().trustSnapshots()
                || digested.digests().parts().stream().anyMatch(part -> part.exact() && differences.isIn(part.name()));
    }
}
