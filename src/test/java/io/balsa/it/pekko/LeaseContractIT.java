package io.balsa.it.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import io.balsa.pekko.BalsaLease;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The contract of Pekko's Lease, between an application with a node and one that is only a client. */
@Tag("light")
final class LeaseContractIT {
    @TempDir
    private static Path folder;

    private static PekkoApplications applications;
    private static List<ActorSystem<Void>> systems;

    private final String name = UUID.randomUUID().toString();
    private final Lease ann = PekkoApplications.lease(systems.get(0), name, "ann");
    private final Lease bob = PekkoApplications.lease(systems.get(1), name, "bob");

    @BeforeAll
    static void start() throws Exception {
        applications = new PekkoApplications(folder, 1, "");
        systems = applications.startFirst(2);
        for (ActorSystem<Void> system : systems) {
            PekkoApplications.awaitLeases(system);
        }
    }

    @AfterAll
    static void stop() {
        applications.close();
    }

    @Test
    void differentNamesAreIndependent() {
        expect(ann.acquire(), true);
        expect(PekkoApplications.lease(systems.get(1), name + "-other", "bob").acquire(), true);
    }

    @Test
    void anAcquiredLeaseIsHeld() {
        assertThat(ann.checkLease()).isFalse();
        expect(ann.acquire(), true);
        assertThat(ann.checkLease()).isTrue();
    }

    @Test
    void itsOwnerAcquiresItAgain() {
        expect(ann.acquire(), true);
        OptionalLong fence = ((BalsaLease) ann).fence();
        expect(ann.acquire(), true);
        assertThat(((BalsaLease) ann).fence()).isEqualTo(fence);
    }

    @Test
    void anotherOwnerIsRefused() {
        expect(ann.acquire(), true);
        expect(bob.acquire(), false);
        assertThat(bob.checkLease()).isFalse();
    }

    @Test
    void onlyItsHolderReleasesIt() {
        expect(ann.acquire(), true);
        expect(bob.release(), true);
        expect(bob.acquire(), false);
        assertThat(ann.checkLease()).isTrue();
    }

    @Test
    void aReleasedLeaseIsNotHeld() {
        expect(ann.acquire(), true);
        expect(ann.release(), true);
        assertThat(ann.checkLease()).isFalse();
    }

    @Test
    void afterOneReleaseAnotherOwnerGetsItWithALargerFence() {
        expect(ann.acquire(), true);
        expect(ann.acquire(), true);
        long fence = ((BalsaLease) ann).fence().orElseThrow();
        expect(ann.release(), true);
        expect(bob.acquire(), true);
        assertThat(((BalsaLease) bob).fence().orElseThrow()).isGreaterThan(fence);
    }

    @Test
    void oneOfThirtyWins() {
        List<CompletionStage<Boolean>> answers = IntStream.range(0, 30)
                .mapToObj(i -> PekkoApplications.lease(systems.get(i % 2), name, "owner-" + i)
                        .acquire())
                .toList();

        assertThat(answers.stream().map(Waiting::join)).containsOnlyOnce(true);
    }

    private static void expect(CompletionStage<Boolean> answer, boolean expected) {
        assertThat(Waiting.join(answer)).isEqualTo(expected);
    }
}
