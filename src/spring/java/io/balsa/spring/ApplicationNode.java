package io.balsa.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.balsa.Raft;
import io.balsa.client.NodeAdmin;
import io.balsa.config.NodeConfig;
import io.balsa.config.ShardSettings;
import io.balsa.machine.StateMachine;
import io.balsa.measure.Measures;
import io.balsa.monitor.Health;
import io.balsa.monitor.RaftEventCounts;
import io.balsa.protocol.ShardReport;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.shard.LocalShards;
import io.balsa.shard.ShardHealth;
import io.balsa.threads.TimerThread;
import io.balsa.trace.RaftEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * The node of an application, with its health. It starts with its bean and ends with it. It is no {@code Lifecycle},
 * because beans may use it in their constructors and their destroy methods, and a stopped node cannot start again.
 */
final class ApplicationNode implements HealthReport.Source, ApplicationListener<ContextClosedEvent>, AutoCloseable {
    /** Spring ends the node after the beans that use it. A hook of the node's own would run beside that. */
    private static final String BY_HOOK = "pekko.coordinated-shutdown.run-by-jvm-shutdown-hook";

    /** Applications that end together pass leadership around, and must get their last requests done in between. */
    private static final Duration BETWEEN_HAND_OVERS = Duration.ofSeconds(2);

    private final ApplicationContext application;
    private final NodeConfig config;
    private final Optional<DevelopmentCluster> development;
    private final RaftEventCounts events = new RaftEventCounts();
    private final Health health;
    private final Raft raft;
    private final CompletableFuture<Throwable> failure;
    private volatile boolean closed;

    private ApplicationNode(
            NodeConfig config,
            Optional<DevelopmentCluster> development,
            StateMachine machine,
            ApplicationContext application) {
        this.application = application;
        this.config = config;
        this.development = development;
        this.health = Health.of(config);
        Consumer<RaftEvent> listener = events::hear;
        this.raft = Raft.start(config, machine, Optional.of(listener.andThen(health::hear)));
        this.failure = raft.internals().failure().toCompletableFuture();
    }

    /**
     * Returns when the node has read its disk. It does not wait for a leader, because the other members may start only
     * after this one.
     *
     * @param application is told when the node fails
     * @throws StartFailure when a setting is wrong, or the node cannot use its port or its data folder
     */
    static ApplicationNode start(
            BalsaProperties properties,
            ConfigurableEnvironment environment,
            StateMachine machine,
            ApplicationContext application) {
        Map<String, String> variables = variables(environment);
        if (properties.mode() == Mode.DEVELOPMENT && properties.automatic()) {
            SignsOfACluster.requireNone(properties, environment, application);
        }
        Config settings = properties.config().withValue(BY_HOOK, ConfigValueFactory.fromAnyRef("off"));
        Optional<DevelopmentCluster> development =
                properties.mode() == Mode.DEVELOPMENT ? Optional.of(new DevelopmentCluster()) : Optional.empty();
        try {
            NodeConfig config = development
                    .map(alone -> alone.settings(settings))
                    .map(own -> properties.automatic() ? NodeConfig.of(own, variables) : NodeConfig.of(own))
                    .orElseGet(() -> NodeConfig.of(settings, variables));
            if (development.isEmpty()) {
                Founders.check(
                        config.settings(),
                        properties.members(),
                        ShardSettings.of(config).isDevelopment(),
                        environment);
            }
            ApplicationNode node = new ApplicationNode(config, development, machine, application);
            development.ifPresent(DevelopmentCluster::announce);
            node.reportFailure();
            return node;
        } catch (RuntimeException failure) {
            development.ifPresent(DevelopmentCluster::deleteData);
            throw failure instanceof StartFailure own ? own : new StartFailure("its node", failure);
        }
    }

