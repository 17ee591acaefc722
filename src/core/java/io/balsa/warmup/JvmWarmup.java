package io.balsa.warmup;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.InternalApi;
import io.balsa.config.NodeConfig;
import io.balsa.kv.KvCommand;
import io.balsa.model.NodeId;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.threads.QueuedLogger;
import java.io.NotSerializableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.slf4j.Logger;

/**
 * Runs the code of all roles once before it is needed: elections, commands, and the failure of a leader.
 *
 * <p>A JVM loads a class, links a lambda and builds a serializer at their first use, which is slow. A server that has
 * been a follower for days has never run the code of a candidate and a leader, and the cluster would have to wait when
 * it does. So some time after its start, a node runs a cluster of three servers in its own process. This cluster has
 * its own actor system, without network and files. It runs for about a second, and nothing of it remains.
 *
 * <p>It waits until the real cluster has a steady leader, and for this node's {@link WarmupTurn}. It then runs even on
 * a busy host, where a failover needs it most. The leader leaves it out, because it has just run that code, and so does
 * a node with an ahead-of-time cache. Every node builds its serializers first.
 */
@InternalApi
public final class JvmWarmup {
    /** Time with one leader before the serializers are built. */
    private static final Duration BEFORE_SERIALIZERS = Duration.ofSeconds(2);

    /** Time with one leader before the election. */
    private static final Duration BEFORE_ELECTION = Duration.ofSeconds(1);

    /** Time limit for the whole warm-up. */
    private static final Duration LONGEST = Duration.ofSeconds(10);

    /** Number of leadership transfers. More would mostly keep the compilers busy. */
    private static final int TRANSFERS = 2;

    private static final int COMMANDS_PER_LEADER = 5;

    /** Whether the warm-up has run. Once is enough for all nodes of a process. */
    private static final AtomicBoolean HAS_RUN = new AtomicBoolean();

    private static final List<NodeId> SERVERS = List.of(NodeId.of("first"), NodeId.of("second"), NodeId.of("third"));
    private static final Logger LOG = QueuedLogger.of(WarmupCluster.LOGGER);

    private final CompletableFuture<?> over;
    private final ActorSystem<WarmupCluster.Fault> system;
    private final WarmupCluster warmupCluster;
    private final long end;

    private JvmWarmup(CompletableFuture<?> over, Duration limit, UnaryOperator<RaftMessage> wire) {
        this.over = over;
        end = System.nanoTime() + limit.toNanos();
        List<NodeConfig> servers = SERVERS.stream().map(JvmWarmup::config).toList();
        warmupCluster = new WarmupCluster(servers, wire);
        system = ActorSystem.create(
                warmupCluster.guardian(), "warm-up", servers.getFirst().actorSystemConfig());
    }

    /**
     * Schedules the warm-up, unless the configuration turns it off. If it fails, only the first election is slower.
     *
     * @param config configuration of the node
     * @param node actor system of the node, which has recovered
     * @param server the node's raft actor
     */
    public static void schedule(NodeConfig config, ActorSystem<?> node, ActorRef<RaftMessage> server) {
        if (config.warmup()) {
            Target target =
                    new Target(config.settings().clusterId(), config.settings().group());
            CaughtUpProbe caughtUpProbe = new CaughtUpProbe(node, target, server);
            caughtUpProbe.await(
                    BEFORE_SERIALIZERS,
                    status -> begin(() -> {
                        SerializerWarmup.warmUp(Adapter.toClassic(node));
                        scheduleElection(caughtUpProbe, status);
                    }));
        }
    }

    private interface Step {
        void run() throws InterruptedException, ExecutionException, TimeoutException, NotSerializableException;
    }

    private static void scheduleElection(CaughtUpProbe probe, AdminReply.Status before) {
        if (!HAS_RUN.get() && !hasCache()) {
            ActorSystem<?> node = probe.node();
            probe.await(BEFORE_ELECTION, status -> {
                Duration wait = WarmupTurn.waitOf(status, status.commitIndex() - before.commitIndex());
                node.scheduler().scheduleOnce(wait, () -> takeTurn(probe), node.executionContext());
            });
        }
    }

    /** Whether {@code bin/node.sh} has given Java the cache of {@code bin/cds.sh}, whose node has won a failover. */
    private static boolean hasCache() {
        return System.getProperty("balsa.archive", "").endsWith(".aot");
    }

