package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.client.delivery.PollInterval;
import io.balsa.config.ClientSettings;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.model.ShardSet;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Subscription;
import io.balsa.protocol.Target;
import io.balsa.protocol.link.Link;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.role.IdleDrivenTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An actor client that was given the only node of a cluster, which then gets further nodes and loses some. */
final class GrowingClusterTest {
    private static final String FIRST = "pekko://raft@first:1/user/raft";
    private static final String SECOND = "pekko://raft@second:1/user/raft";
    private static final String THIRD = "pekko://raft@third:1/user/raft";
    private static final ClientSettings SETTINGS =
            new ClientSettings(Duration.ofSeconds(5), 8, 1 << 20, 1 << 20, 100, false);
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final ActorTestKit kit = ActorTestKit.create(IdleDrivenTime.config());
    private final AtomicLong nanos = new AtomicLong(Duration.ofDays(1).toNanos());
    private final TestProbe<ClientRequest.Subscribe> subscribed = kit.createTestProbe();
    private final TestProbe<Subscription.Processed> feed = kit.createTestProbe();
    private final RequestQueue queue = new RequestQueue(SETTINGS, nanos::get);
    private final ActorRef<RaftClient.Command> client = kit.spawn(RaftClient.create(
            new RaftClient.Setup(
                    new Target("shop", "main"), List.of(FIRST), SETTINGS, nanos::get, (node, any) -> link(node), 0),
            queue));
    private final Connection main = ActorTransport.connection(client, queue);
    private volatile List<String> members = List.of(FIRST);
    private volatile String leader = FIRST;
    private volatile String follower = "";

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void aClientWhoseRequestsAreAllAnsweredInTimeStillLearnsOfTheNode() {
        client.tell(new RaftClient.LearnMembers());
        assertServed(main);
        members = List.of(FIRST, SECOND);
        for (int second = 0; second < 15; second++) {
            pass(Duration.ofSeconds(1));
            assertServed(main);
        }

        leader = SECOND;

        assertServed(main);
    }

    @Test
    void aSubscriberThatIsAlwaysServedStillLearnsOfTheNode() {
        client.tell(new RaftClient.LearnMembers());
        var _ = main.subscribe(1).next(LIMIT);
        ClientRequest.Subscribe first = subscribed.receiveMessage(LIMIT);
        members = List.of(FIRST, SECOND);

        deliver(first, 15);

        assertThat(main.runtime().servers()).succeedsWithin(LIMIT).isEqualTo(members);
    }

    @Test
    void aSubscriberOfAFollowerLearnsOfNodesAfterTheLeaderHasGone() {
        client.tell(new RaftClient.LearnMembers());
        var _ = main.subscribe(1).next(LIMIT);
        ClientRequest.Subscribe first = subscribed.receiveMessage(LIMIT);
        members = List.of(FIRST, SECOND);
        leader = SECOND;
        follower = FIRST;
        assertServed(main);
        deliver(first, 15);

        members = List.of(FIRST, THIRD);
        leader = THIRD;
        deliver(first, 15);

        assertThat(main.runtime().servers()).succeedsWithin(LIMIT).isEqualTo(List.of(FIRST, SECOND, THIRD));
    }

    @Test
    void aBusySubscriberLeavesAFrozenNodeAfterTheFirstSilence() {
        members = List.of(FIRST, SECOND);
        client.tell(new RaftClient.LearnMembers());
        var _ = main.subscribe(1).next(LIMIT);
        deliver(subscribed.receiveMessage(LIMIT), 12);

        leader = SECOND;
        pass(ClientSubscriptions.SILENCE);

        assertThat(subscribed.receiveMessage(LIMIT).from()).isOne();
    }

    @Test
    void aBusySubscriberLooksForAnotherNodeAfterALoss() {
        members = List.of(FIRST, SECOND);
        client.tell(new RaftClient.LearnMembers());
        var _ = main.subscribe(1).next(LIMIT);
        ClientRequest.Subscribe first = subscribed.receiveMessage(LIMIT);
        deliver(first, 12);
        Entries afterGap = Entries.of(new LogEntry(new EntryId(5, 1), 0, new Payload.NoOp()));

        first.subscriber().tell(new Subscription.Deliver(afterGap.toByteArray(), 9, feed.getRef(), Optional.empty()));
        leader = SECOND;
        pass(ClientSubscriptions.PAUSE);

        assertThat(subscribed.receiveMessage(LIMIT).from()).isOne();
    }