    /** The node reports variables that look like a misspelt {@code RAFT_NODE_ID}. */
    private static Map<String, String> variables(ConfigurableEnvironment environment) {
        Map<String, String> variables = new HashMap<>();
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof SystemEnvironmentPropertySource system) {
                system.getSource().forEach((name, value) -> variables.putIfAbsent(name, value.toString()));
            }
        }
        return variables;
    }

    private void reportFailure() {
        raft.whenStopped()
                .thenRun(() -> failure()
                        .ifPresent(cause -> AvailabilityChangeEvent.publish(application, cause, LivenessState.BROKEN)));
    }

    Raft raft() {
        return raft;
    }

    Target target() {
        return new Target(config.settings().clusterId(), config.settings().group());
    }

    RaftEventCounts events() {
        return events;
    }

    Measures measures() {
        return raft.internals().view().measures();
    }

    LocalShards shards() {
        return raft.internals().shards();
    }

    private ShardHealth shardHealth() {
        return new ShardHealth(shards(), config.http().readyMaxLag());
    }

    boolean isDiskFull() {
        return health.isFull();
    }

    /** Returns why the node has stopped for good; empty unless it has failed. */
    Optional<Throwable> failure() {
        return Optional.ofNullable(failure.getNow(null));
    }

    /** Asks this node, without the network. Empty when it has stopped, or is silent for {@code raft.client.timeout}. */
    Optional<Status> status() {
        try {
            return Optional.of(
                    statusOf(config.settings().address()).toCompletableFuture().join());
        } catch (CompletionException silent) {
            return Optional.empty();
        }
    }

    private CompletionStage<Status> statusOf(String address) {
        return nodes().status(address);
    }

    NodeAdmin nodes() {
        return raft.connection().runtime().direct().admin().nodes();
    }

    /** Returns what {@code /ready} of a node's own HTTP server says. */
    boolean isReady() {
        return status().filter(now -> readiness(now).stream().allMatch(Health.Check::ok))
                .isPresent();
    }

    /** See {@link Health#isLeftBehind}; false when the node is silent. */
    CompletionStage<Boolean> isLeftBehind() {
        return statusOf(config.settings().address())
                .thenCompose(now -> health.isLeftBehind(now, sources()))
                .exceptionally(silent -> false);
    }

    private List<Health.Check> readiness(Status now) {
        List<Health.Check> ofMain =
                health.readiness(now, sources()).toCompletableFuture().join();
        return Stream.concat(ofMain.stream(), shardHealth().readiness().stream())
                .toList();
    }

    private Health.Sources sources() {
        return new Health.Sources(raft.internals().view().refusal(), raft::appliedIndex, this::statusOf);
    }

    /** Names only the class of a failure: the exception of a state machine may quote a command. */
    @Override
    public HealthReport report() {
        return failure()
                .map(cause -> HealthReport.down(
                        "the node has failed with " + cause.getClass().getName()
                                + ", which the log shows: fix the cause, and restart the application"))
                .or(() -> status().map(this::report))
                .orElseGet(() -> HealthReport.down("the node does not answer"));
    }

    private HealthReport report(Status now) {
        List<Health.Check> checks = new ArrayList<>(readiness(now));
        checks.add(Health.alarms(now));
        checks.addAll(shardHealth().health());
        checks.add(health.progress(now, measures().syncProgress(), System.nanoTime()));
        List<String> problems = checks.stream()
                .filter(check -> !check.ok())
                .map(Health.Check::detail)
                .toList();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("node", now.node());
        details.put("role", now.role());
        details.put("term", now.term());
        now.leader().ifPresent(leader -> details.put("leader", leader));
        details.put("problems", problems);
        return new HealthReport(problems.isEmpty(), details);
    }

    /**
     * Hands leadership over as soon as the application begins to end. Its requests and jobs may take so long that the
     * process is killed before {@link #close}.
     */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext().equals(application)) {
            handOver();
        }
    }

    /**
     * Asks as an operator does. A leader that resigns would refuse commands for good if no voter can take over. It is
     * repeated, because a transfer may fail, and the node may be elected again.
     */
    private void handOver() {
        if (closed) {
            return;
        }
        Future<?> _ = TimerThread.after(BETWEEN_HAND_OVERS, this::handOver);
        if (raft.isLeader()) {
            CompletionStage<?> unusedAnswer = nodes().transfer(config.settings().address(), Optional.empty());
        }
        for (ShardReport led : shards().led()) {
            CompletionStage<?> unusedAnswer =
                    nodes().ofShard(led.group()).transfer(config.settings().address(), Optional.empty());
        }
    }

    @Override
    public void close() {
        closed = true;
        raft.close();
        development.ifPresent(DevelopmentCluster::deleteData);
    }
}
