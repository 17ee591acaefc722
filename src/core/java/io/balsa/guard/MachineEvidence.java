package io.balsa.guard;

import io.balsa.kv.KvCommand;
import io.balsa.kv.MalformedException;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.SchemaMachine;
import io.balsa.machine.version.MachineCodes;
import io.balsa.model.FormatLevel.Rules;
import io.balsa.model.MachineAddress;
import io.balsa.model.Payload;
import io.balsa.protocol.reply.Digests;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.StorageException;
import io.balsa.storage.offline.FolderCheck;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** What the snapshot and the log of a folder show of the state machines that it has run. */
final class MachineEvidence {
    /** So many commands of each state machine are kept, to judge their format. */
    private static final int SAMPLES = 16;

    private static final int MOST_NAMES = 1000;

    private final List<String> sections = new ArrayList<>();
    private final Map<String, List<byte[]>> commands = new HashMap<>();

    private MachineEvidence() {}

    /** Reads the whole log. Returns empty for a folder that cannot be read, which its server reports better. */
    static Optional<MachineEvidence> in(GroupFolder folder) {
        try (FolderCheck log = FolderCheck.of(folder.readOnly())) {
            return Optional.of(new MachineEvidence().read(log));
        } catch (CorruptionException | StorageException | FolderRefusedException unreadable) {
            return Optional.empty();
        }
    }

    private MachineEvidence read(FolderCheck log) {
        log.snapshot()
                .filter(found -> found.members().rules().hasNamedMachines())
                .ifPresent(found -> log.readMachines(in -> sections.addAll(HostedMachines.sectionsIn(in))));
        long covered = log.snapshot().map(found -> found.last().index()).orElse(0L);
        log.forEach(1, Long.MAX_VALUE, entry -> {
            if (entry.payload() instanceof Payload.Command one
                    && (entry.index() > covered || !MachineAddress.isIn(one.command()))) {
                note(one.command());
            }
        });
        return this;
    }

    private void note(byte[] command) {
        boolean isNamed = MachineAddress.isIn(command);
        if (Arrays.equals(command, MachineAddress.renewal()) || (isNamed && commands.size() >= MOST_NAMES)) {
            return;
        }
        List<byte[]> samples = commands.computeIfAbsent(
                isNamed ? MachineAddress.name(command) : Digests.MAIN, name -> new ArrayList<>());
        if (samples.size() < SAMPLES) {
            samples.add(isNamed ? MachineAddress.content(command) : command);
        }
    }

    /** Returns the names that have a state or a command. A client may have misspelt that of a command. */
    SortedSet<String> names() {
        SortedSet<String> names = new TreeSet<>(sections);
        names.addAll(commands.keySet());
        names.removeAll(List.of("", Digests.MAIN));
        return names;
    }

    /**
     * Returns whether the main state machine was the key-value store; empty if nothing shows that.
     *
     * @param mayHaveSimilarCommands whether commands that the key-value store can read may also be another one's
     */
    Optional<Boolean> ranKeyValues(boolean mayHaveSimilarCommands) {
        List<byte[]> samples = commands.getOrDefault(Digests.MAIN, List.of());
        long valid = samples.stream().filter(MachineEvidence::isKeyValueCommand).count();
        boolean areMostValid = 2 * valid > samples.size();
        boolean isUnclear = 2 * valid == samples.size() || (areMostValid && mayHaveSimilarCommands);
        return MachineCodes.isOfKeyValues(sections).or(() -> isUnclear ? Optional.empty() : Optional.of(areMostValid));
    }

    private static boolean isKeyValueCommand(byte[] command) {
        try {
            KvCommand _ = KvCommand.decode(command);
            return true;
        } catch (MalformedException other) {
            return false;
        }
    }

    /** Returns whether a name has commands, and a typed state machine has a record for none of them. */
    boolean areForeign(String name, SchemaMachine typed) {
        return commands.containsKey(name) && commands.get(name).stream().noneMatch(command -> knows(typed, command));
    }

    private static boolean knows(SchemaMachine typed, byte[] command) {
        return IntStream.rangeClosed(typed.oldestVersion(), typed.newestVersion())
                .mapToObj(version -> typed.encodingOfVersion(version).decodes())
                .anyMatch(decodes ->
                        decodes.inReplay(command, Rules.OF_NEWEST, false).isPresent());
    }
}
