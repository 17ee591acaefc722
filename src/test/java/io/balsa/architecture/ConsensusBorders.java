package io.balsa.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What the roles may know of replicas and discovery (decision 56). {@link ArchitectureTest} runs these rules. */
final class ConsensusBorders {
    /** The methods by which a server changes the state of Figure 2. */
    private static final Pattern CHANGES =
            Pattern.compile("adoptTerm|vote|append|truncateFrom|commit|install|onPersisted|onCompacted|saveStorageId");

    /** They pass greetings and reports on, but do not look inside. */
    @ArchTest
    static final ArchRule theRolesReadNoReportOfAReplica = noClasses()
            .that()
            .resideInAPackage("io.balsa.role..")
            .and()
            .resideOutsideOfPackage("io.balsa.role.replica")
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "reads the report of a replica",
                    access -> access.getTargetOwner().getName().matches("io.balsa.protocol.*[$]Replica")));

    @ArchTest
    static final ArchRule onlyTheAssemblyKnowsWhoImplementsTheReplica = noClasses()
            .that()
            .resideOutsideOfPackages("io.balsa.role.replica", "io.balsa.shard")
            .and()
            .haveNameNotMatching("io.balsa.role.(Server|Hosting)")
            .should()
            .dependOnClassesThat(resideInAPackage("io.balsa.role.replica"));

    @ArchTest
    static final ArchRule replicaAndDiscoveryChangeNoTermVoteOrEntry = noClasses()
            .that()
            .resideInAnyPackage("io.balsa.role.replica", "io.balsa.role.discovery", "io.balsa.shard")
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "changes the state of Figure 2",
                    access -> access.getTargetOwner().getPackageName().matches("io.balsa.role(?!.replica|.discovery).*")
                            && CHANGES.matcher(access.getName()).matches()));

    /** Each package may use only those after it. So the replica sees nothing of a leader but {@code Proposer}. */
    @ArchTest
    static void thePackagesAreLayers(JavaClasses balsa) {
        String names = "role role.admin role.admission role.discovery role.election role.read role.command"
                + " role.membership role.replication role.replica role.state role.history"
                + " role.peer role.observer role.log role.lease role.time";
        String[] layers =
                Stream.of(names.split(" ")).map(name -> "io.balsa." + name).toArray(String[]::new);
        classes()
                .that()
                .resideInAPackage("io.balsa.role..")
                .should()
                .resideInAnyPackage(layers)
                .check(balsa);
        for (int i = 1; i < layers.length; i++) {
            noClasses()
                    .that()
                    .resideInAPackage(layers[i])
                    .should()
                    .dependOnClassesThat(resideInAnyPackage(Arrays.copyOf(layers, i)))
                    .check(balsa);
        }
    }
}
