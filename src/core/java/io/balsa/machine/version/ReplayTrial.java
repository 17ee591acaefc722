package io.balsa.machine.version;

import io.balsa.InternalApi;
import io.balsa.machine.Encoding;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.FormatLevel.Rules;
import io.balsa.model.LogEntry;
import io.balsa.model.MachineAddress;
import io.balsa.model.OwnKeys;
import io.balsa.model.Payload;
import io.balsa.protocol.reply.Digests;
import io.balsa.storage.AppliedFile;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Foresees what {@link ReplayCheck} would find at a start, by reading the commands of a log without applying them. */
@InternalApi
public final class ReplayTrial implements Consumer<LogEntry> {
    private final HostedMachines machines;
    private final Map<String, HostedMachine> versioned;
    private final AppliedFile before;
    private final List<Long> skipped;
    private final Map<String, Encoding> encodings = new HashMap<>();

    private Optional<OwnKeys> ownKeys = Optional.empty();

    /** A repetition of a refused command never reaches the state machine, so the file does not list it. */
    private final Set<Integer> refusedHashes = new HashSet<>();

    private Rules rules;

    /**
     * @param first the configuration before the first entry; empty if the log begins there
     * @param skipped the commands that no state machine gets
     */
    public ReplayTrial(StateMachine all, AppliedFile before, Optional<Configuration> first, List<Long> skipped) {
        this.skipped = skipped;
        this.machines = HostedMachines.of(all);
        this.versioned = machines.versioned();
        this.before = before;
        this.rules = first.map(Configuration::rules).orElse(Rules.OF_FIRST);
        use(first.map(Configuration::decisions).orElse(Decisions.NONE));
    }

    private void use(Decisions now) {
        ownKeys = now.sharding().ownKeys();
        versioned.forEach((name, hosted) -> hosted.withSchemas()
                .ifPresent(typed -> encodings.put(
                        name, typed.encodingOfVersion(Math.max(typed.oldestVersion(), now.version(name))))));
    }

    /** @throws FolderRefusedException when this code judges a command differently than the code before */
    @Override
    public void accept(LogEntry entry) {
        long index = entry.id().index();
        if (entry.payload() instanceof Payload.Reconfigure next) {
            rules = next.configuration().rules();
            use(next.configuration().decisions());
        } else if (entry.payload() instanceof Payload.Command one && before.has(index) && !skipped.contains(index)) {
            read(index, one.command());
        }
    }

    private void read(long index, byte[] command) {
        Encoding encoding = encodings.get(MachineAddress.isIn(command) ? MachineAddress.name(command) : Digests.MAIN);
        Optional<Boolean> decodes = Optional.ofNullable(encoding)
                .flatMap(typed ->
                        typed.decodes().inReplay(machines.contentOf(command), rules, before.wasRefused(index)));
        if (decodes.equals(Optional.of(true)) && before.wasRefused(index) && !isForeign(encoding, command)) {
            throw ReplayCheck.wouldApply(index);
        } else if (before.wasRefused(index)) {
            refusedHashes.add(Arrays.hashCode(command));
        } else if (decodes.equals(Optional.of(false)) && !refusedHashes.contains(Arrays.hashCode(command))) {
            throw ReplayCheck.stop(
                    index,
                    "was applied before, and this code cannot read "
                            + encoding.reading().apply(machines.contentOf(command)),
                    ". If the code is unchanged, a quota or a session has kept that command from it; take a snapshot");
        }
    }

    private boolean isForeign(Encoding encoding, byte[] command) {
        return ownKeys.flatMap(own -> encoding.routing().objection().apply(machines.contentOf(command), own))
                .isPresent();
    }
}
