package io.balsa.node;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.guard.GroupFolder;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.StateMachine;
import io.balsa.machine.Stored;
import io.balsa.protocol.Hello;
import io.balsa.protocol.reply.Digests;
import io.balsa.shard.ShardMachine;
import java.util.Optional;
import java.util.function.Supplier;

/** The state machine of a set of shards on a real node. */
@InternalApi
public record GuardedShardMachine(
        Settings node, Supplier<? extends StateMachine> factory, MachineGuard guard, Hello.SetMachine described)
        implements ShardMachine {
    @Override
    public StateMachine create(String group) {
        return CoordinationMachines.beside(factory.get());
    }

    @Override
    public boolean isKeyValues() {
        return guard.all().main() instanceof KeyValueMachine;
    }

    @Override
    public boolean isOnlyKeyValuesOnHeap() {
        return isKeyValues()
                && described.code().machines().stream().allMatch(Digests.MAIN::equals)
                && !Stored.anyOnDisk(guard.all(), node.store());
    }

    @Override
    public void require(String group, Optional<Boolean> ranKeyValues) {
        guard.require(GroupFolder.of(node, group), ranKeyValues);
    }

    @Override
    public void recordIn(String group) {
        guard.recordIn(GroupFolder.of(node, group));
    }
}
