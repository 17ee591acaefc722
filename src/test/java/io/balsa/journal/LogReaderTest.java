package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.machine.session.Sessions;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Local;
import io.balsa.protocol.LogRead;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.SegmentedLog;
import io.balsa.storage.SnapshotFolder;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageFullException;
import io.balsa.storage.StorageOptions;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LogCapturingExtension;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(LogCapturingExtension.class)
final class LogReaderTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final NodeId FOLLOWER = NodeId.of("node-2");

    private final SimDisk disk = new SimDisk();
    private ActorRef<LogRead> reader;

    @BeforeEach
    void start() throws StorageFullException {
        Storage storage = Storage.open(
                disk, new StorageOptions("demo", "main", NodeId.of("node-1"), true, 4096, 64 << 10, () -> 1));
        SegmentedLog log = storage.log();
        log.append(log.epoch(), List.of(entries(1, 20)));
        log.sync();
        reader = KIT.spawn(LogReader.create(storage, Sessions::copyWithoutReplies));
    }

    @AfterAll
    static void shutDown() {
        KIT.shutdownTestKit();
    }

    @Test
    void aFollowersEntriesCarryTheEpochTheyWereAskedForUnder() {
        TestProbe<Local.Fetched> raft = KIT.createTestProbe();

        reader.tell(new LogRead.Fetch(7, FOLLOWER, 5, 9, 1 << 20, raft.getRef()));

        Local.Fetched fetched = raft.receiveMessage();
        assertThat(fetched.epoch()).isEqualTo(7);
        assertThat(fetched.follower()).isEqualTo(FOLLOWER);
        assertThat(fetched.entries().toList()).extracting(LogEntry::index).containsExactly(5L, 6L, 7L, 8L, 9L);
    }

    @Test
    void whatIsNotOnFileIsFoundEmpty() {
        TestProbe<LogRead.Found> asker = KIT.createTestProbe();

        reader.tell(new LogRead.Read(21, 30, 1 << 20, asker.getRef()));

        LogRead.Found found = asker.receiveMessage();
        assertThat(found.fromIndex()).isEqualTo(21);
        assertThat(found.entries().isEmpty()).isTrue();
    }

    @Test
    void itStopsWhenWhatItReadsIsDamaged() {
        TestProbe<LogRead.Found> asker = KIT.createTestProbe();
        disk.flip("log/00000000000000000001.log", 200, 1);

        reader.tell(new LogRead.Read(1, 20, 1 << 20, asker.getRef()));

        asker.expectTerminated(reader);
    }

    /** A restart would not read that segment, and the server would end again for the same follower. */
    @Test
    void damageThatTheStartHasLeftUnreadIsReportedInsteadOfEntries() throws IOException {
        SimDisk covered = new SimDisk();
        ActorRef<LogRead> late = KIT.spawn(LogReader.create(withUnreadDamage(covered), Sessions::copyWithoutReplies));
        TestProbe<Local.Fetched> raft = KIT.createTestProbe();
        TestProbe<LogRead.Found> subscriber = KIT.createTestProbe();

        late.tell(new LogRead.Read(firstOfSegment(covered, 1), 990, 1 << 20, subscriber.getRef()));
        late.tell(new LogRead.Fetch(7, FOLLOWER, firstOfSegment(covered, 1), 990, 1 << 20, raft.getRef()));

        raft.expectMessage(new Local.Fetched(7, FOLLOWER, Entries.EMPTY, true));
        assertThat(subscriber.receiveMessage().isGone()).isTrue();
    }

    @Test
    void anOperatorsPageBeginsAfterDamageThatTheStartHasLeftUnread() throws IOException {
        SimDisk covered = new SimDisk();
        ActorRef<LogRead> late = KIT.spawn(LogReader.create(withUnreadDamage(covered), Sessions::copyWithoutReplies));
        TestProbe<AdminReply> operator = KIT.createTestProbe();
        AdminRequest.GetLog request = new AdminRequest.GetLog(
                new Target("demo", "main"), 1, operator.getRef(), firstOfSegment(covered, 1), 990);

        late.tell(new LogRead.Page(request, 1000, 1000));

        AdminReply.LogPage page = operator.expectMessageClass(AdminReply.LogPage.class);
        assertThat(page.firstIndex()).isEqualTo(firstOfSegment(covered, 3));
        assertThat(page.entries().first().index()).isEqualTo(page.firstIndex());
    }

    /** Opens a log whose second and third segment are damaged, and covered by a snapshot with files. */
    private static Storage withUnreadDamage(SimDisk covered) throws IOException {
        StorageOptions options = new StorageOptions("demo", "main", NodeId.of("node-1"), true, 4096, 0, () -> 1);
        try (Storage storage = Storage.open(covered, options)) {
            for (long from = 1; from < 1000; from += 20) {
                storage.log().append(storage.log().epoch(), List.of(entries(from, from + 19)));
                storage.log().sync();
            }
        }
        new SnapshotFolder(covered).publish(990, 1);
        segments(covered).subList(1, 3).forEach(name -> covered.flip("log/" + name, 200, 1));
        return Storage.open(covered, options);
    }

    private static List<String> segments(SimDisk of) {
        return of.list("log").stream().filter(name -> name.endsWith(".log")).toList();
    }

    private static long firstOfSegment(SimDisk of, int position) {
        String name = segments(of).get(position);
        return Long.parseLong(name.substring(0, name.indexOf('.')));
    }

    private static Entries entries(long from, long to) {
        return Entries.of(LongStream.rangeClosed(from, to)
                .mapToObj(index ->
                        new LogEntry(new EntryId(index, 1), 0, new Payload.Command(0, 0, 0, new byte[] {(byte) index})))
                .toList());
    }
}
