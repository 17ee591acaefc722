package io.balsa.it.testkit;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.balsa.config.BadConfigException;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs test classes with a {@link TestClusterExtension} through JUnit's launcher. */
@Tag("light")
final class ClusterExtensionIT {
    private static final String SAMPLE = "only ClusterExtensionIT runs it";
    private static final List<TestCluster> SEEN = new ArrayList<>();

    @Disabled(SAMPLE)
    static final class InStaticField {
        @RegisterExtension
        static final TestClusterExtension NODE = TestClusterExtension.singleNode();

        @BeforeAll
        @AfterAll
        static void around(TestCluster cluster) {
            SEEN.add(cluster);
        }

        @Test
        void crashes(TestCluster cluster) {
            use(cluster).leader().crash();
        }

        @Nested
        final class Inner {
            @Test
            void findsTheNodeRunning() {
                use(NODE.cluster());
            }
        }
    }

    @Disabled(SAMPLE)
    static class InInstanceField {
        @RegisterExtension
        final TestClusterExtension node = TestClusterExtension.singleNode();

        @Test
        void outer(TestCluster cluster) {
            use(cluster);
        }

        @Nested
        final class Inner {
            @Test
            void inner() {
                use(node.cluster());
            }
        }
    }

    @Disabled(SAMPLE)
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    static final class InOneInstance extends InInstanceField {}

    @Disabled(SAMPLE)
    static final class WithFailingNode {
        @RegisterExtension
        static final TestClusterExtension NODE =
                TestClusterExtension.of(TestCluster.of(FailingMachine::new).nodes(1));

        @RepeatedTest(2)
        void submits(TestCluster cluster) {
            join(use(cluster).leader().raft().submit(FailingMachine.POISON));
        }
    }

    @Disabled(SAMPLE)
    static final class WithWrongSetting {
        @RegisterExtension
        final TestClusterExtension nodes =
                TestClusterExtension.of(TestCluster.of(FailingMachine::new).setting("raft.nonsense", 1));

        @Test
        void neverRuns(TestCluster cluster) {
            use(cluster);
        }
    }

    @BeforeEach
    void forget() {
        SEEN.clear();
    }

    @Test
    void aStaticFieldHasOneClusterAndRepairsItBetweenTests() {
        assertThat(failuresOf(InStaticField.class)).isEmpty();
        assertThat(SEEN).hasSize(4).containsOnly(SEEN.get(0));
    }

    @Test
    void anInstanceFieldHasOneClusterForEachTest() {
        assertThat(failuresOf(InInstanceField.class)).isEmpty();
        assertThat(Set.copyOf(SEEN)).hasSize(2);
    }

    @Test
    void oneInstanceForAllTestsHasOneCluster() {
        assertThat(failuresOf(InOneInstance.class)).isEmpty();
        assertThat(SEEN).hasSize(2).containsOnly(SEEN.get(0));
    }

    @Test
    void aFailedNodeIsTheFailureOfItsTestOfLaterOnesAndOfTheClass() {
        assertThat(failuresOf(WithFailingNode.class))
                .hasSize(3)
                .allSatisfy(failure ->
                        assertThat(failure).isInstanceOf(AssertionError.class).hasRootCauseMessage(FailingMachine.BUG));
        assertThat(SEEN).hasSize(1);
    }

    @Test
    void aFailedStartIsTheOnlyFailure() {
        assertThat(failuresOf(WithWrongSetting.class))
                .singleElement()
                .satisfies(failure -> assertThat(failure)
                        .isInstanceOf(BadConfigException.class)
                        .hasNoSuppressedExceptions());
    }

    @Test
    void anExtensionThatIsNotRegisteredSaysSo() {
        assertThatIllegalStateException()
                .isThrownBy(TestClusterExtension.singleNode()::cluster)
                .withMessageContaining("@RegisterExtension");
    }

    private static TestCluster use(TestCluster cluster) {
        assertThat(cluster.nodes()).allMatch(node -> node.isRunning());
        SEEN.add(cluster);
        return cluster;
    }

    /** Runs a class, checks that its clusters are closed, and returns its failures. */
    private static List<Throwable> failuresOf(Class<?> sample) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(sample))
                                .configurationParameter("junit.jupiter.conditions.deactivate", "*DisabledCondition")
                                .build(),
                        listener);
        assertThat(SEEN).allSatisfy(cluster -> assertThatIllegalStateException().isThrownBy(cluster::leader));
        return listener.getSummary().getFailures().stream()
                .map(TestExecutionSummary.Failure::getException)
                .toList();
    }
}
