package io.balsa.machine.version;

import io.balsa.InternalApi;
import io.balsa.machine.Encoding;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.KeptEffects;
import io.balsa.machine.SchemaMachine;
import io.balsa.machine.context.ApplierParts;
import io.balsa.machine.session.CommandResult;
import io.balsa.protocol.reply.ClientReply.Status;
import io.balsa.storage.AppliedFile;
import io.balsa.storage.FolderRefusedException;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Stops a server whose typed machine judges a command differently than before the restart.
 *
 * <p>A typed machine refuses a command that it cannot read, and the log keeps such commands too. So a replay alone
 * cannot tell them from acknowledged commands that changed code no longer reads. The {@link AppliedFile} can. It is
 * written before any client gets an answer, and only if there is a typed machine.
 */
@InternalApi
public final class ReplayCheck {
    private static final int MOST_WARNINGS = 10;
    private static final String IF_WRONG_BEFORE =
            ". If only this node had wrong code before, delete the file applied-1 in its folder";

    private final HostedMachines machines;
    private final SchemaMachine[] typed;
    private final ApplierParts parts;
    private final Logger log;

    private Optional<AppliedFile> applied = Optional.empty();
    private int warnings;

    public ReplayCheck(ApplierParts parts, Logger log) {
        this.log = log;
        this.machines = parts.machine().members();
        this.typed = machines.all(HostedMachine::withSchemas).toArray(SchemaMachine[]::new);
        this.parts = parts;
    }

    public void start() {
        if (typed.length > 0) {
            applied = Optional.of(parts.snapshots()
                    .replicaFiles()
                    .openApplied(parts.recovered().index()));
        }
    }

    /** Returns whether the command at an index could not be read before the restart. */
    public boolean wasRefused(long index) {
        return applied.isPresent() && applied.get().has(index) && applied.get().wasRefused(index);
    }

    /**
     * Checks that a command is applied or refused as it was before the restart.
     *
     * @throws FolderRefusedException when it is not
     */
    public void check(long index, byte[] command, CommandResult result) {
        if (applied.isEmpty() || result.status() != Status.DONE || result.index() != index) {
            return;
        }
        AppliedFile before = applied.get();
        SchemaMachine refusing = refusing(command, result.reply());
        if (!before.has(index)) {
            if (refusing != null) {
                before.refused(index);
                warnIfOld(index, () -> reading(refusing, command, result));
            }
        } else if (refusing != null && !before.wasRefused(index)) {
            throw stop(index, "was applied before, and now " + reading(refusing, command, result), "");
        } else if (refusing == null && before.wasRefused(index)) {
            throw wouldApply(index);
        }
    }

    static FolderRefusedException wouldApply(long index) {
        return stop(
                index,
                "was refused before, because it could not be read, and this code would apply it",
                IF_WRONG_BEFORE);
    }

    /** Returns the machine that could not read the command; null if there is none. */
    private SchemaMachine refusing(byte[] command, byte[] reply) {
        for (SchemaMachine machine : typed) {
            if (machine.versionThatRefused(reply).isPresent()
                    && machines.abilityFor(command, HostedMachine::withSchemas).orElse(null) == machine) {
                return machine;
            }
        }
        return null;
    }

    private String reading(SchemaMachine machine, byte[] command, CommandResult result) {
        int version = machine.versionThatRefused(result.reply()).orElseThrow();
        Encoding encoding = machine.encodingOfVersion(version);
        byte[] content = machines.contentOf(command);
        String subject = "version " + version + " of " + machine.getClass().getName();
        return machine.keptEffects()
                .flatMap(KeptEffects::ownKeys)
                .flatMap(own -> encoding.routing().objection().apply(content, own))
                .map(objection -> subject + " refuses it, because " + objection)
                .orElseGet(() -> subject + " cannot read " + encoding.reading().apply(content));
    }

    /**
     * Warns about a refused command that was in the log at the start, but whose earlier fate is not recorded. That
     * happens in the folder of an older release, or in one that was restored from its backup.
     */
    private void warnIfOld(long index, Supplier<String> cause) {
        if (index <= parts.recovered().index() && warnings++ < MOST_WARNINGS) {
            log.warn(
                    "The command at index {} is refused, and this node does not know whether it was applied once: {}."
                            + " If the machines or records have changed since, stop the node, bring the old ones back,"
                            + " and delete the files shapes-1 and applied-1 in its folder",
                    index,
                    cause.get());
        }
    }

    static FolderRefusedException stop(long index, String problem, String otherwise) {
        return new FolderRefusedException("the command at index " + index + " " + problem
                + ". Bring the old records, constructors and codecs back, and make the change a new version; nothing"
                + " is lost" + otherwise);
    }

    /** Must be called before the answers to these entries are sent. */
    public void appliedThrough(long index) {
        if (applied.isPresent()) {
            applied.get().appliedThrough(index);
        }
    }

    public void restored(long index) {
        applied.ifPresent(file -> file.restored(index));
    }

    public void close() {
        applied.ifPresent(AppliedFile::close);
    }
}
