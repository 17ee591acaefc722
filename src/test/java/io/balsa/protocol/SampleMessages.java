package io.balsa.protocol;

import io.balsa.Consistency;
import io.balsa.model.Bytes;
import io.balsa.model.DiskQuota;
import io.balsa.model.EntryId;
import io.balsa.model.History;
import io.balsa.model.HistoryTag;
import io.balsa.model.Lineage;
import io.balsa.model.NodeId;
import io.balsa.model.SecretReport;
import io.balsa.model.Sender;
import io.balsa.model.ShardOrder;
import io.balsa.model.ShardSet;
import io.balsa.model.SkipCause;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.Digests;
import io.balsa.protocol.reply.MachineVersion;
import io.balsa.protocol.reply.ShardStatus;
import io.balsa.protocol.reply.StoreStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;

/** One message of each kind that crosses the wire, with references to actors of one system. */
public final class SampleMessages {

    public static final Pulse PULSE = new Pulse(
            "c",
            NodeId.of("n1"),
            NodeId.of("n2"),
            "h:1",
            5,
            6,
            true,
            new Hello.Stamp(-5, 900, 100, 600, 20, 170),
            9,
            new Edition.Changes(new Edition(3, 4), 2, Edition.NONE),
            List.of(new Pulse.Row("accounts-7", 7, 3, 9, true, false, new Edition(5, 1))));
    private static final List<NodeId> NODES = List.of(NodeId.of("n1"));
    private static final ShardReport REPORT = new ShardReport(
            "accounts-7",
            NODES.get(0),
            1,
            Optional.of(new HistoryTag.Claim(History.founded(2), Lineage.NONE, 4)),
            new ShardOrder(3, NODES),
            true,
            true,
            NODES,
            NODES,
            4,
            5,
            6,
            7,
            List.of("alarm"),
            Optional.of(true),
            Optional.of("obstacle"),
            Optional.of(2));
    private static final MachineCode CODE =
            new MachineCode(List.of("bank"), List.of(), List.of(new MachineCode.Schema("bank", 1, 2, Optional.of(3L))));
    private static final Hello.DeclaredShards SHARDS = new Hello.DeclaredShards(
            List.of(new ShardSet("accounts", 12, 3)),
            "east",
            List.of("accounts"),
            1,
            2,
            List.of(REPORT),
            Optional.of(List.of(new Hello.SetMachine("accounts", "shop.Bank", true, CODE))),
            Optional.empty());
    private static final ShardStatus SHARD = new ShardStatus(
            "accounts-7",
            List.of("n1"),
            List.of("n2"),
            "moving",
            Optional.of("n1"),
            List.of("n2"),
            1,
            List.of(),
            Optional.of(List.of("n1")),
            Optional.of("obstacle"));
    private static final byte[] BYTES = {0, 1, -1, 127, -128};
    private static final byte[][] TWO = {BYTES, {}};
    private static final HistoryTag.Claim CLAIM = new HistoryTag.Claim(
            History.founded(5).recovered(Long.MIN_VALUE), new Lineage(List.of(new Lineage.Term(3, 1, -7))), 6);
    private static final Sender SENDER = new Sender("c", "g", NodeId.of("n1"), NodeId.of("n2"), Long.MIN_VALUE, 0)
            .with(new HistoryTag(-1, Optional.of(CLAIM)));
    private static final EntryId LAST = new EntryId(7, 3);
    private static final Target TARGET = new Target("c", "g", Optional.of(CLAIM));

    private static final Digests DIGESTS = new Digests(
            7,
            List.of(new Digests.Part("lock", Long.MIN_VALUE, true)),
            Optional.of(List.of(new Digests.LeftOut("kv", true))));
    private static final AdminReply.Replica REPLICA = new AdminReply.Replica(
            1,
            2,
            3,
            4,
            DIGESTS,
            5,
            6,
            true,
            List.of(new Alarm(Alarm.QUOTA_WARNING, false, "what", "how")),
            List.of(new MachineVersion("bank", 2, 1, 3)),
            Optional.of(new StoreStatus(1, 2, true, false, 3, 4, 5, 6)),
            Optional.empty(),
            Optional.empty(),
            Optional.of(List.of("gone")),
            Optional.of(Map.of("kv", 7L)));

