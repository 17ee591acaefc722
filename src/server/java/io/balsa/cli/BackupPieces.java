package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.cli.failure.Failure;
import io.balsa.cli.program.CleanupAtExit;
import io.balsa.client.BackupDownload;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.model.EntryId;
import io.balsa.protocol.reply.Alarm;
import io.balsa.show.ClusterView;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/** The pieces of a running cluster's backup, for a verb that waits for each. */
record BackupPieces(BackupDownload download) implements Iterator<byte[]> {
    /**
     * Passes the pieces to a receiver, and then lets the leader free its files, also when a signal ends this process:
     * the leader sends only a few backups at a time.
     *
     * @throws Failure when the backup cannot be completed
     */
    static <T> T of(ClientMain client, Function<Iterator<byte[]>, T> receiver) {
        BackupDownload download = prepare(client);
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

    private static BackupDownload prepare(ClientMain client) {
        ClusterView view = LeaderWait.forAny(client);
        Supplier<Failure> noLeader = () ->
                Failure.unavailable(view.whyNoLeader()).alsoHinting("without a leader, stop a node and add --data DIR");
        Optional<EntryId> newest = view.mostUpToDate().map(BackupPieces::lastEntry);
        Optional<ClusterView.Node> lastCopy = view.answering().stream()
                .filter(node -> !view.isLed() && hasLostFolder(node))
                .filter(node -> newest.equals(Optional.of(lastEntry(node))))
                .findFirst();
        try {
            if (lastCopy.isPresent()) {
                return new BackupDownload(
                        client.cluster().nodes(),
                        lastCopy.get().status().orElseThrow(),
                        lastCopy.get().address());
            }
            return new BackupDownload(
                    client.cluster().nodes(),
                    view.leading().orElseThrow(noLeader),
                    view.leaderAddress().orElseThrow(noLeader));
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
