package io.balsa.journal;

import io.balsa.model.EntryId;
import io.balsa.protocol.AdminRequest.GetBackup;
import io.balsa.protocol.FrameLimit;
import io.balsa.protocol.LogRead;
import io.balsa.protocol.reply.AdminReply.BackupPiece;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.OpenSnapshot;
import io.balsa.storage.ReplayFiles;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageIdentity;
import io.balsa.storage.offline.BackupHead;
import io.balsa.storage.offline.BackupStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The backups that operators are downloading from this server. A backup is the newest snapshot on disk and the
 * committed entries after it, so it needs no work of the state machine.
 *
 * <p>A download holds its snapshot open and keeps the entries that it still needs from compaction, until it ends or is
 * abandoned. The operator asks for one piece at a time, so a download holds one piece in memory.
 */
final class BackupSender {
    static final int MAX_DOWNLOADS = 4;

    /** A download ends when its operator has asked for no piece for this long. */
    static final Duration ABANDONED_AFTER = Duration.ofMinutes(2);

    private static final int PIECE_BYTES = 256 << 10;

    private final Storage storage;
    private final TimerScheduler<LogRead> timers;
    private final int pieceBytes;
    private final Map<Long, Download> downloads = new LinkedHashMap<>();

    /** A backup, and the piece that was sent last. The operator asks for it again if the answer is lost. */
    private static final class Download {
        private final BackupStream stream;
        private long piece = -1;
        private byte[] bytes = {};

        Download(BackupStream stream) {
            this.stream = stream;
        }
    }

    BackupSender(Storage storage, TimerScheduler<LogRead> timers, FrameLimit frame) {
        this.storage = storage;
        this.timers = timers;
        this.pieceBytes = (int) Math.min(PIECE_BYTES, frame.bytes());
    }

    void begin(LogRead.BeginBackup begin) {
        GetBackup request = begin.request();
        if (!downloads.containsKey(request.backup())) {
            if (downloads.size() >= MAX_DOWNLOADS) {
                refuse(request, "is sending " + MAX_DOWNLOADS + " backups already; try again when one has ended");
                return;
            }
            downloads.put(request.backup(), new Download(open(begin)));
        }
        send(request);
    }

    private BackupStream open(LogRead.BeginBackup begin) {
        ReplayFiles replayFiles = storage.replayFiles();
        storage.log().keepFrom(1); // the next snapshot may be published at any moment
        Optional<OpenSnapshot> snapshot = storage.snapshots().openNewest(Long.MAX_VALUE);
        EntryId base = snapshot.map(open -> open.snapshot().last()).orElse(EntryId.NONE);
        EntryId last = base.index() > begin.committed().index() ? base : begin.committed();
        StorageIdentity self = storage.identity();
        long history = storage.historyStore().current().history().bindingId();
        BackupHead head = new BackupHead(
                self.clusterId(), self.group(), self.nodeId(), begin.term(), base, last, replayFiles, history);
        return new BackupStream(head, snapshot, storage.log(), pieceBytes);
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
        } else if (request.piece() == download.piece + 1 && download.stream.hasNext()) {
            sendNext(request, download);
        } else {
            refuse(request, "has sent piece " + download.piece + " last, and cannot send piece " + request.piece());
        }
    }

    private void sendNext(GetBackup request, Download download) {
        BackupStream stream = download.stream;
        if (stream.nextIndex() <= stream.lastIndex()
                && stream.nextIndex() < storage.log().firstIndex()) {
            abort(request, "no longer has entry " + stream.nextIndex() + "; begin again");
            return;
        }
        try {
            download.bytes = stream.next();
        } catch (CorruptionException damaged) {
            abort(
                    request,
                    "has damaged data: " + damaged.getMessage()
                            + "; check its disk, transfer the leadership to another node, and begin again");
            return;
        }
        download.piece++;
        keepEntries();
        answer(request, download);
    }

    private void answer(GetBackup request, Download download) {
        timers.startSingleTimer(new LogRead.BackupAbandoned(request.backup()), ABANDONED_AFTER);
        boolean last = !download.stream.hasNext();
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
        Optional.ofNullable(downloads.remove(backup)).ifPresent(download -> download.stream.close());
        keepEntries();
    }

    /** Closes the files of all downloads, when the server stops. */
    void close() {
        downloads.values().forEach(download -> download.stream.close());
    }

    private void keepEntries() {
        storage.log()
                .keepFrom(downloads.values().stream()
                        .mapToLong(download -> download.stream.nextIndex())
                        .min()
                        .orElse(Long.MAX_VALUE));
    }
}
