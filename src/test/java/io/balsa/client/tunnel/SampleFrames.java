package io.balsa.client.tunnel;

import io.balsa.Consistency;
import io.balsa.client.ScriptedMembers;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.model.EntryId;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.Members;
import io.balsa.protocol.Request;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Status;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** One frame of each kind, and a reader that collects frames. */
public final class SampleFrames implements TunnelReader.Receiver {
    private static final byte[][] TWO = {{1, 2}, {}};

    private final List<Frame> frames = new ArrayList<>();
    private final List<byte[]> pings = new ArrayList<>();
    private final TunnelReader reader;
    private final int largest;

    public SampleFrames(boolean ofClient, int largest) {
        this.reader = new TunnelReader(ofClient, this);
        this.largest = largest;
    }

    static List<Frame> ofClient() {
        Members members =
                new Members(Map.of("n4", "h:1"), List.of("a"), List.of("b"), List.of("c"), List.of("d"), true);
        Stream<AdminQuestion> questions = Stream.concat(
                Stream.of("STATUS", "CONDITION", "SNAPSHOTS", "TAKE_SNAPSHOT", "VERIFY", "REFILL")
                        .map(AdminQuestion.Plain::valueOf),
                Stream.of(
                        new AdminQuestion.Log(1, 2),
                        new AdminQuestion.Backup(3, 4, false),
                        new AdminQuestion.Skip(5),
                        new AdminQuestion.Transfer(Optional.of("n2")),
                        new AdminQuestion.ChangeMembers(members)));
        Stream<Frame> others = Stream.of(
                new Frame.Relay(1, 2, new Request.Submit(3, 4, 5, TWO, false)),
                new Frame.Relay(2, 3, new Request.Query(Consistency.STALE, 7, true, TWO, Optional.of(8L), false)),
                new Frame.Relay(3, 4, new Request.OpenSession(Optional.of(9L))),
                new Frame.Relay(4, 5, new Request.CloseSession(6)),
                new Frame.Subscribe(-1, 2),
                new Frame.Processed(-1, 3),
                new Frame.Unsubscribe(-1),
                new Frame.Ping(0));
        return Stream.concat(others, questions.map(question -> new Frame.Ask(-2, 3, "ä", question)))
                .toList();
    }

    static List<Frame> ofNode() {
        Status[] statuses = Status.values();
        return List.of(
                new Frame.AtWork(7),
                new Frame.State(0, new Target("c", "g"), "a", true, false),
                new Frame.Replied(
                        1, true, new ClientReply.Submitted(1, statuses, new long[] {1, 2, 3, 4}, new byte[4][1])),
                new Frame.Replied(2, false, new ClientReply.Queried(2, Consistency.LEASE, 3, TWO)),
                new Frame.Replied(3, false, new ClientReply.SessionOpened(3, 4, Optional.of(5L))),
                new Frame.Replied(4, false, new ClientReply.SessionClosed(4)),
                new Frame.Failed(5, true, Optional.of(Refusal.DENIED), "no"),
                new Frame.Deliver(-1, 2, 3, new byte[] {4}));
    }

    static List<AdminReply> adminReplies() {
        EntryId last = new EntryId(3, 2);
        return List.of(
                ScriptedMembers.status("n1", ScriptedMembers.SUSPENDED),
                new AdminReply.Begun(1, 2, Optional.of(AdminReply.Begun.Refusal.NOT_READY), "why"),
                new AdminReply.Condition(
                        1,
                        "n",
                        "v",
                        2,
                        3,
                        4,
                        5,
                        6,
                        List.of(new AdminReply.Refused("m", "why", 7, 8)),
                        Optional.empty(),
                        Optional.empty()),
                new AdminReply.LogPage(1, 2, 3, 4, new byte[] {5}),
                new AdminReply.Transferred(1, 2, Optional.empty(), Optional.of("why")),
                new AdminReply.SnapshotTaken(1, last, Optional.empty()),
                new AdminReply.Snapshots(
                        1,
                        2,
                        List.of(new AdminReply.SnapshotInfo(last, 4, 5, 6, 7, Map.of("n", "a"), Optional.empty()))),
                new AdminReply.MembersChanged(1, 2, Optional.of(AdminReply.MembersChanged.Refusal.TAKEN)),
                new AdminReply.BackupPiece(1, new byte[] {2}, true, Optional.empty()),
                new AdminReply.ShardList(1, List.of(), List.of("n"), true),
                new AdminReply.Foreign(1, "c", "g"));
    }

    /** Reads bytes in pieces of this size. Returns false if they close the WebSocket. */
    public boolean read(byte[] bytes, int piece) throws ProtocolException {
        boolean open = true;
        for (int at = 0; at < bytes.length; at += piece) {
            byte[] part = Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + piece));
            open = reader.read(part, part.length);
        }
        return open;
    }

    public List<Frame> frames() {
        return frames;
    }

    List<byte[]> pings() {
        return pings;
    }

    @Override
    public boolean admits(long id, int size, int kept) {
        return size <= largest;
    }

    @Override
    public void onFrame(Frame frame, int bytes) {
        frames.add(frame);
    }

    @Override
    public void onPing(byte[] payload) {
        pings.add(payload);
    }
}