    @Test
    void aProgramThatPollsTheNodeIsServedToo() {
        assertThat(main.admin().nodes().status(FIRST)).succeedsWithin(LIMIT);
        CompletableFuture<?> read =
                main.read(new byte[1], Consistency.LINEARIZABLE).toCompletableFuture();

        while (!read.isDone()) {
            assertThat(main.admin().nodes().status(FIRST)).succeedsWithin(LIMIT);
            pass(Duration.ofMillis(5));
        }

        assertThat(read).succeedsWithin(Duration.ZERO);
    }

    @Test
    void theClientsOfAllGroupsUseANodeThatOneOfThemHasLearnedOf() {
        Connection idle = shard(0);
        Connection used = shard(1);
        assertServed(idle);
        members = List.of(FIRST, SECOND);
        assertServed(used);

        leader = SECOND;

        assertServed(idle);
        assertServed(main);
        assertServed(shard(2));
    }

    @Test
    void theClientOfAShardUsesANodeThatTheMainGroupHasNamedLater() {
        client.tell(new RaftClient.LearnMembers());
        Connection shard = shard(0);
        assertServed(shard);
        members = List.of(FIRST, SECOND);
        assertServed(main);

        leader = SECOND;

        assertServed(shard);
    }

    @Test
    void theClientOfAShardEndsWithTheReasonOfItsNode() {
        Connection shard = shard(0);
        assertServed(shard);

        queue.setClosedReason("the node has failed");
        kit.stop(client);

        assertThat(shard.read(new byte[1], Consistency.LINEARIZABLE))
                .failsWithin(LIMIT)
                .withThrowableThat()
                .withMessageContaining("the node has failed");
    }

    /** Sends a delivery each second. The subscription is not idle, because the commit index is ahead of it. */
    private void deliver(ClientRequest.Subscribe subscription, int seconds) {
        for (int second = 0; second < seconds; second++) {
            pass(Duration.ofSeconds(1));
            subscription.subscriber().tell(new Subscription.Deliver(new byte[0], 9, feed.getRef(), Optional.empty()));
            feed.receiveMessage(LIMIT);
            assertThat(main.runtime().servers()).as("the delivery is handled").succeedsWithin(LIMIT);
        }
    }

    private Connection shard(int number) {
        ShardSet set = new ShardSet("wallets", 3, 3);
        return main.runtime()
                .ofShard(new Target("shop", set.group(number)), set)
                .direct();
    }

    private void assertServed(Connection group) {
        CompletableFuture<?> read =
                group.read(new byte[1], Consistency.LINEARIZABLE).toCompletableFuture();
        kit.createTestProbe().awaitAssert(LIMIT, Duration.ofMillis(5), () -> {
            pass(PollInterval.SHORTEST);
            return assertThat(read).isDone();
        });
        assertThat(read).succeedsWithin(Duration.ZERO);
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
        ManualTime.get(kit.system()).timePasses(time);
    }

    private Link link(String node) {
        return message -> {
            if (node.equals(leader) || node.equals(follower)) {
                answer(node, message);
            }
        };
    }

    private void answer(String node, RaftMessage message) {
        if (message instanceof AdminRequest.GetStatus question) {
            question.replyTo().tell(status(node, question));
        } else if (message instanceof ClientRequest.Query query) {
            query.client().answer(new ClientReply.Queried(query.request(), query.consistency(), 1, new byte[1][0]));
        } else if (message instanceof ClientRequest.Subscribe request) {
            subscribed.getRef().tell(request);
        }
    }

    private AdminReply.Status status(String node, AdminRequest.GetStatus question) {
        List<AdminReply.Peer> peers = members.stream()
                .map(peer -> new AdminReply.Peer(peer, peer, true, false, 1, 1, 0, 0, ""))
                .toList();
        return new AdminReply.Status(
                question.request(),
                "shop",
                question.target().group(),
                node,
                node.equals(leader) ? "Leader" : "Follower",
                List.of(FIRST, SECOND, THIRD).indexOf(leader) + 1,
                Optional.empty(),
                Optional.of(leader),
                true,
                EntryId.NONE,
                EntryId.NONE,
                1,
                1,
                1,
                0,
                "",
                peers,
                Optional.empty(),
                Optional.empty());
    }
}
