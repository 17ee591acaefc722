package io.balsa.spring;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import io.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.endpoint.AbstractEndpoint;
import org.springframework.integration.leader.AbstractCandidate;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;

/** A candidate that is a bean takes part in the election, and Spring Integration acts on the events. */
final class LeaderElectionIT {
    private static TestCluster cluster;

    private final String role = UUID.randomUUID().toString();
    private final List<AnnotationConfigApplicationContext> contexts = new ArrayList<>();

    /** What happens in all applications, in its order. */
    private final BlockingQueue<String> steps = new LinkedBlockingQueue<>();

    private final BlockingQueue<LeaderContext> terms = new LinkedBlockingQueue<>();

    @Configuration(proxyBeanMethods = false)
    @EnableIntegration
    static class Integration {}

    /** An endpoint that only the leader runs. */
    private final class Poller extends AbstractEndpoint {
        private final String name;

        Poller(String name) {
            this.name = name;
            setRole(role);
            setAutoStartup(false);
        }

        @Override
        public String getComponentType() {
            return "poller";
        }

        @Override
        protected void doStart() {
            steps.add(name + " starts");
        }

        @Override
        protected void doStop() {
            steps.add(name + " stops");
        }
    }

    private final class Terms implements ApplicationListener<AbstractLeaderEvent> {
        @Override
        public void onApplicationEvent(AbstractLeaderEvent event) {
            if (event instanceof OnGrantedEvent) {
                // begin fence
                long fence = ((LeaderContext) event.getContext()).fence();
                // end fence
                assertThat(fence).isPositive();
                terms.add((LeaderContext) event.getContext());
            }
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
        contexts.forEach(AnnotationConfigApplicationContext::close);
    }

    private AnnotationConfigApplicationContext start(Candidate candidate, Duration timeToLive) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        contexts.add(context);
        context.registerBean(Connection.class, cluster::newClient);
        context.registerBean(Coordination.class, () -> Coordination.of(context.getBean(Connection.class), timeToLive));
        context.registerBean(Candidate.class, () -> candidate);
        context.registerBean(Poller.class, () -> new Poller(candidate.getId()));
        context.registerBean(Terms.class, Terms::new);
        context.register(Integration.class, BalsaAutoConfiguration.class);
        context.refresh();
        return context;
    }

    private AnnotationConfigApplicationContext start(String name) {
        return start(new DefaultCandidate(name, role), Duration.ofHours(1));
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(Apps.LIMIT.toSeconds(), SECONDS);
        assertThat(next).isNotNull();
        return next;
    }

    private void expect(String... expected) throws InterruptedException {
        for (String step : expected) {
            assertThat(next(steps)).isEqualTo(step);
        }
    }

    @Test
    void aLeaderThatClosesStopsItsEndpointsBeforeTheNextOneStartsWithALargerFence() throws InterruptedException {
        AnnotationConfigApplicationContext first = start("a");
        LeaderContext term = next(terms);
        start("b");
        assertThat(term.isLeader()).isTrue();
        assertThat(term.getRole()).isEqualTo(role);

        first.close();

        assertThat(term.isLeader()).isFalse();
        expect("a starts", "a stops", "b starts");
        assertThat(next(terms).fence()).isGreaterThan(term.fence());
    }

    @Test
    void aLeaderThatYieldsIsACandidateAgainAndItsOldContextHasNoEffect() throws InterruptedException {
        start("a");
        LeaderContext old = next(terms);
        expect("a starts");

        old.yield();

        assertThat(old.isLeader()).isFalse();
        expect("a stops", "a starts");
        LeaderContext again = next(terms);
        old.yield();
        assertThat(again.isLeader()).isTrue();
        assertThat(again.fence()).isGreaterThan(old.fence());
    }

    /** Spring 7 does this to the cached context of a test, while it uses another one. */
    @Test
    void aStoppedContextLeavesTheElectionAndTakesPartWhenItIsStarted() throws InterruptedException {
        AnnotationConfigApplicationContext context = start("a");
        LeaderContext term = next(terms);

        context.stop();
        assertThat(context.getBean(Coordination.class).election(role).leader()).isEmpty();
        context.start();

        assertThat(next(terms).fence()).isGreaterThan(term.fence());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCandidateThatWorksInOnGrantedIsInterruptedAndRevokedWhenTheClusterIsGone(boolean rethrows)
            throws InterruptedException {
        start(new Worker(rethrows), Duration.ofSeconds(2));
        expect("works");

        cluster.nodes().get(0).crash();
        try {
            expect("interrupted", "revoked as leader: false");
        } finally {
            cluster.nodes().get(0).restart();
        }

        expect("works");
        assertThat(terms).isEmpty();
    }

    private final class Worker extends AbstractCandidate {
        private final boolean rethrows;

        Worker(boolean rethrows) {
            super("worker", role);
            this.rethrows = rethrows;
        }

        @Override
        public void onGranted(Context context) throws InterruptedException {
            steps.add("works");
            try {
                new CountDownLatch(1).await(Apps.LIMIT.toSeconds(), SECONDS);
            } catch (InterruptedException interrupted) {
                steps.add("interrupted");
                if (rethrows) {
                    throw interrupted;
                }
            }
        }

        @Override
        public void onRevoked(Context context) {
            steps.add("revoked as leader: " + context.isLeader());
        }
    }
}
