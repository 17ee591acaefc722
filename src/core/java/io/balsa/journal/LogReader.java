package io.balsa.journal;

import io.balsa.InternalApi;
import io.balsa.dispatch.ActorLog;
import io.balsa.model.Entries;
import io.balsa.protocol.FrameLimit;
import io.balsa.protocol.Local;
import io.balsa.protocol.LogRead;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.RewrittenSnapshot;
import io.balsa.storage.SegmentedLog;
import io.balsa.storage.SnapshotFile;
import io.balsa.storage.SnapshotStore;
import io.balsa.storage.Storage;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;

/**
 * The actor that reads entries, snapshot chunks and backups from disk, one request after the other.
 *
 * <p>Spawn it on the dispatcher for blocking work. Its only queue is its mailbox, so each sender must wait for an
 * answer before it sends another request. The actor fails when the disk fails or the data is damaged.
 */
@InternalApi
public final class LogReader {
    /**
     * Size of the entries in a page of {@link LogRead.Page}, which keeps the answer a small message. A single entry may
     * be larger.
     */
    private static final int PAGE_BYTES = 32 << 10;

    private LogReader() {}

    /**
     * @param storage its log and its snapshots, which other actors write at the same time
     * @param withoutReplies removes the saved replies from the sessions of a backup
     */
    public static Behavior<LogRead> create(Storage storage, RewrittenSnapshot.SessionFilter withoutReplies) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> reading(
                storage.log(),
                storage.snapshots(),
                new BackupSender(storage, withoutReplies, timers, FrameLimit.of(context.getSystem())),
                ActorLog.unlessOff(context.getLog(), context))));
    }

    private static Behavior<LogRead> reading(
            SegmentedLog log, SnapshotStore snapshots, BackupSender backups, Logger logger) {
        return Behaviors.receive(LogRead.class)
                .onMessage(LogRead.Fetch.class, fetch -> onFetch(log, fetch))
                .onMessage(LogRead.Read.class, read -> onRead(log, read, logger))
                .onMessage(LogRead.Page.class, page -> onPage(log, page, log.firstIndex(), logger))
                .onMessage(LogRead.Chunk.class, chunk -> onChunk(snapshots, chunk))
                .onMessage(LogRead.Snapshots.class, list -> onSnapshots(log, snapshots, list))
                .onMessage(LogRead.BeginBackup.class, begin -> after(() -> backups.begin(begin)))
                .onMessage(LogRead.ContinueBackup.class, next -> after(() -> backups.send(next.request())))
                .onMessage(LogRead.BackupSnapshotSaved.class, saved -> after(() -> backups.onSnapshot(saved)))
                .onMessage(LogRead.BackupSnapshotFailed.class, none -> after(() -> backups.onNoSnapshot(none.reason())))
                .onMessage(LogRead.BackupStillWaiting.class, timer -> after(() -> backups.answerHeld(timer.backup())))
                .onMessage(LogRead.BackupAbandoned.class, silent -> after(() -> backups.end(silent.backup())))
                .onSignal(PostStop.class, stop -> after(backups::close))
                .build();
    }

    private static Behavior<LogRead> after(Runnable action) {
        action.run();
        return Behaviors.same();
    }

    private static Behavior<LogRead> onFetch(SegmentedLog log, LogRead.Fetch fetch) {
        try {
            Entries found = log.read(fetch.fromIndex(), fetch.toIndex(), fetch.maxBytes());
            fetch.replyTo().tell(new Local.Fetched(fetch.epoch(), fetch.follower(), found));
        } catch (CorruptionException damage) {
            if (log.afterDeferred(fetch.fromIndex()).isEmpty()) {
                throw damage;
            }
            fetch.replyTo().tell(new Local.Fetched(fetch.epoch(), fetch.follower(), Entries.EMPTY, true));
        }
        return Behaviors.same();
    }

    private static Behavior<LogRead> onRead(SegmentedLog log, LogRead.Read read, Logger logger) {
        try {
            Entries found = log.read(read.fromIndex(), read.toIndex(), read.maxBytes());
            read.replyTo().tell(new LogRead.Found(read.fromIndex(), found, log.firstIndex()));
        } catch (CorruptionException damage) {
            long next = log.afterDeferred(read.fromIndex()).orElseThrow(() -> damage);
            warn(logger, read.fromIndex(), next, damage);
            read.replyTo().tell(new LogRead.Found(read.fromIndex(), Entries.EMPTY, next)); // as if it were compacted
        }
        return Behaviors.same();
    }

    /**
     * Answers an operator's request for a page of the log.
     *
     * @param first the index at which the log begins for this answer. It moves past damaged entries that a snapshot
     *     covers, which the start did not read
     */
    private static Behavior<LogRead> onPage(SegmentedLog log, LogRead.Page page, long first, Logger logger) {
        long from = Math.max(page.request().from(), first);
        long to = Math.min(page.request().to(), page.lastIndex());
        byte[] block;
        try {
            block = log.read(from, to, PAGE_BYTES).toByteArray();
        } catch (CorruptionException damage) {
            long next = log.afterDeferred(from).orElseThrow(() -> damage);
            warn(logger, from, next, damage);
            return onPage(log, page, next, logger);
        }
        page.request()
                .replyTo()
                .tell(new AdminReply.LogPage(
                        page.request().request(), first, page.lastIndex(), page.commitIndex(), block));
        return Behaviors.same();
    }

    /** The snapshot has replaced these entries already, so there is nothing to repair. */
    private static void warn(Logger logger, long from, long next, CorruptionException damage) {
        logger.warn(
                "Entries {} to {}, which a snapshot covers, are not shown; check this disk: {}",
                from,
                next - 1,
                damage.getMessage());
    }

    private static Behavior<LogRead> onChunk(SnapshotStore snapshots, LogRead.Chunk chunk) {
        Optional<SnapshotStore.Chunk> found = snapshots.chunk(chunk.snapshot(), chunk.offset(), chunk.maxBytes());
        boolean done = found.map(SnapshotStore.Chunk::isLast).orElse(false);
        chunk.replyTo()
                .tell(new Local.ChunkRead(
                        chunk.follower(),
                        chunk.snapshot(),
                        chunk.offset(),
                        found.map(SnapshotStore.Chunk::bytes),
                        done));
        return Behaviors.same();
    }

    private static Behavior<LogRead> onSnapshots(SegmentedLog log, SnapshotStore snapshots, LogRead.Snapshots list) {
        AdminReply.Snapshots reply = new AdminReply.Snapshots(
                list.request().request(),
                log.firstIndex(),
                snapshots.list().stream().map(LogReader::info).toList());
        list.request().replyTo().tell(reply);
        return Behaviors.same();
    }

    private static AdminReply.SnapshotInfo info(SnapshotFile file) {
        Map<String, String> members = new TreeMap<>();
        file.snapshot().members().members().forEach((id, address) -> members.put(id.name(), address));
        return new AdminReply.SnapshotInfo(
                file.snapshot().last(),
                file.snapshot().time(),
                file.bytes(),
                file.sessions(),
                file.machine(),
                members,
                Optional.of(new AdminReply.SnapshotFiles(file.files().size(), file.fileBytes()))
                        .filter(files -> files.count() > 0));
    }
}
