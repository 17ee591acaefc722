package io.balsa.role.state;

import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import java.util.Optional;

/**
 * What a server may do as a member of a configuration, given the data folder that it has.
 *
 * @param before the previous configuration, as long as the server does not know this one to be committed
 * @param storage the id of the server's data folder
 * @param joined whether the server began with an empty folder in an existing cluster, perhaps under the name of an
 *     earlier voter
 */
@InternalApi
public record MemberStatus(
        Configuration configuration, Optional<Configuration> before, NodeId self, long storage, boolean joined) {

    /** Whether its votes and acknowledgements count. */
    public boolean isVoter() {
        return configuration.isVoter(self) && isKnownBy(!joined);
    }

    /**
     * Whether the server may become a candidate. It also may when it has lost its vote but does not know yet that this
     * is committed: perhaps no other server has the entry, or can be elected without its vote (thesis §4.2.2). A server
     * whose disk was set back may not, because it has forgotten entries and perhaps votes.
     */
    public boolean mayCampaign() {
        return isVoter() || (!configuration.isSetBack(self) && before.stream().anyMatch(old -> in(old).isVoter()));
    }

    /**
     * Whether the server may grant votes.
     *
     * <p>It need not be a voter by its own configuration, which may be older than the candidate's (thesis §4.2). But a
     * server that joined with an empty folder under the name of an earlier voter does not know how that voter has
     * voted. It grants no vote until its log shows it as a learner, or names its new folder, which proves that the
     * cluster knows that the old folder is gone.
     */
    public boolean mayGrant() {
        return isKnownBy(!joined || configuration.isLearner(self));
    }

    /** Whether the server is the only member. */
    public boolean isAlone() {
        return configuration.members().size() == 1 && configuration.isMember(self);
    }

    private MemberStatus in(Configuration other) {
        return new MemberStatus(other, Optional.empty(), self, storage, joined);
    }

    private boolean isKnownBy(boolean otherwise) {
        return configuration.storageOf(self).map(bound -> bound == storage).orElse(otherwise);
    }
}
