package io.balsa.it.store;

import io.balsa.it.fixture.LoopDisk;
import io.balsa.it.fixture.NodeProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Kills nodes or cuts their power at chosen moments, and counts where each fault has really fallen. */
final class Crashes {
    private final DiskCluster cluster;
    private final NodeProcesses nodes;
    private final Map<String, LoopDisk> disks;
    private final Random random;
    private final Map<Moment, Integer> fallen = new TreeMap<>();
    private int count;

    /** A series of faults, after which the cluster becomes sound again. */
    enum Scene {
        TRANSFER,
        ALL_AT_ONCE,
        MOVES,
        START
    }

    /** A fault that comes too late for its moment counts as one during writes. */
    enum Moment {
        CHECKPOINT,
        RECEIVING,
        SENDING,
        START,
        ALL_AT_ONCE,
        MOVE_TO_HEAP,
        MOVE_TO_DISK,
        WRITES
    }

    /** @param disks those whose power is cut; none for kills */
    Crashes(DiskCluster cluster, Map<String, LoopDisk> disks, Random random) {
        this.cluster = cluster;
        this.nodes = cluster.nodes();
        this.disks = disks;
        this.random = random;
    }

    /**
     * Plays the scenes in turn from this one on, until at least so many faults have fallen. The fault that takes a node
     * down before a start or a transfer counts too.
     */
    void play(Scene first, int wanted) throws Exception {
        List<Scene> scenes = List.of(Scene.values());
        for (int round = scenes.indexOf(first); count < wanted; round++) {
            nodes.forgetSaid();
            String victim =
                    random.nextBoolean() ? nodes.awaitLeader() : nodes.ids().get(random.nextInt(3));
            switch (scenes.get(round % scenes.size())) {
                case TRANSFER -> inTransfer(victim);
                case ALL_AT_ONCE -> allAtOnce(victim);
                case MOVES -> inMoves(victim);
                case START -> inStart(victim);
            }
            cluster.awaitSound();
            System.out.println(this);
        }
    }

    private void inTransfer(String victim) throws Exception {
        StoreFolder folder = cluster.folder(victim);
        inCheckpoint(victim);
        cluster.leaveBehind(victim);
        restartUntilReceiving(victim);
        crash(Moment.RECEIVING, folder::isReceiving, victim);
        String sender = nodes.awaitLeader();
        restartUntilReceiving(victim);
        cluster.expectOutage(); // the receiver takes no entries before it has the snapshot
        crash(Moment.SENDING, folder::isReceiving, sender);
        nodes.start(sender);
    }

    /** Waits for a part that is newer than those which a crash has left, unless the transfer needs no more files. */
    private void restartUntilReceiving(String id) throws Exception {
        StoreFolder folder = cluster.folder(id);
        long begun = System.currentTimeMillis();
        long index = cluster.load().newestIndex();
        Predicate<Path> arriving =
                file -> StoreFolder.isPart(file) && file.toFile().lastModified() > begun;
        nodes.start(id);
        cluster.catchMoment(
                "a file for " + id, () -> folder.pool().stream().anyMatch(arriving) || folder.snapshotIndex() > index);
        TimeUnit.MILLISECONDS.sleep(random.nextInt(50));
    }

    private void allAtOnce(String watched) throws Exception {
        cluster.catchMoment("a checkpoint of " + watched, cluster.folder(watched)::hasCheckpoint);
        cluster.expectOutage();
        crash(Moment.ALL_AT_ONCE, () -> true, nodes.ids().toArray(String[]::new));
        nodes.startAll();
    }

    private void inStart(String victim) throws Exception {
        inCheckpoint(victim);
        restartUntilRestoring(victim);
        crash(Moment.START, () -> cluster.said(victim, " is up: ").isEmpty(), victim);
        nodes.start(victim);
    }

    /** A move lasts from the restore at the start until the first snapshot of the other form. */
    private void inMoves(String victim) throws Exception {
        StoreFolder folder = cluster.folder(victim);
        inCheckpoint(victim);
        cluster.keepOn(victim, "heap");
        restartUntilRestoring(victim);
        crash(Moment.MOVE_TO_HEAP, () -> !folder.pool().isEmpty(), victim);
        nodes.start(victim);
        cluster.await(
                victim + " has no files of the engine", () -> folder.pool().isEmpty());
        crash(Moment.WRITES, () -> true, victim);
        cluster.keepOn(victim, "disk");
        List<Path> onHeap = folder.snapshots();
        restartUntilRestoring(victim);
        cluster.catchMoment("an engine on " + victim, () -> !folder.work().isEmpty());
        TimeUnit.MILLISECONDS.sleep(random.nextInt(200));
        crash(Moment.MOVE_TO_DISK, () -> folder.snapshots().equals(onHeap), victim);
        nodes.start(victim);
    }

    private void inCheckpoint(String victim) throws Exception {
        StoreFolder folder = cluster.folder(victim);
        cluster.catchMoment("a checkpoint of " + victim, folder::hasCheckpoint);
        TimeUnit.MILLISECONDS.sleep(disks.isEmpty() ? random.nextInt(20) : 0);
        crash(Moment.CHECKPOINT, folder::hasCheckpoint, victim);
    }

    private void restartUntilRestoring(String id) throws Exception {
        Path mark = cluster.folder(id).mark();
        nodes.forgetSaid();
        nodes.start(id);
        cluster.catchMoment(id + " restores its state", () -> !Files.exists(mark));
        TimeUnit.MILLISECONDS.sleep(random.nextInt(100));
    }

    /** The folder cannot be read after a power cut, so the victims stand still while the moment is judged. */
    private void crash(Moment aim, Callable<Boolean> isHit, String... victims) throws Exception {
        boolean hit;
        if (disks.isEmpty()) {
            nodes.kill(victims);
            hit = isHit.call();
        } else {
            for (String id : victims) {
                nodes.freeze(id);
            }
            hit = isHit.call();
            cutPower(victims);
        }
        count++;
        fallen.merge(hit ? aim : Moment.WRITES, 1, Integer::sum);
    }

    private void cutPower(String... victims) throws Exception {
        for (String id : victims) {
            disks.get(id).cutPower();
        }
        nodes.kill(victims);
        for (String id : victims) {
            disks.get(id).restorePower();
        }
    }

    @Override
    public String toString() {
        return count + (disks.isEmpty() ? " kills " : " power cuts ") + fallen;
    }
}
