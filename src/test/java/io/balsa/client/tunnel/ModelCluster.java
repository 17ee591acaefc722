package io.balsa.client.tunnel;

import io.balsa.client.tunnel.ModelNode.State;
import io.balsa.protocol.Target;
import io.balsa.sim.runtime.SimRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * A cluster without Raft, which has one fault at a time. The seed decides when each node notices the fault, and when
 * there is a leader again. Times are in milliseconds, unless a method says otherwise.
 */
public final class ModelCluster {
    public static final Target TARGET = new Target("model", "main");

    private final SimRuntime runtime = SimRuntime.current();
    private final ModelLog log = new ModelLog();
    private final List<String> story = new ArrayList<>();
    private final List<Long> misses = new ArrayList<>();
    private final Random random;
    private final Conditions conditions;
    private final List<ModelNode> nodes;
    private long syncedAtNanos;
    private ModelNode lastDialled;

    /**
     * What stays the same during a run. The times are upper limits.
     *
     * @param proxy whether the client knows only a proxy, which picks any node for each connection
     * @param room how many unanswered requests a tunnel may have before the node says that it is busy
     */
    public record Conditions(int nodes, boolean proxy, int room, int latency, int connect, int sync) {
        public static Conditions draw(Random random) {
            return new Conditions(
                    any(random, List.of(3, 3, 5)),
                    random.nextInt(3) == 0,
                    any(random, List.of(1, 2, 100, 100)),
                    any(random, List.of(1, 3, 20)),
                    any(random, List.of(2, 20, 20, 400)),
                    any(random, List.of(1, 5, 30)));
        }

        /** Returns the longest time for a request and its answer. */
        public long round() {
            return 2L * latency + sync;
        }
    }

    /**
     * The course of a fault.
     *
     * @param servesAt from when on all nodes but the faulty one serve
     * @param evidentAt from when on the faulty node no longer says that it has a leader
     */
    public record Outage(long beganAt, long servesAt, long evidentAt) {}

    public ModelCluster(Conditions conditions, Random random) {
        this.random = random;
        this.conditions = conditions;
        this.nodes = IntStream.range(0, conditions.nodes())
                .mapToObj(number -> new ModelNode(this, "n" + number))
                .toList();
        this.lastDialled = nodes.get(0);
        note(conditions.toString());
    }

    public Conditions conditions() {
        return conditions;
    }

    public ModelLog log() {
        return log;
    }

    public List<String> urls() {
        return conditions.proxy()
                ? List.of("http://proxy.invalid")
                : nodes.stream().map(node -> "http://" + node + ".invalid").toList();
    }

    /** Returns when the client has dialled nodes that did not serve, since the last {@link #heal}. */
    public List<Long> misses() {
        return misses;
    }

    /** Begins a slow sync, or a fault of one node that lasts until {@link #heal}. */
    public Outage beginFault() {
        if (random.nextInt(5) == 0) {
            long end = now() + random.nextInt(100, 3000);
            note("a sync lasts until " + end);
            syncedAtNanos = TimeUnit.MILLISECONDS.toNanos(end);
            return new Outage(now(), end, now());
        }
        ModelNode faulty = random.nextInt(4) == 0 ? lastDialled : any(random, nodes);
        faulty.become(any(random, List.of(State.DEAD, State.SILENT, State.STUCK, State.STUCK, State.STUCK)));
        long notices = faulty.state() == State.STUCK ? electionTimeout(8) : 0;
        noticeAfter(notices, faulty);
        boolean wasLeader = random.nextInt(4) > 0;
        return new Outage(now(), now() + (wasLeader ? electWithout(faulty) : 0), now() + notices);
    }

    /** Returns how long the election takes. Split votes and slow syncs prolong it. */
    private long electWithout(ModelNode leader) {
        List<ModelNode> followers =
                nodes.stream().filter(node -> !node.equals(leader)).toList();
        int growth = any(random, List.of(1, 1, 6));
        long firstTimeout = Long.MAX_VALUE;
        for (ModelNode follower : followers) {
            long timeout = electionTimeout(growth);
            follower.become(State.STUCK);
            noticeAfter(timeout, follower);
            firstTimeout = Math.min(firstTimeout, timeout);
        }
        long elected = firstTimeout + random.nextInt(any(random, List.of(50, 1500, 1500)));
        after(elected, () -> followers.forEach(follower -> follower.become(State.SERVING)));
        return elected;
    }

    /** The shipped election timeout grows on each node by itself while its host is busy. */
    private long electionTimeout(int mostGrowth) {
        return random.nextLong(500, 1000) * random.nextInt(1, mostGrowth + 1);
    }

    private void noticeAfter(long delay, ModelNode node) {
        after(delay, () -> node.become(node.state() == State.STUCK ? State.LEADERLESS : node.state()));
    }

    public void heal() {
        misses.clear();
        nodes.forEach(node -> node.become(State.SERVING));
    }

    ModelNode node(String name) {
        return nodes.get(Integer.parseInt(name.substring(1)));
    }

    ModelNode dial(String host) {
        ModelNode node = conditions.proxy() ? any(random, nodes) : node(host.replace(".invalid", ""));
        note("the client dials " + node);
        lastDialled = node;
        if (node.state() != State.SERVING || syncedAtNanos > runtime.nanos()) {
            misses.add(now());
        }
        return node;
    }

    void afterSync(Runnable task) {
        syncedAtNanos = Math.max(syncedAtNanos, runtime.nanos() + vary(conditions.sync()));
        runtime.after(syncedAtNanos - runtime.nanos(), task);
    }

    /** Returns between the half and the whole of a time, in nanoseconds. */
    long vary(long millis) {
        long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
        return random.nextLong(nanos / 2, nanos);
    }

    public long now() {
        return TimeUnit.NANOSECONDS.toMillis(runtime.nanos());
    }

    public void after(long delay, Runnable task) {
        runtime.after(TimeUnit.MILLISECONDS.toNanos(delay), task);
    }

    public void note(String event) {
        story.add(now() + " ms: " + event);
    }

    public String story() {
        return String.join("\n", story);
    }

    private static <T> T any(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
