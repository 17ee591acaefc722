package io.balsa.machine.apply;

import io.balsa.machine.HostedMachines;
import io.balsa.machine.KnowsDeletions;
import io.balsa.machine.context.AppliedIndex;
import io.balsa.machine.context.CommandRuns;
import io.balsa.machine.query.IgnoredCommands;
import io.balsa.machine.session.CommandResult;
import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import io.balsa.model.Bytes;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.reply.ClientReply.Status;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * What this server has learnt by applying entries, and the log alone does not show: which commands were applied, and
 * which entry has last deleted something. Subscribers and purges depend on it.
 *
 * <p>This is not part of the replicated state. It outlasts a restart in {@link io.balsa.storage.CoveredEntries}. Of the
 * entries in a leader's snapshot it knows nothing, so each of them counts as a command and as a deletion.
 */
final class AppliedEntries {
    private final HostedMachines machines;
    private final Supplier<long[]> segments;
    private final IgnoredCommands ignored;
    private final Map<String, CommandRuns> commands = new TreeMap<>();
    private final List<Addressee> addressees = new ArrayList<>();
    private final Addressee main;

    private long lastDeletion;

    /** The last deletion that was more than a dropped reply. The replies up to it may quote what is deleted. */
    private long lastDeletionInState;

    /** @param address the bytes before its commands; none for the main machine */
    private record Addressee(byte[] address, Optional<KnowsDeletions> deletions, CommandRuns commands) {}

    AppliedEntries(HostedMachines machines, AppliedIndex applied) {
        this.machines = machines;
        this.segments = applied::segmentBounds;
        this.ignored = new IgnoredCommands(machines);
        for (String name : machines.names()) {
            String first = machines.aliasesOf(name).getFirst();
            commands.put(name, first.equals(name) ? new CommandRuns(segments) : commands.get(first));
            if (!name.isEmpty()) {
                addressees.add(addressee(name, MachineAddress.put(name, new byte[0])));
            }
        }
        this.main = addressee("", new byte[0]);
        applied.hasCommands(commands);
    }

    private Addressee addressee(String name, byte[] address) {
        return new Addressee(address, machines.named(name).orElseThrow().deletions(), commands.get(name));
    }

    IgnoredCommands ignored() {
        return ignored;
    }

    /** Returns the last entry that may have deleted or overwritten something; 0 if none has. */
    long lastDeletion() {
        return lastDeletion;
    }

    /** Takes the result of each command, in the order of the log. */
    void onCommand(long index, byte[] command, CommandResult result) {
        boolean isIgnored = ignored.note(index, command, result);
        Addressee machine = addresseeOf(command);
        if (machine == null || result.status() != Status.DONE || result.index() != index) {
            return;
        }
        if (!isIgnored) {
            machine.commands().add(index, index);
        }
        if (machine.deletions().isEmpty() || machine.deletions().get().hasDeletedAt(index)) {
            onDeletion(index);
        }
    }

    /** Returns null if there is no such machine. It allocates nothing, because every command passes here. */
    private Addressee addresseeOf(byte[] command) {
        if (!machines.hasName(command)) {
            return main;
        }
        for (int at = 0; at < addressees.size(); at++) {
            if (Bytes.startsWith(command, addressees.get(at).address())) {
                return addressees.get(at);
            }
        }
        return null;
    }

    void onDeletion(long index) {
        lastDeletionInState = Math.max(lastDeletionInState, index);
        lastDeletion = Math.max(lastDeletion, index);
    }

    /** A migration may delete anything, but a state that no command has reached has nothing. */
    void onMigration(long index) {
        if (commands.values().stream().anyMatch(runs -> runs.lastUpTo(index) > 0)) {
            onDeletion(index);
        }
    }

    /** @param oldest the index of the oldest command whose reply the entry has removed from a session */
    void onRepliesDropped(long index, long oldest) {
        if (oldest <= lastDeletionInState) {
            lastDeletion = Math.max(lastDeletion, index);
        }
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter().number(lastDeletion).number(lastDeletionInState);
        ignored.write(out);
        return out.list(commands.entrySet(), (to, machine) -> machine.getValue().write(to.text(machine.getKey())))
                .end();
    }

    /**
     * Continues from a snapshot up to this index.
     *
     * @param saved what {@link #encode} has returned at that index or later
     */
    void restored(long index, Optional<ByteBuffer> saved) {
        Set<CommandRuns> unknown = new HashSet<>(commands.values());
        ignored.restored(index);
        lastDeletion = index;
        lastDeletionInState = index;
        saved.ifPresent(bytes -> read(new ByteReader<>(bytes, IllegalStateException::new), index, unknown));
        for (CommandRuns runs : unknown) {
            CommandRuns all = new CommandRuns(segments);
            all.add(1, index);
            runs.replaceBy(all);
        }
    }

    private void read(ByteReader<IllegalStateException> in, long index, Set<CommandRuns> unknown) {
        lastDeletion = Math.min(in.number(), index);
        lastDeletionInState = Math.min(in.number(), index);
        ignored.read(in, index);
        for (int left = in.count(); left > 0; left--) {
            CommandRuns runs = commands.get(in.text());
            CommandRuns saved = new CommandRuns(segments);
            saved.read(in, index);
            if (unknown.remove(runs)) { // a machine with two names is there twice
                runs.replaceBy(saved);
            }
        }
    }
}
