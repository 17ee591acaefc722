package io.balsa.journal;

import io.balsa.model.EntryId;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AdminRequest.GetBackup;
import io.balsa.protocol.FrameLimit;
import io.balsa.protocol.LogRead;
import io.balsa.protocol.reply.AdminReply.BackupPiece;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.OpenSnapshot;
import io.balsa.storage.RewrittenSnapshot.SessionFilter;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageIdentity;
import io.balsa.storage.offline.BackupHead;
import io.balsa.storage.offline.BackupStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The backups that operators are downloading from this server. A backup is a new snapshot without deleted data, and no
 * log. Until that snapshot is saved, the pieces are empty. A backup with deleted data is the newest snapshot on disk
 * and the committed entries after it, so it needs neither the state machine nor room on the disk.
 *
 * <p>A download holds its snapshot open and keeps the entries that it still needs from compaction, until it ends or is
 * abandoned. The operator asks for one piece at a time, so a download holds one piece in memory.
 */
final class BackupSender {
    static final int MAX_DOWNLOADS = 4;

    /** A download ends when its operator has asked for no piece for this long. */
    static final Duration ABANDONED_AFTER = Duration.ofMinutes(2);

    /** A request waits this long for the snapshot, and then gets an empty piece before its client times out. */
    static final Duration LONGEST_HOLD = Duration.ofMillis(800);

    private static final int PIECE_BYTES = 256 << 10;

    private final Storage storage;
    private final SessionFilter withoutReplies;
    private final TimerScheduler<LogRead> timers;
    private final int pieceBytes;
    private final Map<Long, Download> downloads = new LinkedHashMap<>();

    /** A backup, and the piece that was sent last. The operator asks for it again if the answer is lost. */
    private static final class Download {
        private final LogRead.BeginBackup begin;

        /** Empty while the download waits for its snapshot, and when it has got none. */
        private Optional<BackupStream> stream = Optional.empty();

        private Optional<String> whyNoSnapshot = Optional.empty();
        private Optional<GetBackup> held = Optional.empty();
        private long piece = -1;
        private byte[] bytes = {};

        Download(LogRead.BeginBackup begin) {
            this.begin = begin;
        }

        boolean awaitsSnapshot() {
            return stream.isEmpty() && whyNoSnapshot.isEmpty();
        }

        boolean hasNext() {
            return stream.map(BackupStream::hasNext).orElse(true);
        }
    }

    BackupSender(Storage storage, SessionFilter withoutReplies, TimerScheduler<LogRead> timers, FrameLimit frame) {
        this.storage = storage;
        this.withoutReplies = withoutReplies;
        this.timers = timers;
        this.pieceBytes = (int) Math.min(PIECE_BYTES, frame.bytes());
    }

    void begin(LogRead.BeginBackup begin) {
        GetBackup request = begin.request();
        if (downloads.containsKey(request.backup())) {
            send(request);
        } else if (downloads.size() >= MAX_DOWNLOADS) {
            refuse(request, "is sending " + MAX_DOWNLOADS + " backups already; try again when one has ended");
        } else {
            Download download = new Download(begin);
            downloads.put(request.backup(), download);
            if (request.withDeletedData().orElse(false)) {
                storage.log().keepFrom(1); // the next snapshot may be published at any moment
                open(download, storage.snapshots().openNewest(Long.MAX_VALUE));
            }
            sendNext(request, download);
        }
    }

    /** Begins the downloads for which this snapshot is new enough. */
    void onSnapshot(LogRead.BackupSnapshotSaved saved) {
        for (Download download : awaitingSnapshot()) {
            if (download.begin.committed().index() <= saved.cleanUpTo()) {
                openExactly(download, saved.last());
                answerHeld(download.begin.request().backup());
            }
        }
    }

    private void openExactly(Download download, EntryId last) {
        Optional<OpenSnapshot> snapshot = storage.snapshots().openNewest(last.index());
        if (snapshot.filter(open -> open.snapshot().last().equals(last)).isPresent()) {
            open(download, snapshot);
        } else {
            snapshot.ifPresent(OpenSnapshot::close);
            download.whyNoSnapshot = Optional.of("it was replaced or damaged before it was read");
        }
    }

    void onNoSnapshot(String reason) {
        for (Download download : awaitingSnapshot()) {
            download.whyNoSnapshot = Optional.of(reason);
            answerHeld(download.begin.request().backup());
        }
    }

    private List<Download> awaitingSnapshot() {
        return downloads.values().stream().filter(Download::awaitsSnapshot).toList();
    }

