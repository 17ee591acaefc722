package io.balsa.spring;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import io.balsa.testkit.TestCluster;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.channel.NullChannel;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;
import org.springframework.integration.endpoint.MessageProducerSupport;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;
import org.springframework.integration.leader.event.LeaderEventPublisher;
import org.springframework.messaging.MessageHandler;
import org.springframework.messaging.support.GenericMessage;

/** The endpoints of a role take messages only during a term, whatever else is slow. */
@Tag("long")
final class RoleEndpointsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static TestCluster cluster;

    private final String role = UUID.randomUUID().toString();
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final BlockingQueue<Context> granted = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> revoking = new CompletableFuture<>();

    /** Ends {@code onRevoked}, and all else that a test blocks. */
    private final CompletableFuture<Void> goOn = new CompletableFuture<>();

    @Configuration(proxyBeanMethods = false)
    @EnableIntegration
    static class Integration {}

    private final class SlowCandidate extends DefaultCandidate {
        SlowCandidate() {
            super("a", role);
        }

        @Override
        public void onGranted(Context term) {
            granted.add(term);
        }

        @Override
        public void onRevoked(Context term) {
            revoking.complete(null);
            Waits.uninterruptibly(goOn, Apps.LIMIT);
        }
    }

    private final class Source extends MessageProducerSupport {
        private final AtomicInteger starts = new AtomicInteger();
        private volatile Runnable atStart = () -> {};
        private volatile Runnable atStop = () -> {};

        Source(String name, int phase) {
            setRole(role);
            setAutoStartup(false);
            setPhase(phase);
            setOutputChannel(new NullChannel());
            context.registerBean(name, Source.class, () -> this);
        }

        @Override
        protected void doStart() {
            starts.incrementAndGet();
            atStart.run();
        }

        @Override
        protected void doStop() {
            atStop.run();
        }
    }

    @BeforeAll
    static void startCluster() {
        cluster = TestCluster.startSingleNode();
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @AfterEach
    void close() {
        goOn.complete(null);
        context.close();
    }

    private void start() {
        context.registerBean(Connection.class, cluster::newClient);
        context.registerBean(
                Coordination.class, () -> Coordination.of(context.getBean(Connection.class), Duration.ofHours(1)));
        context.registerBean(Candidate.class, SlowCandidate::new);
        context.register(Integration.class, BalsaAutoConfiguration.class);
        context.refresh();
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(LIMIT.toSeconds(), SECONDS);
        assertThat(next).isNotNull();
        return next;
    }

    private static void await(CompletableFuture<?> step) throws Exception {
        step.get(LIMIT.toSeconds(), SECONDS);
    }

    /** Keeps the events back, as an executor of the application may. */
    private BlockingQueue<Object> keepEvents() {
        BlockingQueue<Object> events = new LinkedBlockingQueue<>();
        context.registerBean(LeaderEventPublisher.class, () -> new DefaultLeaderEventPublisher(events::add) {
            @Override
            public void setApplicationEventPublisher(ApplicationEventPublisher ofContext) {}
        });
        return events;
    }

    @Test
    void theEndpointsHaveStoppedWhenOnRevokedBegins() throws Exception {
        Source source = new Source("source", 0);
        start();
        Apps.await("the start", source::isRunning);

        next(granted).yield();

        await(revoking);
        assertThat(source.isRunning()).isFalse();
    }

    @Test
    void anEndpointThatIsSlowToStopKeepsNoOtherSourceRunning() throws Exception {
        Source slow = new Source("slow", 2);
        slow.atStop = () -> Waits.uninterruptibly(goOn, Apps.LIMIT);
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        new Source("other", 1).atStop = () -> stopped.complete(null);
        start();
        Apps.await("the start", slow::isRunning);

        next(granted).yield();

        await(stopped);
        assertThat(slow.isRunning()).isTrue();
    }

    /** The candidate may have work of its own to end, and the endpoint may wait for just that. */
    @Test
    void anEndpointThatIsSlowToStopDelaysTheNextTermButNotOnRevoked() throws Exception {
        Source slow = new Source("slow", 0);
        CompletableFuture<Void> mayStop = new CompletableFuture<>();
        slow.atStop = () -> Waits.uninterruptibly(mayStop, Apps.LIMIT);
        BlockingQueue<Object> events = keepEvents();
        goOn.complete(null);
        start();
        context.publishEvent(next(events));

        next(granted).yield();

        try {
            await(revoking);
            next(events);
            assertThat(granted.poll(1, SECONDS)).isNull();
        } finally {
            mayStop.complete(null);
        }
        next(granted);
        assertThat(slow.isRunning()).isFalse();
    }

    /** Without a limit on the messages of a poll, which is the default for a queue. */
    @Test
    void aPollerWithABacklogTakesNoFurtherMessageUntilTheNextTerm() throws Exception {
        QueueChannel backlog = new QueueChannel();
        List.of(1, 2, 3).forEach(number -> backlog.send(new GenericMessage<>(number)));
        CompletableFuture<Void> handling = new CompletableFuture<>();
        BlockingQueue<Integer> leftAfterPoll = new LinkedBlockingQueue<>();
        var poller = Pollers.fixedDelay(Duration.ofHours(1)).receiveTimeout(0).taskExecutor(poll -> {
            poll.run();
            leftAfterPoll.add(backlog.getQueueSize());
        });
        MessageHandler handler = message -> {
            handling.complete(null);
            Waits.uninterruptibly(revoking, Apps.LIMIT);
            Thread.interrupted();
        };
        context.registerBean(
                IntegrationFlow.class,
                () -> IntegrationFlow.from(backlog)
                        .handle(handler, spec -> spec.poller(poller).role(role).autoStartup(false))
                        .get());
        start();
        await(handling);

        next(granted).yield();

        assertThat(next(leftAfterPoll)).isEqualTo(2);
        goOn.complete(null);
        assertThat(next(leftAfterPoll)).isZero();
    }

    @Test
    void lateEventsNeitherStartTheEndpointsNorStopThoseOfTheNextTerm() throws Exception {
        Source source = new Source("source", 0);
        BlockingQueue<Object> events = keepEvents();
        start();
        Object oldGrant = next(events);
        next(granted).yield();
        await(revoking);

        context.publishEvent(oldGrant);
        assertThat(source.starts).hasValue(0);

        goOn.complete(null);
        Object oldRevocation = next(events);
        List.of(next(events), oldRevocation).forEach(context::publishEvent);
        assertThat(source.isRunning()).isTrue();
    }

    @Test
    void anEndpointThatStartsAfterTheEndOfItsTermIsStopped() throws Exception {
        Source first = new Source("first", 1);
        Source last = new Source("last", 2);
        BlockingQueue<Object> events = keepEvents();
        start();
        Object grant = next(events);
        first.atStart = next(granted)::yield;

        context.publishEvent(grant);

        assertThat(last.starts).hasValue(1);
        assertThat(last.isRunning()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anInstanceThatDoesNotLeadRunsNoEndpoint(boolean autoStartup) throws Exception {
        CompletableFuture<Void> elected = new CompletableFuture<>();
        try (Connection client = cluster.newClient();
                Coordination other = Coordination.of(client, Duration.ofHours(1))) {
            other.election(role).join("other", term -> elected.complete(null), reason -> {});
            await(elected);
            Source source = new Source("source", 0);
            source.setAutoStartup(autoStartup);

            start();
            assertThat(source.starts).hasValue(0);

            context.stop();
            context.start();
            assertThat(source.isRunning()).isFalse();
        }
    }
}
