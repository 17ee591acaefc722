package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.ClientProcess.Result;
import io.balsa.client.InMemoryMachines;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The verb {@code lock} in a cluster that does not answer when it begins. */
final class LockWaitTest {
    private static final ActorTestKit KIT = ActorTestKit.create();

    private final InMemoryMachines machines = new InMemoryMachines(KIT);

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void itWaitsForTheClusterAsLongAsItWasToldTo() {
        machines.leaveOpeningsUnanswered(3);

        Result result = lock("--wait=5m");

        assertThat(result.code()).as(result.err()).isEqualTo(42);
        assertThat(result.err()).containsOnlyOnce("the cluster does not answer; this client asks again until --wait");
    }

    @Test
    void itEndsWithItsTimeAndAtOnceWithoutOne() {
        machines.leaveOpeningsUnanswered(Integer.MAX_VALUE);

        assertThat(lock("--wait=300ms").code()).isEqualTo(3);
        assertThat(lock("--wait=0").code()).isEqualTo(3);
        assertThat(lock("--permits=1").code()).isEqualTo(3);
    }

    private Result lock(String option) {
        InMemoryCluster cluster = new InMemoryCluster();
        cluster.locks = Optional.of(machines.forProgram());
        return new ClientProcess(cluster).run("lock", option, "job", "--", "sh", "-c", "exit 42");
    }
}