    private void open(Download download, Optional<OpenSnapshot> snapshot) {
        LogRead.BeginBackup begin = download.begin;
        EntryId base = snapshot.map(open -> open.snapshot().last()).orElse(EntryId.NONE);
        EntryId last = base.index() > begin.committed().index() ? base : begin.committed();
        StorageIdentity self = storage.identity();
        long history = storage.historyStore().current().history().bindingId();
        BackupHead head = new BackupHead(
                self.clusterId(),
                self.group(),
                self.nodeId(),
                begin.term(),
                base,
                last,
                storage.replayFiles(),
                history);
        Optional<SessionFilter> sessions =
                begin.request().withDeletedData().orElse(false) ? Optional.empty() : Optional.of(withoutReplies);
        download.stream = Optional.of(new BackupStream(head, snapshot, sessions, storage.log(), pieceBytes));
    }

    void send(GetBackup request) {
        Download download = downloads.get(request.backup());
        if (download == null) {
            refuse(
                    request,
                    "has restarted, or has ended this backup after a pause of " + ABANDONED_AFTER.toMinutes()
                            + " minutes; begin again");
        } else if (request.piece() == GetBackup.CANCEL) {
            abort(request, "has ended this backup on request");
        } else if (request.piece() == download.piece) {
            answer(request, download);
        } else if (request.piece() != download.piece + 1 || !download.hasNext()) {
            refuse(request, "has sent piece " + download.piece + " last, and cannot send piece " + request.piece());
        } else if (download.awaitsSnapshot()) {
            hold(request, download);
        } else {
            sendNext(request, download);
        }
    }

    private void hold(GetBackup request, Download download) {
        if (download.held.isEmpty()) {
            timers.startSingleTimer(new LogRead.BackupStillWaiting(request.backup()), LONGEST_HOLD);
        }
        download.held = Optional.of(request);
    }

    /** Answers the request that waits for the snapshot of this backup, if there is one. */
    void answerHeld(long backup) {
        Download download = downloads.get(backup);
        if (download != null && download.held.isPresent()) {
            GetBackup request = download.held.get();
            download.held = Optional.empty();
            sendNext(request, download);
        }
    }

    private void sendNext(GetBackup request, Download download) {
        Optional<String> failure = download.whyNoSnapshot
                .map(why -> "has no snapshot of the live data: " + why + ". " + AdminQuestion.Backup.WAY_OUT)
                .or(() -> download.stream.flatMap(stream -> read(stream, download)));
        if (failure.isPresent()) {
            abort(request, failure.get());
            return;
        }
        download.piece++;
        keepEntries();
        answer(request, download);
    }

    /** Reads the next piece into the download, or returns why that is not possible. */
    private Optional<String> read(BackupStream stream, Download download) {
        if (stream.nextIndex() <= stream.lastIndex()
                && stream.nextIndex() < storage.log().firstIndex()) {
            return Optional.of("no longer has entry " + stream.nextIndex() + "; begin again");
        }
        try {
            download.bytes = stream.next();
            return Optional.empty();
        } catch (CorruptionException damaged) {
            storage.snapshots().report(damaged);
            return Optional.of("has damaged data, and begins to replace it: " + damaged.getMessage()
                    + "; begin again in a moment, and check its disk");
        }
    }

    private void answer(GetBackup request, Download download) {
        timers.startSingleTimer(new LogRead.BackupAbandoned(request.backup()), ABANDONED_AFTER);
        boolean last = !download.hasNext();
        request.replyTo().tell(new BackupPiece(request.request(), download.bytes, last, Optional.empty()));
    }

    private void abort(GetBackup request, String reason) {
        end(request.backup());
        refuse(request, reason);
    }

    private void refuse(GetBackup request, String reason) {
        request.replyTo()
                .tell(BackupPiece.refused(request.request(), storage.identity().nodeId() + " " + reason));
    }

    void end(long backup) {
        timers.cancel(new LogRead.BackupAbandoned(backup));
        Optional.ofNullable(downloads.remove(backup))
                .flatMap(download -> download.stream)
                .ifPresent(BackupStream::close);
        keepEntries();
    }

    /** Closes the files of all downloads, when the server stops. */
    void close() {
        streams().forEach(BackupStream::close);
    }

    private void keepEntries() {
        storage.log()
                .keepFrom(streams()
                        .filter(stream -> stream.nextIndex() <= stream.lastIndex())
                        .mapToLong(BackupStream::nextIndex)
                        .min()
                        .orElse(Long.MAX_VALUE));
    }

    private Stream<BackupStream> streams() {
        return downloads.values().stream().flatMap(download -> download.stream.stream());
    }
}