    private static void takeTurn(CaughtUpProbe probe) {
        probe.await(Duration.ZERO, status -> {
            if (!status.leader().equals(Optional.of(status.node()))) {
                begin(() -> holdElection(probe.node()));
            }
        });
    }

    private static void holdElection(ActorSystem<?> node)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (HAS_RUN.compareAndSet(false, true)) {
            run(
                    node.getWhenTerminated().toCompletableFuture(),
                    LONGEST,
                    SerializerWarmup.wireOf(Adapter.toClassic(node)));
        }
    }

    /**
     * Starts a step on a new thread, so that it takes none of the node's threads. It is a daemon thread and does not
     * keep the process alive.
     */
    private static void begin(Step step) {
        Thread thread = new Thread(() -> attempt(step), "warm-up");
        thread.setDaemon(true);
        thread.start();
    }

    private static void attempt(Step step) {
        try {
            step.run();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException
                | TimeoutException
                | NotSerializableException
                | RuntimeException
                | LinkageError failed) {
            LOG.debug("the warm-up has failed", failed);
        }
    }

    /**
     * Runs the whole warm-up.
     *
     * @param over completed when the node ends, which ends the warm-up too
     * @param limit the longest time that it may take
     * @param wire returns a message as its receiver gets it
     * @return the leaders, in order
     */
    static List<NodeId> run(CompletableFuture<?> over, Duration limit, UnaryOperator<RaftMessage> wire)
            throws InterruptedException, ExecutionException, TimeoutException {
        JvmWarmup jvmWarmup = new JvmWarmup(over, limit, wire);
        try {
            List<NodeId> leaders = new ArrayList<>();
            for (int round = 0; round <= TRANSFERS; round++) {
                leaders.add(jvmWarmup.commitUntilNewLeader(leaders));
                jvmWarmup.system.tell(
                        round < TRANSFERS ? WarmupCluster.Fault.TRANSFER_LEADERSHIP : WarmupCluster.Fault.STOP_LEADER);
            }
            leaders.add(jvmWarmup.commitUntilNewLeader(leaders));
            return leaders;
        } finally {
            jvmWarmup.warmupCluster.requestQueue().close();
            jvmWarmup.system.terminate();
        }
    }

    /** Submits one command after the other, until there is a leader other than the last one. Returns that leader. */
    private NodeId commitUntilNewLeader(List<NodeId> before)
            throws InterruptedException, ExecutionException, TimeoutException {
        Optional<NodeId> last = before.stream().reduce((one, next) -> next);
        byte[] command = new KvCommand.Put(new byte[] {'k'}, new byte[256]).encode();
        for (int i = 0;
                i < COMMANDS_PER_LEADER
                        || warmupCluster.leader().isEmpty()
                        || warmupCluster.leader().equals(last);
                i++) {
            CompletableFuture<?> applied =
                    warmupCluster.requestQueue().submit(command).toCompletableFuture();
            CompletableFuture.anyOf(applied, over).get(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS);
            if (over.isDone()) {
                throw new CancellationException("the node has ended");
            }
        }
        return warmupCluster.leader().orElseThrow();
    }

    /**
     * Returns the configuration of a server in memory, with short timeouts. It contains nothing of the node's own
     * configuration, so that extensions are not started twice and the process is not ended.
     */
    private static NodeConfig config(NodeId id) {
        Config own = ConfigFactory.parseString("""
                raft {
                  cluster-id = warm-up
                  heartbeat-interval = 20 ms, election-timeout { min = 100 ms, max = 200 ms }
                  membership.listen-before-founding = off
                  storage.segment-size = 64 KiB
                  # The limit of the whole warm-up ends it, also when its cold start takes long.
                  client.timeout = 10 m
                }
                pekko {
                  use-slf4j = off, loggers = [], loglevel = OFF, stdout-loglevel = OFF
                  actor.provider = local, daemonic = on
                  jvm-shutdown-hooks = off, jvm-exit-on-fatal-error = off
                  coordinated-shutdown { exit-jvm = off, run-by-actor-system-terminate = off }
                }
                """);
        Config peers = ConfigFactory.empty();
        for (int i = 0; i < SERVERS.size(); i++) {
            String address = "pekko://warm-up@127.0.0.1:" + (i + 1) + "/user/raft";
            peers = peers.withFallback(ConfigFactory.parseMap(Map.of("raft.peers." + SERVERS.get(i), address)));
        }
        return NodeConfig.of(ConfigFactory.parseMap(Map.of("raft.node-id", id.name()))
                .withFallback(peers)
                .withFallback(own));
    }
}
