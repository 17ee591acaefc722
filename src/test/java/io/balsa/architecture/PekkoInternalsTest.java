package io.balsa.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.pekko.annotation.InternalApi;

/** Only the classes in the table of the decision on Pekko's internals use them. */
@AnalyzeClasses(packages = "io.balsa", importOptions = Production.class)
@ArchTag("long")
final class PekkoInternalsTest {
    private static final Path DECISIONS = Path.of("src/site/markdown/decisions.md");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `[a-z.]+\\.([A-Z]\\w+)` \\|");

    /** Many internals have no annotation. Scala's {@code private[pekko]} is public in a class file. */
    private static final Pattern UNMARKED = Pattern.compile("org\\.apache\\.pekko\\.(.*\\b(impl|internal)\\..*"
            + "|remote\\.artery\\.(?!tcp\\.SSLEngineProvider$).*|remote\\.Remote(ActorRefProvider|Transport)"
            + "|actor\\.(dungeon\\..*|\\w*Cell|\\w+Impl|LocalActorRef\\w*)|dispatch\\.Mailbox|util\\.Wildcard.*)\\$?");

    @ArchTest
    static void everyUseIsInTheDecision(JavaClasses balsa) throws IOException {
        List<String> listed = ROW.matcher(Files.readString(DECISIONS))
                .results()
                .map(row -> row.group(1))
                .toList();

        assertThat(balsa.stream()
                        .filter(PekkoInternalsTest::usesInternals)
                        .map(type -> type.getName().replaceAll(".*\\.|\\$.*", ""))
                        .distinct())
                .as("users of Pekko's internals: give a new one a self-test, and a row in %s", DECISIONS)
                .containsExactlyInAnyOrderElementsOf(listed);
    }

    private static boolean usesInternals(JavaClass type) {
        return type.getDirectDependenciesFromSelf().stream()
                .map(Dependency::getTargetClass)
                .filter(used -> used.getName().startsWith("org.apache.pekko."))
                .anyMatch(
                        used -> UNMARKED.matcher(used.getName()).matches() || used.isAnnotatedWith(InternalApi.class));
    }
}
