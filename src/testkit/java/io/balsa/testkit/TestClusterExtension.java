package io.balsa.testkit;

import io.balsa.machine.StateMachine;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * Starts and closes a {@link TestCluster} for JUnit 5, and passes it to parameters of that type.
 *
 * <pre>
 * &#64;RegisterExtension
 * static final TestClusterExtension BANK = TestClusterExtension.of(Bank::new);
 *
 * &#64;Test
 * void survivesACrash(TestCluster cluster) { ... }
 * </pre>
 *
 * <p>In an instance field, each test gets a new cluster. In a static field, or with {@code Lifecycle.PER_CLASS}, all
 * tests of the class and of its nested classes share one cluster with its state. Before each of them the extension
 * heals partitions and restarts the nodes that are down, so tests that inject faults must not run at the same time.
 *
 * <p>A node that stops unexpectedly fails the running test with the cause, and all later tests that share the cluster.
 */
public final class TestClusterExtension
        implements BeforeAllCallback,
                BeforeEachCallback,
                AfterEachCallback,
                AfterAllCallback,
                TestExecutionExceptionHandler,
                ParameterResolver {
    private final TestCluster.Builder builder;

    /** The ids of the classes and tests that have begun and not ended. The last one to end closes the cluster. */
    private final Set<String> users = new HashSet<>();

    private volatile TestCluster cluster;

    private TestClusterExtension(TestCluster.Builder builder) {
        this.builder = Objects.requireNonNull(builder, "builder");
    }

    /** Returns an extension for the three nodes of {@link TestCluster#start}. */
    public static TestClusterExtension of(Supplier<? extends StateMachine> machines) {
        return of(TestCluster.of(machines));
    }

    /** Returns an extension for a cluster with other options. */
    public static TestClusterExtension of(TestCluster.Builder builder) {
        return new TestClusterExtension(builder);
    }

    /** Returns an extension for the node of {@link TestCluster#startSingleNode}. */
    public static TestClusterExtension singleNode() {
        return of(TestCluster.singleNode());
    }

    /**
     * Returns the running cluster.
     *
     * @throws IllegalStateException before JUnit has started it, and after JUnit has closed it
     */
    public TestCluster cluster() {
        TestCluster running = cluster;
        if (running == null) {
            throw new IllegalStateException("the cluster does not run: mark the field with @RegisterExtension, and use"
                    + " it in a test or in @BeforeEach. For @BeforeAll or a constructor, make the field static");
        }
        return running;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        begin(context);
    }

    @Override
    public synchronized void beforeEach(ExtensionContext context) {
        begin(context);
        cluster.throwIfFailed();
        if (cluster.nodes().stream().anyMatch(node -> !node.isRunning() || node.side() != 0)) {
            cluster.heal();
            cluster.nodes().stream().filter(node -> !node.isRunning()).forEach(TestNode::restart);
            cluster.awaitApplied();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        end(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        end(context);
    }

    /** Reports a failed node instead of the test's exception, which is most likely a result of it. */
    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable thrown) throws Throwable {
        try {
            cluster().throwIfFailed();
        } catch (AssertionError ofNode) {
            ofNode.addSuppressed(thrown);
            throw ofNode;
        }
        throw thrown;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return cluster();
    }

    private synchronized void begin(ExtensionContext context) {
        if (users.isEmpty()) {
            cluster = builder.start();
        }
        users.add(context.getUniqueId());
    }

    /** JUnit calls the callbacks for the end also when those for the beginning have failed or have not run. */
    private synchronized void end(ExtensionContext context) {
        if (!users.remove(context.getUniqueId())) {
            return;
        }
        TestCluster used = cluster;
        if (users.isEmpty()) {
            cluster = null;
            used.close();
        } else {
            used.throwIfFailed();
        }
    }
}
