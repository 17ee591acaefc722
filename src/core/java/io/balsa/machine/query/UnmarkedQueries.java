package io.balsa.machine.query;

import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.KeptEffects;
import io.balsa.model.AllShardsQuery;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.SessionList;

/**
 * Keeps {@code readAll} working for clients before 1.3.0. They send a query to all shards in the same bytes as to one,
 * so a shard must take each of their typed queries for an {@link AllShardsQuery}, unless it waits.
 */
record UnmarkedQueries(HostedMachines machines) {
    /** Returns one query of a request as its state machine must get it. */
    byte[] marked(ClientRequest.Query request, byte[] query) {
        if (request.marksAllShards().orElse(false) || request.waitMillis().isPresent() || !checksKeyOf(query)) {
            return query;
        }
        byte[] marked = AllShardsQuery.of(machines.contentOf(query));
        return machines.hasName(query) ? MachineAddress.put(MachineAddress.name(query), marked) : marked;
    }

    private boolean checksKeyOf(byte[] query) {
        return machines.abilityFor(query, HostedMachine::effects)
                        .flatMap(KeptEffects::ownKeys)
                        .isPresent()
                && !SessionList.Query.isIn(query)
                && !AllShardsQuery.isIn(machines.contentOf(query));
    }
}
