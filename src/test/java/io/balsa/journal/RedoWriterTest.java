package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.measure.Measures;
import io.balsa.measure.Stopwatch;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.protocol.Local;
import io.balsa.released.Levels;
import io.balsa.storage.FileDisk;
import io.balsa.storage.GuardedDisk;
import io.balsa.storage.RedoLog;
import io.balsa.storage.SegmentBytes;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageOptions;
import io.balsa.storage.offline.FolderCheck;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LogCapturingExtension;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A shard's journal and the redo log on real files, which are removed while they are open. */
@DisabledOnOs(OS.WINDOWS)
@ExtendWith(LogCapturingExtension.class)
final class RedoWriterTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int SEGMENT = 1 << 20;
    private static final ActorTestKit KIT = ActorTestKit.create();

    private final TestProbe<Local.Persisted> raft = KIT.createTestProbe();
    private Storage storage;
    private SharedSync sync;
    private ActorRef<Journal.Command> journal;
    private long last;

    @TempDir
    private Path node;

    @BeforeEach
    void useTheRedoLog() {
        StorageOptions options = new StorageOptions("demo", "s-0", NodeId.of("n1"), true, SEGMENT, 0, () -> 1);
        storage = Storage.open(new GuardedDisk(new FileDisk(node.resolve("s-0"))), options);
        storage.recordFormatLevel(Levels.SEVENTH);
        RedoFolder folder =
                new RedoFolder("main.redo", new GuardedDisk(new FileDisk(node.resolve("main.redo"))), SEGMENT, () -> 2);
        sync = new SharedSync(KIT.spawn(RedoWriter.create(folder)), folder);
        Stopwatch stopwatch = new Stopwatch(System::nanoTime, new Measures());
        journal = KIT.spawn(Journal.ofShard(storage, sync, raft.getRef().unsafeUpcast(), LIMIT, stopwatch));
        persistOne();
        raft.awaitAssert(LIMIT, () -> assertThat(mark()).exists());
        persistOne();
    }

    @AfterEach
    void stop() {
        KIT.stop(journal, LIMIT);
        KIT.stop(sync.writer(), LIMIT);
        storage.close();
    }

    @AfterAll
    static void shutDown() {
        KIT.shutdownTestKit();
    }

    private Path mark() {
        return node.resolve("s-0/redo");
    }

    private long persistOne() {
        EntryId id = new EntryId(++last, 1);
        LogEntry entry = new LogEntry(id, 0, new Payload.Command(0, 0, 0, new byte[1]));
        journal.tell(new Journal.Append(storage.log().epoch(), Entries.of(List.of(entry))));
        assertThat(raft.receiveMessage(LIMIT).last()).isEqualTo(id);
        return last;
    }

    @Test
    void theLossOfASegmentIsKnownBeforeTheAcknowledgement() throws IOException {
        Files.delete(node.resolve("s-0/log/00000000000000000001.log"));

        persistOne();

        assertThat(storage.loss()).isPresent();
    }

    @Test
    void aLostFolderEndsAPurgeButNotTheJournal() throws IOException {
        TestProbe<Local> own = KIT.createTestProbe();
        StorageOptions options = new StorageOptions("demo", "s-1", NodeId.of("n1"), true, SEGMENT, 0, () -> 3);
        try (Storage lost = Storage.open(new GuardedDisk(new FileDisk(node.resolve("s-1"))), options)) {
            Stopwatch stopwatch = new Stopwatch(System::nanoTime, new Measures());
            ActorRef<Journal.Command> purging = KIT.spawn(Journal.ofShard(lost, sync, own.getRef(), LIMIT, stopwatch));
            Files.delete(node.resolve("s-1/identity.json"));

            for (long run = 1; run <= 2; run++) {
                purging.tell(new Journal.BeginSegment(Optional.of(run)));
                assertThat(own.expectMessageClass(Local.PurgeStep.class, LIMIT)
                                .obstacle()
                                .orElseThrow())
                        .contains("the data folder is lost");
            }
            KIT.stop(purging, LIMIT);
        }
    }

    @Test
    void afterARefusedRecordNoLaterOneIsAcknowledgedUntilTheShardHasSynced() {
        TestProbe<Journal.Command> other = KIT.createTestProbe();
        sync.writer().tell(new RedoWriter.Join(other.getRef(), "s-1"));
        long stamp =
                other.expectMessageClass(Journal.Admitted.class, LIMIT).mark().stamp();

        CompletableFuture<Boolean> tooLarge = write(other, stamp, SEGMENT);
        CompletableFuture<Boolean> afterGap = write(other, stamp, 8);
        other.expectMessage(LIMIT, Journal.Signal.SYNC);
        persistOne(); // the writer takes its records in order

        assertThat(List.of(tooLarge, afterGap)).noneMatch(CompletableFuture::isDone);
        sync.writer().tell(new RedoWriter.Synced(other.getRef()));
        assertThat(write(other, stamp, 8)).succeedsWithin(LIMIT);
    }

    private CompletableFuture<Boolean> write(TestProbe<Journal.Command> from, long stamp, int bytes) {
        CompletableFuture<Boolean> durable = new CompletableFuture<>();
        RedoLog.Stamped record = new RedoLog.Stamped(stamp, new SegmentBytes(1, 0, ByteBuffer.allocate(bytes)));
        sync.writer().tell(new RedoWriter.Write(from.getRef(), record, () -> durable.complete(true)));
        return durable;
    }

    @Test
    void theShardsGoOnWithoutARedoLogThatWasRemoved() throws IOException {
        Files.delete(node.resolve("main.redo").resolve(RedoLog.FILE));

        long written = LoggingTestKit.warn("was removed or replaced").expect(KIT.system(), this::persistOne);

        raft.awaitAssert(LIMIT, () -> assertThat(mark()).doesNotExist());
        assertThat(persistOne()).isEqualTo(written + 1);
        try (FolderCheck check = FolderCheck.of(FileDisk.readOnly(node.resolve("s-0")))) {
            assertThat(check.last().index()).isEqualTo(last);
        }
    }

    @Test
    void aCheckOfTheRunningShardFindsTheRedoLogBesideItsFolder() {
        try (FolderCheck check = FolderCheck.of(FileDisk.readOnly(node.resolve("s-0")))) {
            assertThat(check.replaysRedoLog()).isTrue();
            assertThat(check.last().index()).isEqualTo(last);
        }
        assertThat(mark()).exists();
    }
}
