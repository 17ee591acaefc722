package io.balsa.shard;

import io.balsa.model.RemovedSet;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import io.balsa.model.Sharding;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.Digests;
import io.balsa.protocol.reply.ShardStatus;
import io.balsa.shard.ShardPlanner.Obstacle;
import java.util.List;
import java.util.Optional;

/** Judges an operator's request to remove a set of shards. */
record SetRemoval(ShardMap map, NodeShards declared, AdminRequest.RemoveShards request) {
    /**
     * Lets a removal wait until the shards have reported since its client began to ask, so that its last writes count.
     */
    static final class FreshSizes {
        /** A size takes one round of greetings into its report, and one to the main group. */
        private static final int ROUNDS = 3;

        private Optional<String> asked = Optional.empty();
        private long roundsSince;

        void onRound() {
            roundsSince++;
        }

        boolean areKnownOf(String set) {
            roundsSince = asked.equals(Optional.of(set)) && roundsSince <= 4 * ROUNDS ? roundsSince : 0;
            asked = Optional.of(set).filter(any -> roundsSince < ROUNDS);
            return asked.isEmpty();
        }
    }

    /** Returns the layouts without the set. Asking again changes nothing more. */
    Sharding plan() throws Obstacle {
        Sharding now = map.sharding();
        if (now.isRemoved(request.set())) {
            return now;
        }
        ShardSet set = now.layout(request.set())
                .map(ShardLayout::set)
                .orElseThrow(() -> new Obstacle("the cluster has no such set of shards, only "
                        + now.sets().stream().map(ShardSet::name).toList()));
        if (now.removed().size() >= RemovedSet.MOST) {
            throw new Obstacle("the cluster has removed " + RemovedSet.MOST
                    + " sets, and can remove no more. Delete the data of this one instead");
        }
        Optional<String> data = dataIn(set);
        if (data.isPresent() && !request.withData() && !request.dryRun()) {
            throw new Obstacle(data.get()
                    + ". To delete the set with all that it holds, add --i-accept-data-loss, or"
                    + " acceptDataLoss in HTTP and Java");
        }
        return now.removing(List.of(new RemovedSet(set, request.withData())));
    }

    /** Returns the shards that the plan deletes. */
    AdminReply.ShardList answer() {
        List<ShardLayout> layout = map.sharding().layout(request.set()).stream().toList();
        List<ShardStatus> shards =
                map.list(0, Sharding.ofMain(layout, List.of())).shards();
        return new AdminReply.ShardList(request.request(), shards, List.of(), !layout.isEmpty());
    }

    /** Only the key-value store is known to count all its data, and no named state machine beside it. */
    private Optional<String> dataIn(ShardSet set) {
        ShardMachine machine = declared.machines().get(set);
        if (machine == null
                || !machine.isKeyValues()
                || !machine.described().code().machines().stream().allMatch(Digests.MAIN::equals)) {
            return Optional.of("the state machine of " + set.name() + " may hold data");
        }
        return set.groups().stream().flatMap(group -> dataIn(group).stream()).findFirst();
    }

    private Optional<String> dataIn(String group) {
        Optional<Long> bytes = map.leader(group)
                .filter(report -> report.replaying().isEmpty())
                .map(report -> report.usedBytes() + report.diskBytes());
        return bytes.isEmpty()
                ? Optional.of(group + " has no leader that knows what it holds")
                : bytes.filter(size -> size > 0).map(size -> group + " holds " + size + " bytes of keys or locks");
    }
}
