package io.balsa.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.protocol.reply.Digests;
import io.balsa.protocol.reply.MachineVersion;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a node says about the code of one group's state machines.
 *
 * @param machines the names of those that are not Balsa's own; {@link Digests#MAIN} for the main one
 * @param versions of those that have versions
 * @param schemas of each version of the typed ones
 */
@InternalApi
public record MachineCode(List<String> machines, List<MachineVersion> versions, List<Schema> schemas) {
    /**
     * @param hash of the records of this version, and of how they are written
     * @param routingKeys the hash of their routing keys; empty in the main group
     */
    public record Schema(
            String machine,
            int version,
            long hash,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Long> routingKeys) {
        private boolean agreesWith(Schema other) {
            return machine.equals(other.machine)
                    && version == other.version
                    && hash == other.hash
                    && (routingKeys.isEmpty() || other.routingKeys.isEmpty() || routingKeys.equals(other.routingKeys));
        }
    }

    public MachineCode {
        machines = List.copyOf(machines);
        versions = List.copyOf(versions);
        schemas = List.copyOf(schemas);
    }

    /**
     * Returns why this code would misread the log of a node with the other code, as words that follow this node's name.
     * More state machines and newer versions are no difference.
     */
    public Optional<String> differenceFrom(MachineCode other, NodeId otherNode) {
        if (machines.contains(Digests.MAIN) != other.machines.contains(Digests.MAIN)) {
            return Optional.of((machines.contains(Digests.MAIN) ? "does not run" : "runs")
                    + " the key-value store, unlike " + otherNode);
        }
        return other.machines.stream()
                .filter(name -> !machines.contains(name))
                .findFirst()
                .map(name -> "lacks the state machine " + name + " of " + otherNode)
                .or(() -> otherRecordsThan(other, otherNode));
    }

    /** Does {@link #differenceFrom} only for the state machines and versions that both nodes have. */
    public Optional<String> otherRecordsThan(MachineCode other, NodeId otherNode) {
        return Stream.concat(
                        schemas.stream().filter(other::contradicts),
                        other.schemas.stream().filter(this::contradicts))
                .findFirst()
                .map(schema -> "has other records than " + otherNode + " in version " + schema.version()
                        + " of the state machine " + schema.machine());
    }

    private boolean contradicts(Schema schema) {
        boolean supports = versions.stream()
                .filter(own -> own.machine().equals(schema.machine()))
                .findFirst()
                .map(own -> own.oldest() <= schema.version() && schema.version() <= own.newest())
                .orElse(schema.version() == 1 && machines.contains(schema.machine()));
        return supports && schemas.stream().noneMatch(schema::agreesWith);
    }
}