    private final ActorTestKit kit;

    SampleMessages(ActorTestKit kit) {
        this.kit = kit;
    }

    Stream<Object> all() {
        return Stream.of(rpcs(), requests(), replies(), admin(), snapshots(), changes(), replicas())
                .flatMap(List::stream);
    }

    private List<Object> rpcs() {
        return List.of(
                new AppendEntries.Request(SENDER, 3, LAST, BYTES, 5, 9, Optional.of(true)),
                new AppendEntries.Response(
                        SENDER, 3, 9, false, LAST, 0, EntryId.NONE, Optional.of(new AppendEntries.Promise(500, 10))),
                new RequestVote.Request(SENDER, 3, LAST, true),
                new RequestVote.Response(SENDER, 3, true),
                new PreVote.Request(SENDER, 4, LAST),
                new PreVote.Response(SENDER, 4, false),
                new InstallSnapshot.Request(SENDER, 3, LAST, 1L << 40, BYTES, Bytes.crc32c(BYTES), true),
                new InstallSnapshot.Response(SENDER, 3, LAST, 5, InstallSnapshot.State.MISSED),
                new TimeoutNow(SENDER, 3),
                new Rpc.ReadIndex.Request(SENDER, 3, Long.MIN_VALUE),
                new Rpc.ReadIndex.Response(SENDER, 3, -1, true, 9),
                new Hello(
                        SENDER,
                        42,
                        true,
                        "pekko://raft@127.0.0.1:7999/user/raft",
                        1,
                        0,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()));
    }

    private List<Object> requests() {
        Client client = new Client(probe(), probe());
        return List.of(
                new ClientRequest.Submit(TARGET, 1, client, 2, 3, 0, TWO, Optional.empty(), Optional.empty()),
                PlainRequests.openSession(TARGET, 1, client),
                new ClientRequest.CloseSession(TARGET, 1, client, 2),
                PlainRequests.query(TARGET, 1, client, Consistency.STALE, ClientRequest.Query.ANY_AGE, TWO),
                new ClientRequest.Query(
                        TARGET,
                        1,
                        client,
                        Consistency.STALE,
                        500,
                        TWO,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(true)),
                new ClientRequest.Subscribe(TARGET, 1, client, 5, probe()),
                new Subscription.Deliver(BYTES, 7, probe(), Optional.of(9L)),
                new Subscription.Processed(7, probe()));
    }

    private List<Object> replies() {
        ClientReply.Status[] statuses = {ClientReply.Status.DONE, ClientReply.Status.SETTLED};
        return List.of(
                new ClientReply.Submitted(1, statuses, new long[] {4, Long.MAX_VALUE}, TWO),
                new ClientReply.SessionOpened(1, 2, Optional.empty()),
                new ClientReply.SessionClosed(1),
                new ClientReply.Queried(1, Consistency.STALE, 7, TWO),
                new ClientReply.TooOld(1, 734),
                new ClientReply.Rejected(1, ClientReply.Reason.NOT_LEADER, Optional.of("pekko://raft@h:1/user/raft")),
                new ClientReply.Rejected(1, ClientReply.Reason.BUSY, Optional.empty()));
    }

    private List<Object> snapshots() {
        AdminReply.SnapshotInfo snapshot = new AdminReply.SnapshotInfo(
                LAST,
                1,
                2,
                3,
                4,
                Map.of("n1", "pekko://raft@h:1/user/raft"),
                Optional.of(new AdminReply.SnapshotFiles(5, 6)));
        return List.of(
                new AdminRequest.TriggerSnapshot(TARGET, 1, probe()),
                new AdminRequest.ListSnapshots(TARGET, 1, probe()),
                new AdminRequest.GetBackup(TARGET, 1, probe(), 7, 0, Optional.empty()),
                new AdminReply.BackupPiece(1, new byte[] {1}, false, Optional.of("why")),
                new AdminReply.SnapshotTaken(1, LAST, Optional.of("why")),
                new AdminReply.Snapshots(1, 3, List.of(snapshot)));
    }

