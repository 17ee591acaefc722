package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Raft;
import io.balsa.client.BalsaClient;
import io.balsa.coordination.Coordination;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.StateMachine;
import io.balsa.spring.it.Probe;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;

/** Health, probes and metrics, as Kubernetes and Prometheus get them from the application's own server. */
@Timeout(300)
final class ActuatorIT {
    private final Probe probe = new Probe(Apps.port());

    @TempDir
    private Path data;

    /** Answers a command with itself, and fails on one that begins with 0. */
    static final class Fragile implements StateMachine {
        @Override
        public byte[] apply(long index, byte[] command) {
            if (command[0] == 0) {
                throw new ArithmeticException("a secret of the command");
            }
            return command;
        }

        @Override
        public byte[] query(byte[] query) {
            return query;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    private SpringApplicationBuilder web(Class<?>... beans) {
        return Apps.application(beans).web(WebApplicationType.SERVLET).properties(probe.properties());
    }

    @Test
    void aStateMachineThatFailsTurnsLivenessDown() throws Exception {
        CompletableFuture<Object> broken = new CompletableFuture<>();
        try (ConfigurableApplicationContext context = web(Fragile.class).run()) {
            context.addApplicationListener(event -> {
                if (event instanceof AvailabilityChangeEvent<?> change && change.getState() == LivenessState.BROKEN) {
                    broken.complete(change.getSource());
                }
            });
            BalsaClient client = context.getBean(BalsaClient.class);
            assertThat(client.submit(new byte[] {7}).toCompletableFuture().get().reply())
                    .containsExactly(7);
            assertThat(probe.isUp("health/liveness")).isTrue();

            client.submit(new byte[] {0});

            assertThat(broken.get()).isInstanceOf(Throwable.class);
            AvailabilityChangeEvent.publish(context, LivenessState.CORRECT); // as Boot does at the end of a start
            assertThat(probe.isUp("health/liveness")).isFalse();
            assertThat(probe.isUp("health/readiness")).isFalse();
            assertThat(probe.body("health/balsa"))
                    .contains("DOWN", "has failed")
                    .doesNotContain("secret");
            Apps.await("no stale gauge", () -> probe.body("prometheus").matches("(?s).*\nraft_leader\\{[^}]*} NaN.*"));
        }
    }

    @Test
    void readinessWaitsForTheFirstLeaderAndOnlyHealthShowsALaterOutage() throws Exception {
        String[] cluster = {
            "balsa.cluster-id=test",
            "balsa.peers.a=" + Apps.address(),
            "balsa.peers.b=" + Apps.address(),
            "balsa.data-dir=" + data
        };
        try (ConfigurableApplicationContext context =
                web().properties(cluster).run("--balsa.node-id=a", "--balsa.priority=2")) {
            assertThat(probe.isUp("health/liveness")).isTrue();
            assertThat(probe.isUp("health/readiness")).isFalse();
            assertThat(probe.body("health/balsa")).contains("DOWN", "no leader is known");

            Apps.starter()
                    .withPropertyValues(cluster)
                    .withPropertyValues("balsa.node-id=b")
                    .run(other -> {
                        Apps.await("ready", () -> probe.isUp("health/readiness") && probe.isUp("health"));
                        Apps.await("a leads", context.getBean(Raft.class)::isLeader);
                        Apps.await(
                                "metrics of b", () -> probe.body("prometheus").contains("raft_peer_lag_entries{"));
                        assertAllMetrics();
                    });

            Apps.await("not healthy", () -> !probe.isUp("health"));
            assertThat(probe.isUp("health/readiness")).isTrue();
            assertThat(probe.isUp("health/liveness")).isTrue();
        }
    }

    @Test
    void shardsServeAndHaveHealthAndMetrics() throws Exception {
        String[] cluster = {
            "balsa.cluster-id=test",
            "balsa.peers.a=" + Apps.address(),
            "balsa.peers.b=" + Apps.address(),
            "balsa.peers.c=" + Apps.address(),
            "balsa.data-dir=" + data,
            "balsa.client.timeout=60s",
            "balsa.shards.accounts.count=2",
            "balsa.shards.accounts.stateMachine=" + KeyValueMachine.class.getName()
        };
        try (ConfigurableApplicationContext context = web().properties(cluster).run("--balsa.node-id=a")) {
            ApplicationContextRunner other = Apps.starter().withPropertyValues(cluster);
            other.withPropertyValues("balsa.node-id=b")
                    .run(b -> other.withPropertyValues("balsa.node-id=c")
                            .run(c -> assertShards(context.getBean(Raft.class))));

            Apps.await("a shard is down", () -> probe.body("health/balsa").contains("accounts-1 has no leader"));
        }
    }

    private void assertShards(Raft raft) throws Exception {
        try (Coordination acme = Coordination.of(
                raft.shards("accounts").toCompletableFuture().get().of("acme"))) {
            assertThat(acme.counter("visits").increment()).isEqualTo(1);
        }
        Apps.await("healthy", () -> probe.isUp("health"));
        Apps.await(
                "metrics of a shard",
                () -> probe.body("prometheus").contains("raft_members{cluster=\"test\",group=\"accounts-1\"} 3.0"));
    }

    /** The names are those of a node's own server, so its dashboards and alerts work. */
    private void assertAllMetrics() throws Exception {
        List<String> names = Files.readAllLines(Path.of("src/test/api/metrics.txt")).stream()
                .filter(line -> line.matches("raft_\\w+")
                        && !line.matches("raft_(http|client|store|reader|events|stash|timers)_.*"))
                .toList();
        String scraped = probe.body("prometheus");

        assertThat(names)
                .hasSizeGreaterThan(40)
                .allSatisfy(name -> assertThat(scraped).contains("\n" + name + "{"));
        assertThat(scraped)
                .doesNotContain("raft_store_")
                .contains("raft_members{cluster=\"test\",group=\"main\"} 2.0")
                .containsPattern("raft_elections_total\\{[^}]*outcome=\"won\"} [1-9]");
    }
}
