package io.balsa.role.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.Configuration;
import io.balsa.model.DiskQuota;
import io.balsa.model.NodeId;
import io.balsa.protocol.Hello;
import io.balsa.protocol.reply.Digests;
import io.balsa.protocol.reply.Digests.Part;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The server n1 compares its digests with those of n2 and n3. */
final class ComparisonTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N3 = NodeId.of("n3");
    private static final Configuration THREE = Configuration.of(Map.of(N1, "a", N2, "b", N3, "c"));

    @Test
    void aMajorityWithOneOtherStateOpposes() {
        Comparison comparison = compare(exact(1, 5), exact(2, 5), exact(2, 5));

        assertThat(comparison.opposingMajority(THREE, false)).contains(Set.of(N2, N3));
        assertThat(comparison.differences()).isEqualTo(Map.of(N2, Set.of("a"), N3, Set.of("a")));
    }

    @Test
    void aServerOfTheMajoritySeesTheDifferenceAndIsNotOpposed() {
        Comparison comparison = compare(exact(1, 5), exact(1, 5), exact(2, 5));

        assertThat(comparison.opposingMajority(THREE, false)).isEmpty();
        assertThat(comparison.differences()).isEqualTo(Map.of(N2, Set.of(), N3, Set.of("a")));
    }

    @Test
    void threeStatesHaveNoMajority() {
        assertThat(compare(exact(1, 5), exact(2, 5), exact(3, 5)).opposingMajority(THREE, false))
                .isEmpty();
    }

    /** Otherwise n1 would be suspended for one machine and n3 for the other. */
    @Test
    void aMajorityMustAgreeOnAllMachines() {
        assertThat(compare(exact(1, 5), exact(2, 5), exact(2, 6)).opposingMajority(THREE, false))
                .isEmpty();
    }

    @Test
    void snapshotsThatDifferOpposeOnlyIfTheyAreTrusted() {
        Comparison comparison = compare(inexact(1), inexact(2), inexact(2));

        assertThat(comparison.differences().get(N2)).containsExactly("a");
        assertThat(comparison.opposingMajority(THREE, false)).isEmpty();
        assertThat(comparison.opposingMajority(THREE, true)).isPresent();
    }

    @Test
    void suspendedMembersAndLearnersMakeNoMajority() {
        Hello.Replica suspended = new Hello.Replica(
                0,
                exact(2, 5),
                true,
                0,
                0,
                -1,
                List.of(),
                List.of(),
                DiskQuota.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        Configuration withLearner = new Configuration(THREE.members(), new TreeSet<>(Set.of(N1, N2)), new TreeSet<>());

        assertThat(new Comparison(exact(1, 5), Map.of(N2, replica(exact(2, 5)), N3, suspended))
                        .opposingMajority(THREE, false))
                .isEmpty();
        assertThat(compare(exact(1, 5), exact(2, 5), exact(2, 5)).opposingMajority(withLearner, false))
                .isEmpty();
    }

    @Test
    void digestsOfAnotherIndexAreNotCompared() {
        Digests later = new Digests(8, exact(2, 6).parts(), Optional.of(List.of()));

        assertThat(compare(exact(1, 5), later, later).differences()).isEmpty();
    }

    /** During a rolling upgrade, some members have a new machine, or a digest for an old one. */
    @Test
    void aMachineThatIsMissingOrDigestedInAnotherWayIsNoDifference() {
        Comparison comparison = compare(exact(1, 5), inexact(2), inexact(2));

        assertThat(comparison.differences().values()).hasSize(2).allMatch(Set::isEmpty);
        assertThat(comparison.opposingMajority(THREE, true)).isEmpty();
    }

    @Test
    void aDifferenceNamesTheLastIndexThatAgreedAndStaysUntilTheNextComparison() {
        Differences differences = new Differences();
        Set<NodeId> members = THREE.members().keySet();
        differences.update(compare(exact(1, 5), exact(1, 5), exact(1, 5)), members);
        Digests own = new Digests(9, exact(1, 5).parts(), Optional.of(List.of()));

        differences.update(compare(own, own, new Digests(9, exact(1, 6).parts(), Optional.of(List.of()))), members);
        differences.update(compare(own, own, Digests.NONE), members);

        assertThat(differences.describe(N1))
                .contains("the state of n1 differs from n3 in b at index 9; the last index that agreed is 7");
        differences.update(compare(own, own, own), members);
        assertThat(differences.describe(N1)).isEmpty();
        assertThat(differences.agreedIndex()).isEqualTo(9);
    }

    @Test
    void aMachineThatIsLeftOutNeitherAgreesNorEndsItsDifference() {
        Differences differences = new Differences();
        Set<NodeId> members = THREE.members().keySet();
        differences.update(compare(exact(1, 5), exact(1, 5), exact(1, 6)), members);
        Digests own =
                new Digests(9, List.of(new Part("a", 1, true)), Optional.of(List.of(new Digests.LeftOut("b", true))));

        differences.update(compare(own, own, own), members);

        assertThat(differences.isIn("b")).isTrue();
        assertThat(differences.agreedIndex()).isZero();
    }

    @Test
    void aDifferenceEndsWhenItsMemberIsRemoved() {
        Differences differences = new Differences();
        differences.update(compare(exact(1, 5), exact(1, 5), exact(2, 5)), Set.of(N1, N2, N3));

        differences.update(new Comparison(exact(1, 5), new TreeMap<>()), Set.of(N1, N2));

        assertThat(differences.describe(N1)).isEmpty();
    }

    private static Comparison compare(Digests own, Digests second, Digests third) {
        return new Comparison(own, Map.of(N2, replica(second), N3, replica(third)));
    }

    private static Hello.Replica replica(Digests digests) {
        return new Hello.Replica(
                0,
                digests,
                false,
                0,
                0,
                -1,
                List.of(),
                List.of(),
                DiskQuota.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private static Digests exact(long a, long b) {
        return new Digests(7, List.of(new Part("a", a, true), new Part("b", b, true)), Optional.of(List.of()));
    }

    private static Digests inexact(long a) {
        return new Digests(7, List.of(new Part("a", a, false)), Optional.of(List.of()));
    }
}
