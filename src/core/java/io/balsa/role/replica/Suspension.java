package io.balsa.role.replica;

import io.balsa.machine.apply.Applier;
import io.balsa.role.state.Node;
import io.balsa.storage.ReplicaFiles;
import java.util.Optional;

/**
 * Whether this server's state is known to be wrong. The server then answers no reads and does not lead, also after a
 * restart, until a {@link Refill} has replaced the state. Its log is sound, so it still votes and stores entries.
 */
final class Suspension {
    private final Node node;
    private final ReplicaFiles files;
    private Optional<String> reason;
    private boolean saved = true;

    Suspension(Node node, ReplicaFiles files) {
        this.node = node;
        this.files = files;
        this.reason = files.suspension();
    }

    /** Why the server is suspended; empty if it is not. */
    Optional<String> reason() {
        return reason;
    }

    void begin(String why) {
        if (reason.isEmpty()) {
            reason = Optional.of(why);
            saved = files.saveSuspension(why);
            tellApplier();
        }
    }

    void end() {
        files.deleteSuspension();
        reason = Optional.empty();
        tellApplier();
    }

    void tellApplier() {
        node.workers().applier().tell(new Applier.Suspended(reason.isPresent()));
    }

    /**
     * Saves the suspension again if saving it has failed. Ends the suspension of a cluster's only member, because no
     * other member could refill it.
     */
    void tick() {
        if (reason.isPresent() && node.memberStatus().isAlone()) {
            end();
        } else if (reason.isPresent() && !saved) {
            saved = files.saveSuspension(reason.get());
        }
    }
}
