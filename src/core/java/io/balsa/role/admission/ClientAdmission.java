package io.balsa.role.admission;

import io.balsa.InternalApi;
import io.balsa.model.FormatLevel;
import io.balsa.model.HistoryTag.Claim;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Target;
import io.balsa.role.history.OwnHistory;
import io.balsa.role.state.Node;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether a client's request is meant for this server. The client inside a node names that node's {@link
 * OwnHistory#position position} in each request, so that no node passes requests on to another history.
 */
@InternalApi
public final class ClientAdmission {
    private final Node node;
    private final HistoryAdmission histories;
    private final Target own;
    private final boolean hasNamedMachines;
    private boolean hasReportedOldClient;

    public ClientAdmission(Node node, boolean hasNamedMachines) {
        this.hasNamedMachines = hasNamedMachines;
        this.node = node;
        this.histories = new HistoryAdmission(node);
        this.own = new Target(node.settings().clusterId(), node.settings().group());
    }

    /**
     * Whether the request is meant for another cluster, group or history. An empty id matches any.
     *
     * @param leads whether this server leads. A leader that is behind the client's node has been deposed, or leads
     *     another history
     */
    public boolean isForeign(Target target, boolean leads) {
        return !target.fits(own) || isOfOtherHistory(target.position()) || (leads && isBehind(target));
    }

    /** Whether the client is too old, or names a machine where the only one would get the name with the request. */
    public boolean isUnsupported(ClientRequest request) {
        return switch (request) {
            case ClientRequest.Submit submit -> lacksMachine(submit.commands());
            case ClientRequest.Query query -> refusesAsTooOld(query) || lacksMachine(query.queries());
            default -> false;
        };
    }

    private boolean lacksMachine(byte[][] messages) {
        return !hasNamedMachines && Stream.of(messages).anyMatch(MachineAddress::namesMachine);
    }

    /** Only its queries show that a client is too old. A reply cannot say why, so this server logs it once. */
    private boolean refusesAsTooOld(ClientRequest.Query query) {
        boolean isTooOld = query.marksAllShards().isEmpty();
        if (isTooOld && !hasReportedOldClient) {
            hasReportedOldClient = true;
            node.logger().warn("{} refuses a query: {}", node.id(), FormatLevel.OLD_CLIENT);
        }
        return isTooOld;
    }

    private boolean isOfOtherHistory(Optional<Claim> position) {
        return position.isPresent() && histories.excludes(position.get());
    }

    /** Whether this log has not reached the term of the client's position. It may then belong to any history. */
    public boolean isBehind(Target target) {
        return target.position().isPresent()
                && node.history().isBehind(target.position().get());
    }
}
