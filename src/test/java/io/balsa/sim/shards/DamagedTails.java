package io.balsa.sim.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.EntryId;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.fixture.TailDamage;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.Violation;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.RedoLog;
import io.balsa.storage.RedoReplay;
import io.balsa.storage.Storage;
import io.balsa.storage.offline.FolderCheck;
import java.io.IOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Damages the tails of a node whose power has failed, and checks the property: each folder is refused and stays as it
 * is, or has every entry that its server knew as committed.
 */
public final class DamagedTails {
    private final ShardedNode node;
    private final List<String> groups;
    private final EventCounts counts;
    private final Map<String, EntryId> lastOfSound = new HashMap<>();
    private final Map<String, Long> required = new HashMap<>();

    /** What a start makes of a folder. */
    public enum Outcome {
        WHOLE,
        REFUSED,

        /** It has lost only entries that were not known as committed, which nothing protects. */
        SHORTER
    }

    /** One damage to one file, which can be repeated. */
    public record Fault(String folder, String file, TailDamage how, long seed) {
        public void applyTo(SimDisk disk) {
            how.apply(disk, file, new SplittableRandom(seed));
        }
    }

    /** @param seenCommitted for each group, an index that the server had synced and committed well before the cut */
    public DamagedTails(ShardedNode node, Map<String, Long> seenCommitted, EventCounts counts) {
        this.node = node;
        this.counts = counts;
        this.groups = seenCommitted.keySet().stream().sorted().toList();
        for (String group : groups) {
            try (FolderCheck sound = FolderCheck.of(node.folder(group).syncedCopy())) {
                lastOfSound.put(group, sound.last());
                required.put(group, Math.max(sound.knownCommitted(), seenCommitted.get(group)));
            }
        }
    }

    /** Chooses a damage to the redo log, if there is one, or to the newest segment of a group. */
    public Fault draw(SplittableRandom random) {
        TailDamage how = TailDamage.drawn(random);
        if (node.folder(ShardedNode.REDO).exists(RedoLog.FILE) && random.nextBoolean()) {
            return new Fault(ShardedNode.REDO, RedoLog.FILE, how, random.nextLong());
        }
        String group = groups.get(random.nextInt(groups.size()));
        String newest = node.folder(group).names().stream()
                .filter(name -> name.endsWith(".log"))
                .reduce((earlier, later) -> later)
                .orElseThrow();
        return new Fault(group, newest, how, random.nextLong());
    }

    /** Opens copies of the folders that a fault concerns, and returns the outcomes. */
    public Set<Outcome> check(Fault fault) throws IOException {
        boolean isOfRedo = fault.folder().equals(ShardedNode.REDO);
        Set<Outcome> outcomes = EnumSet.noneOf(Outcome.class);
        for (String group : isOfRedo ? groups : List.of(fault.folder())) {
            SimDisk redo = node.folder(ShardedNode.REDO).syncedCopy();
            SimDisk folder = node.folder(group).syncedCopy().among(name -> Optional.of(redo));
            fault.applyTo(isOfRedo ? redo : folder);
            outcomes.add(start(group, folder, redo, fault));
        }
        outcomes.forEach(outcome -> counts.add(outcome.name(), 1));
        return outcomes;
    }

    private Outcome start(String group, SimDisk folder, SimDisk redo, Fault fault) throws IOException {
        Map<String, String> before = TailDamage.contentsOf(folder);
        boolean hasTruncation = folder.exists("log/truncation") || folder.exists("log/restart");
        try {
            new RedoReplay(redo, ShardedNode.REDO).completeIfMarked(folder);
            return opened(group, folder, fault);
        } catch (CorruptionException refusal) {
            if (refusal.reason().contains("lacks entry")) {
                counts.add(fault.folder().equals(ShardedNode.REDO) ? "redoBelowCommit" : "logBelowCommit", 1);
                assertThat(hasTruncation || isUnchanged(folder, before))
                        .as("%s is unchanged after %s", group, fault)
                        .isTrue();
            }
            return Outcome.REFUSED;
        }
    }

    /** A start replaces the ballot with the same bytes, and so removes a draft of it. */
    private static boolean isUnchanged(SimDisk folder, Map<String, String> before) {
        before.remove("ballot.tmp");
        Map<String, String> after = TailDamage.contentsOf(folder);
        after.remove("ballot.tmp");
        return after.equals(before);
    }

    private Outcome opened(String group, SimDisk folder, Fault fault) {
        try (Storage storage = Storage.open(folder, node.storageOptions(group))) {
            EntryId last = storage.log().last();
            if (last.index() < required.get(group)) {
                throw new Violation(
                        "A node never discards what it knew as committed",
                        node.id() + " starts " + group + " at " + last + " after " + fault + ", but knew "
                                + required.get(group) + " as committed");
            }
            return last.equals(lastOfSound.get(group)) ? Outcome.WHOLE : Outcome.SHORTER;
        }
    }
}
