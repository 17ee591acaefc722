package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Raft;
import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import io.balsa.kv.KeyValueMachine;
import io.balsa.testkit.TestCluster;
import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.RoutingKey;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedMachine;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.core.ResolvableType;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;

/** The starter creates a bean only where its library is present, and the application has none. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("long")
final class BeansTest {
    @Test
    void withoutSettingsASingleNodeServesAllBeansAndSaysSo(CapturedOutput output) {
        Apps.starter().run(context -> {
            assertThat(context)
                    .hasSingleBean(Raft.class)
                    .hasSingleBean(BalsaClient.class)
                    .hasSingleBean(LockProvider.class)
                    .hasSingleBean(LockRegistry.class)
                    .hasSingleBean(MeterBinder.class)
                    .hasBean("balsaHealthIndicator");
            assertThat(context.getBean(Coordination.class).counter("orders").increment())
                    .isEqualTo(1);
            assertThat(output)
                    .contains("single node for development")
                    .containsPattern("--secret-file \\S+tools.secret");
            assertThat(output).contains("TLS with the certificate of");
        });
    }

    /** Sums up the amounts of all keys in its shard. */
    public static final class Sum extends TypedMachine<Long> {
        public record Add(@RoutingKey String key, long amount) implements Command<Long> {}

        @Override
        protected Long emptyState() {
            return 0L;
        }

        @Override
        protected Handlers<Long> handlers() {
            return newHandlers()
                    .onCommand(
                            Add.class,
                            (sum, add) -> Effect.persist(sum + add.amount()).thenReply(sum + add.amount()));
        }
    }

    record Till(@Qualifier("sums") TypedClient sums) {}

    @Test
    void theDevelopmentNodeHasShardsAndEachSetIsABean() {
        Apps.starter()
                .withPropertyValues(
                        "balsa.client.timeout=60s",
                        "balsa.shards.sums.count=2",
                        "balsa.shards.sums.state-machine=" + Sum.class.getName(),
                        "balsa.shards.keys.count=1",
                        "balsa.shards.keys.state-machine=" + KeyValueMachine.class.getName())
                .withBean(Till.class)
                .run(context -> assertThat(context.getBean(Till.class)
                                .sums()
                                .submit(new Sum.Add("a", 5))
                                .toCompletableFuture()
                                .join())
                        .isEqualTo(5));
    }

    @Test
    void offCreatesNothing() {
        Apps.starter()
                .withPropertyValues("balsa.mode=off")
                .run(context -> assertThat(context.getBeanDefinitionNames()).noneMatch(name -> name.contains("balsa")));
    }

    @Test
    void aMissingLibraryHasNoBean() {
        FilteredClassLoader without = new FilteredClassLoader(
                "net.javacrumbs",
                "io.micrometer",
                "io.prometheus",
                "org.springframework.integration",
                "org.springframework.boot.actuate",
                "org.springframework.boot.health");

        Apps.starter()
                .withClassLoader(without)
                .run(context -> assertThat(context.getBeanDefinitionNames())
                        .filteredOn(name -> name.startsWith("balsa"))
                        .containsExactlyInAnyOrder(
                                "balsa", "balsaNode", "balsaCoordination", "balsaShutdownOrder", "balsaSetClients"));
    }

    @Test
    void theBeansOfTheApplicationReplaceThoseOfTheStarter() {
        try (TestCluster cluster = TestCluster.start(KeyValueMachine::new)) {
            DefaultLockRegistry registry = new DefaultLockRegistry();
            Apps.starter()
                    .withBean("own", Connection.class, cluster::newClient)
                    .withBean(Coordination.class, () -> Coordination.of(cluster.client()))
                    .withBean(LockProvider.class, () -> wanted -> Optional.empty())
                    .withBean(DefaultLockRegistry.class, () -> registry)
                    .withPropertyValues("management.health.balsa.enabled=false")
                    .run(context -> assertThat(context.getBeanDefinitionNames())
                            .filteredOn(name -> name.startsWith("balsa"))
                            .containsExactlyInAnyOrder(
                                    "balsaShutdownOrder",
                                    "balsaSetClients",
                                    "balsaLockRegistryType",
                                    "balsaLeaderInitiator"));
        }
    }

    /** Sorts after the starter, as the auto-configuration of Spring Cloud Kubernetes does. */
    @AutoConfiguration(after = BalsaAutoConfiguration.class)
    static class LateInitiator {
        @Bean
        LockRegistryLeaderInitiator late(Candidate candidate) {
            return new LockRegistryLeaderInitiator(new DefaultLockRegistry(), candidate);
        }
    }

    @Test
    void theCandidatesOfAnotherInitiatorTakePartInNoSecondElection() {
        String role = UUID.randomUUID().toString();
        ApplicationContextRunner runner = Apps.starter()
                .withPropertyValues("balsa.client.endpoints=http://" + Apps.address())
                .withBean(Candidate.class, () -> new DefaultCandidate("a", role));

        runner.withConfiguration(AutoConfigurations.of(LateInitiator.class)).run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(hasElection(role)).isFalse();
        });
        runner.run(context -> assertThat(hasElection(role)).isTrue());
    }

    private static boolean hasElection(String role) {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().equals("election " + role));
    }

    @Test
    void theRegistryIsInjectedOnlyAsOneOfPlainLocks() {
        Apps.starter().run(context -> {
            boolean generic = LockRegistry.class.getTypeParameters().length > 0;
            ResolvableType declared = context.getBeanFactory()
                    .getMergedBeanDefinition("balsaLockRegistry")
                    .getResolvableType();

            assertThat(declared.as(LockRegistry.class).resolveGenerics())
                    .containsExactly(generic ? new Class<?>[] {Lock.class} : new Class<?>[0]);
        });
    }
}
