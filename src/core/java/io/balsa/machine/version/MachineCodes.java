package io.balsa.machine.version;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.SchemaMachine;
import io.balsa.machine.StateMachine;
import io.balsa.protocol.MachineCode;
import io.balsa.protocol.reply.Digests;
import io.balsa.protocol.reply.MachineVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the code of state machines, so that nodes can compare it. */
@InternalApi
public final class MachineCodes {
    private static final String BUILT_IN = "balsa.";

    /**
     * The name of the built-in key-value machine. It has a section of its own in snapshots exactly when the main
     * machine is not the key-value store, so that section shows that the program has its own main machine.
     */
    private static final String KEYS = "balsa.keys";

    private MachineCodes() {}

    /** Asks the state machines, so call it before they run. */
    public static MachineCode of(StateMachine all) {
        return describe(all, false);
    }

    /** Does {@link #of} for a shard, where the routing keys count too. */
    public static MachineCode ofShard(StateMachine all) {
        return describe(all, true);
    }

    private static MachineCode describe(StateMachine all, boolean isShard) {
        HostedMachines machines = HostedMachines.of(all);
        List<MachineVersion> versions = SupportedVersions.of(all).machines();
        List<MachineCode.Schema> schemas = new ArrayList<>();
        machines.versioned()
                .forEach((name, hosted) -> hosted.withSchemas().ifPresent(typed -> {
                    for (int version = typed.oldestVersion(); version <= typed.newestVersion(); version++) {
                        Optional<Long> keys = isShard ? Optional.of(hashOfKeys(typed, version)) : Optional.empty();
                        schemas.add(new MachineCode.Schema(name, version, hash(typed, version), keys));
                    }
                }));
        List<String> names = Stream.concat(
                        machines.sections().containsKey(KEYS) ? Stream.of(Digests.MAIN) : Stream.empty(),
                        machines.names().stream().filter(name -> !name.isEmpty() && !name.startsWith(BUILT_IN)))
                .toList();
        return new MachineCode(names, versions, schemas);
    }

    /** Hashes the lines that {@link RecordedSchemas} compares at a start. Nodes exchange it, so it must not change. */
    private static long hash(SchemaMachine machine, int version) {
        return hash(String.join("\n", machine.schemas(version)) + "\n\n"
                + String.join("\n", machine.encodingOfVersion(version).forms()));
    }

    private static long hashOfKeys(SchemaMachine machine, int version) {
        return hash(
                String.join("\n", machine.encodingOfVersion(version).routing().lines()));
    }

    private static long hash(String lines) {
        return UUID.nameUUIDFromBytes(lines.getBytes(UTF_8)).getMostSignificantBits();
    }

    /** Returns the names of the state machines that have an exact digest, without those that Balsa adds. */
    public static Set<String> withExactDigest(StateMachine all) {
        return HostedMachines.of(all).sections().entrySet().stream()
                .filter(machine -> !machine.getKey().startsWith(BUILT_IN)
                        && machine.getValue().hasExactDigest())
                .map(machine -> machine.getKey().isEmpty() ? Digests.MAIN : machine.getKey())
                .collect(Collectors.toSet());
    }

    /** Returns whether the sections of a snapshot are those of a key-value store; empty if they do not show that. */
    public static Optional<Boolean> isOfKeyValues(List<String> sections) {
        return sections.stream().anyMatch(name -> name.startsWith(BUILT_IN))
                ? Optional.of(!sections.contains(KEYS))
                : Optional.empty();
    }
}
