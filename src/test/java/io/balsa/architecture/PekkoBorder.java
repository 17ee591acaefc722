package io.balsa.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.ArchTest;
import java.util.regex.Pattern;
import org.apache.pekko.annotation.InternalApi;

/** What Balsa may use of Pekko (decision 33). {@link ArchitectureTest} runs these rules. */
final class PekkoBorder {
    /** Many internals have no annotation. Scala's {@code private[pekko]} is public in a class file. */
    private static final Pattern UNMARKED = Pattern.compile("org\\.apache\\.pekko\\.(.*\\b(impl|internal)\\..*"
            + "|remote\\.artery\\.(?!tcp\\.SSLEngineProvider$).*|remote\\.Remote(ActorRefProvider|Transport)"
            + "|actor\\.(dungeon\\..*|\\w*Cell|\\w+Impl|LocalActorRef\\w*|SchedulerException)"
            + "|dispatch\\.Mailbox|util\\.Wildcard.*)\\$?");

    /** The interfaces for lambdas that Pekko 2.0 removes, and with them every method that takes one. */
    private static final Pattern REMOVED = Pattern.compile(
            "org\\.apache\\.pekko\\.japi\\.(Creator|Effect|Function2?|Predicate|Procedure|pf\\.FI\\$\\w+)\\b");

    /**
     * The test kit has its own, so that they can keep no node from starting. Pekko Projection is another library, whose
     * {@code Projection} cannot be implemented without its internals.
     */
    @ArchTest
    static void oneClassUsesTheInternals(JavaClasses balsa) {
        assertThat(balsa.stream()
                        .filter(PekkoBorder::usesInternals)
                        .map(type -> type.getName().replaceAll("\\$.*", ""))
                        .distinct())
                .as("users of Pekko's internals: move a new use into PekkoInternals, and give it a self-test")
                .containsExactlyInAnyOrder("io.balsa.platform.PekkoInternals", "io.balsa.testkit.MessageFilter");
    }

    /** The server brings its own Pekko. */
    @ArchTest
    static void librariesCallNothingThatPekko2Removes(JavaClasses balsa) {
        assertThat(balsa.stream()
                        .filter(type -> !type.getPackageName().startsWith("io.balsa.http"))
                        .flatMap(type -> type.getAccessesFromSelf().stream())
                        .filter(call ->
                                REMOVED.matcher(call.getTarget().getFullName()).find())
                        .map(JavaAccess::getDescription))
                .as("calls that would not link with Pekko 2.0: use a method that takes a type of japi.function")
                .isEmpty();
    }

    private static boolean usesInternals(JavaClass type) {
        return type.getDirectDependenciesFromSelf().stream()
                .map(Dependency::getTargetClass)
                .filter(used -> used.getName().startsWith("org.apache.pekko."))
                .filter(used -> !(type.getPackageName().equals("io.balsa.persistence.projection")
                        && used.getName().startsWith("org.apache.pekko.projection.")))
                .anyMatch(
                        used -> UNMARKED.matcher(used.getName()).matches() || used.isAnnotatedWith(InternalApi.class));
    }
}
