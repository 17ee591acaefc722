package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.cli.failure.Failure;
import io.balsa.cli.offline.BackupSource;
import io.balsa.cli.program.CleanupAtExit;
import io.balsa.client.BackupDownload;
import io.balsa.client.GroupAccess;
import io.balsa.client.NodeAdmin;
import io.balsa.client.RefusedException;
import io.balsa.client.ShardVisitor;
import io.balsa.client.Timers;
import io.balsa.client.UnavailableException;
import io.balsa.model.EntryId;
import io.balsa.protocol.reply.Alarm;
import io.balsa.show.ClusterView;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/** The pieces of a running cluster's backup, for a verb that waits for each. */
record BackupPieces(BackupDownload download) implements Iterator<byte[]> {
    static <T> T ofCluster(
            ClientMain client, boolean namesGroup, boolean withDeletedData, Function<Iterator<byte[]>, T> receiver) {
        ClusterView view =
                ClusterView.from(await(client.administration().group().awaitLeader()));
        if (view.hasShards() && !namesGroup) {
            throw new BackupSource.HasShards(
                    view.group(), view.shardGroups(), new Groups(client, view, withDeletedData, new AtomicBoolean()));
        }
        return pass(prepare(client.cluster().nodes(), view, withDeletedData), receiver);
    }

    /** @param hasWaitedInVain once a shard has had no leader in time, the others are not waited for */
    private record Groups(ClientMain client, ClusterView main, boolean withDeletedData, AtomicBoolean hasWaitedInVain)
            implements BackupSource.OfGroups {
        @Override
        public <T> T downloadBackup(String group, Function<Iterator<byte[]>, T> receiver) {
            if (group.equals(main.group())) {
                return ofCluster(client, true, withDeletedData, receiver);
            }
            ShardVisitor visitor = new ShardVisitor(client.administration().group(), main.answers());
            GroupAccess shard = await(visitor.shards(one -> one.group().equals(group))).stream()
                    .findFirst()
                    .orElseThrow(() -> Failure.unavailable("no member knows " + group))
                    .access();
            ClusterView view = ClusterView.from(await(hasWaitedInVain.get() ? shard.answers() : shard.awaitLeader()));
            hasWaitedInVain.compareAndSet(false, !view.isLed());
            return pass(prepare(shard.nodes(), view, withDeletedData), receiver);
        }
    }

    /**
     * Passes the pieces to a receiver, and then lets the leader free its files, also when a signal ends this process:
     * the leader sends only a few backups at a time.
     *
     * @throws Failure when the backup cannot be completed
     */
    private static <T> T pass(BackupDownload download, Function<Iterator<byte[]>, T> receiver) {

        AtomicReference<T> result = new AtomicReference<>();
        CleanupAtExit.run(() -> {
            try {
                result.set(receiver.apply(new BackupPieces(download)));
            } finally {
                download.release().toCompletableFuture().join();
            }
        });
        return result.get();
    }

    private static BackupDownload prepare(NodeAdmin nodes, ClusterView view, boolean withDeletedData) {
        Supplier<Failure> noLeader = () -> Failure.unavailable(view.whyNoLeader())
                .alsoHinting("without a leader, stop a node and add --data DIR --with-deleted-data");
        Optional<EntryId> newest = view.mostUpToDate().map(BackupPieces::lastEntry);
        Optional<ClusterView.Node> lastCopy = view.answering().stream()
                .filter(node -> !view.isLed() && hasLostFolder(node))
                .filter(node -> newest.equals(Optional.of(lastEntry(node))))
                .findFirst();
        try {
            if (lastCopy.isPresent()) {
                return new BackupDownload(
                        nodes,
                        lastCopy.get().status().orElseThrow(),
                        lastCopy.get().address(),
                        Timers.OF_PROCESS,
                        withDeletedData);
            }
            return new BackupDownload(
                    nodes,
                    view.leading().orElseThrow(noLeader),
                    view.leaderAddress().orElseThrow(noLeader),
                    Timers.OF_PROCESS,
                    withDeletedData);
        } catch (RefusedException | UnavailableException refused) {
            throw Failure.of(refused).withHint("client.sh diagnose shows the versions and alarms of the nodes");
        }
    }

    private static EntryId lastEntry(ClusterView.Node node) {
        return node.status().orElseThrow().last();
    }

    /** Such a node sends a backup without leading, because it must not be stopped for one. */
    private static boolean hasLostFolder(ClusterView.Node node) {
        return node.status().orElseThrow().alarms().stream()
                .anyMatch(alarm -> alarm.name().equals(Alarm.FOLDER_LOST));
    }

    @Override
    public boolean hasNext() {
        return !download.isComplete();
    }

    @Override
    public byte[] next() {
        return await(download.next());
    }
}