    private List<Object> replicas() {
        Hello.Replica replica = replicaOfGreeting();

        return List.of(
                new Hello(
                        SENDER,
                        42,
                        false,
                        "h:1",
                        1,
                        0,
                        Optional.empty(),
                        Optional.of(replica),
                        Optional.of(new Hello.Standing(false, true, List.of("n1"))),
                        Optional.of(new Hello.Stamp(-5, 900, 300, 600, 20, 170)),
                        Optional.of(new Edition(7, 2))),
                PULSE,
                new AdminRequest.Verify(TARGET, 1, probe()),
                new AdminRequest.Skip(TARGET, 1, probe(), 9),
                new AdminReply.Begun(1, 9, Optional.of(AdminReply.Begun.Refusal.REFUSED), "why"));
    }

    private List<Object> changes() {
        Members adding = Members.adding(Map.of("n4", "pekko://raft@h:4/user/raft"));
        Members removing = Members.removing("n1", "n2").forced();
        return List.of(
                new AdminRequest.ChangeMembers(TARGET, 1, probe(), adding),
                new AdminRequest.ChangeMembers(TARGET, 1, probe(), removing),
                new AdminReply.MembersChanged(1, 7, Optional.empty()),
                new AdminRequest.GetCondition(TARGET, 1, probe()),
                new AdminReply.Condition(
                        1,
                        "n1",
                        "1.0",
                        5,
                        -1,
                        9,
                        800,
                        9000,
                        List.of(new AdminReply.Refused("n2", "why", 70, 4)),
                        Optional.of(new Alarm("short-of-cpu", false, "late", "give more")),
                        Optional.of(
                                new SecretReport("a", List.of("a"), List.of(new SecretReport.Dialled("h:1", "b"))))),
                new AdminReply.MembersChanged(1, 7, Optional.of(AdminReply.MembersChanged.Refusal.NO_QUORUM)));
    }

    private static AdminReply.Status status() {
        AdminReply.Peer peer =
                new AdminReply.Peer("n2", "pekko://raft@h:2/user/raft", true, false, 8, 7, -1, 512, "quiet");
        return new AdminReply.Status(
                1,
                "c",
                "g",
                "n1",
                "Leader",
                3,
                Optional.of("n1"),
                Optional.empty(),
                true,
                LAST,
                EntryId.NONE,
                5,
                4,
                1,
                3,
                "ok",
                List.of(peer),
                Optional.empty(),
                Optional.of(REPLICA));
    }

    private List<Object> admin() {
        return List.of(
                new AdminRequest.GetStatus(TARGET, 1, probe()),
                new AdminRequest.GetLog(TARGET, 1, probe(), 1, 9),
                new AdminRequest.Transfer(TARGET, 1, probe(), Optional.of("n2")),
                status(),
                new AdminReply.LogPage(1, 1, 7, 5, BYTES),
                new AdminReply.Transferred(1, 2, Optional.of(AdminReply.Transferred.Refusal.IN_VAIN)),
                new AdminRequest.Refill(TARGET, 1, probe()),
                new AdminRequest.Purge(TARGET, 1, probe(), 9),
                new AdminRequest.ListShards(TARGET, 1, probe()),
                new AdminRequest.RemoveShards(TARGET, 1, probe(), "accounts", true, false),
                new AdminRequest.MoveShards(TARGET, 1, probe(), List.of("n1"), List.of("n2"), true),
                new AdminReply.ShardList(1, List.of(SHARD), List.of("n1"), true),
                new AdminReply.Foreign(1, "c2", "g"));
    }

    private <T> ActorRef<T> probe() {
        return kit.<T>createTestProbe().getRef();
    }

    private static Hello.Replica replicaOfGreeting() {
        return new Hello.Replica(
                1L << 40,
                DIGESTS,
                true,
                9,
                10,
                -1,
                List.of(),
                List.of(),
                DiskQuota.NONE,
                Optional.of(List.of("queue")),
                Optional.of(SHARDS),
                Optional.of(3L),
                Optional.of(CODE.schemas()),
                Optional.of(true),
                Optional.of(List.of(new SkipCause(7, -3))),
                Optional.of(1_800_000_000_000L),
                Optional.of(new QuotaOffer(new QuotaOffer.Room(1, 2, 3, 4), QuotaOffer.Room.fixed(5))),
                Optional.of(11L));
    }
}
