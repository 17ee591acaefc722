package io.balsa.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.coordination.Coordination;
import io.balsa.coordination.Held;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The test of code that uses {@link Coordination}, as the page about testing advises. */
final class SingleNodeTest {
    @RegisterExtension
    static final TestClusterExtension NODE = TestClusterExtension.singleNode();

    @Test
    void oneProgramAtATimeHasTheLock(TestCluster cluster) {
        try (Coordination ann = Coordination.of(cluster.client());
                Coordination bob = Coordination.of(cluster.newClient())) {
            Held held = ann.lock("report").acquire(Duration.ofSeconds(30));
            assertThat(bob.lock("report").tryAcquire()).isEmpty();

            held.close();
            assertThat(bob.lock("report").acquire(Duration.ofSeconds(30)).fence())
                    .isGreaterThan(held.fence());
        }
    }
}
