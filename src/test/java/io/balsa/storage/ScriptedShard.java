package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.journal.Journal;
import io.balsa.model.EntryId;
import io.balsa.model.TermRanges;
import io.balsa.protocol.Local;
import io.balsa.sim.disk.SimDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Plays the raft actor of a shard for its journal, and knows what the folder must have after a crash. */
final class ScriptedShard {
    private final SimDisk disk;
    private final SplittableRandom random;

    /** The terms of the entries by index. The last list is the log; the others are what it was before truncations. */
    private final List<List<Long>> versions = new ArrayList<>(List.of(new ArrayList<>(List.of(0L))));

    private Consumer<Journal.Command> journal = command -> {};
    private long epoch;
    private long term = 1;
    private int acknowledged;
    private int committed;

    ScriptedShard(SimDisk disk, SplittableRandom random) {
        this.disk = disk;
        this.random = random;
    }

    SimDisk disk() {
        return disk;
    }

    private List<Long> log() {
        return versions.get(versions.size() - 1);
    }

    private int last() {
        return log().size() - 1;
    }

    boolean isSettled() {
        return acknowledged == last() && versions.size() == 1;
    }

    /** Checks a recovered log, and goes on from it. */
    void resume(Storage storage) {
        TermRanges found = storage.log().terms();
        check(storage);
        List<Long> same = versions.stream()
                .filter(version -> isPrefix(found, version))
                .findFirst()
                .orElseThrow();
        versions.clear();
        versions.add(new ArrayList<>(same.subList(0, (int) found.last().index() + 1)));
        acknowledged = last();
        committed = storage.snapshot()
                .map(file -> (int) file.snapshot().last().index())
                .orElse(0);
        epoch = storage.log().epoch();
        term++;
    }

    void check(Storage storage) {
        TermRanges found = storage.log().terms();
        assertThat(found.last().index()).as("the end of the log").isGreaterThanOrEqualTo(acknowledged);
        assertThat(versions).as("a log up to %s", found.last()).anyMatch(version -> isPrefix(found, version));
    }

    private static boolean isPrefix(TermRanges found, List<Long> version) {
        return found.last().index() < version.size()
                && LongStream.rangeClosed(found.base().index(), found.last().index())
                        .allMatch(index -> found.termAt(index) == version.get((int) index));
    }

    void attach(Consumer<Journal.Command> newJournal) {
        journal = newJournal;
    }

    void hear(Local message) {
        if (message instanceof Local.Persisted persisted && persisted.epoch() == epoch) {
            acknowledged = Math.max(acknowledged, (int) persisted.last().index());
            versions.subList(0, versions.size() - 1).clear();
        }
    }

    void step() throws IOException {
        int choice = random.nextInt(100);
        if (choice < 4 && committed < last()) {
            truncate(random.nextInt(Math.max(committed, last() - 8) + 1, last() + 1));
        } else if (choice < 5 && versions.size() == 1) {
            reset();
        } else if (choice < 12 && committed < acknowledged && versions.size() == 1) {
            publish(acknowledged);
            journal.accept(new Journal.Compact(committed, 0));
        } else {
            append(choice < 97 ? random.nextInt(1, 4) : 40);
        }
    }

    void append(int count) {
        journal.accept(new Journal.Append(
                epoch, TestFolder.entries(last() + 1, last() + count, term).get(0)));
        log().addAll(Collections.nCopies(count, term));
    }

    /** Saves that all acknowledged entries are committed. */
    void saveCommitted() throws IOException {
        HistoryStore.open(disk, StorageIdentity.read(disk))
                .saveCommitted(new EntryId(acknowledged, log().get(acknowledged)));
    }

    private void truncate(int from) {
        beginVersion(from);
        journal.accept(new Journal.Truncate(epoch, from));
    }

    /** Installs a snapshot of another term beyond the end of the log. */
    private void reset() throws IOException {
        int base = last() + 3;
        beginVersion(acknowledged + 1);
        log().addAll(Collections.nCopies(base - last(), term));
        publish(base);
        journal.accept(new Journal.Restart(epoch, new EntryId(base, term)));
    }

    private void beginVersion(int from) {
        versions.add(new ArrayList<>(log().subList(0, from)));
        acknowledged = Math.min(acknowledged, from - 1);
        epoch++;
        term++;
    }

    private void publish(int index) throws IOException {
        SnapshotStore snapshots = new SnapshotStore(disk, TestFolder.OPTIONS.clusterId(), TestFolder.OPTIONS.group());
        snapshots.write(SnapshotStoreTest.snapshot(index, log().get(index)), out -> out.write(1), out -> out.write(2));
        snapshots.publish(new EntryId(index, log().get(index)), 1);
        committed = index;
    }
}
