package io.balsa.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.balsa.site.SitePages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** The front door: the classes with which the Javadoc begins. The manual lists the other public ones. */
@AnalyzeClasses(packages = "io.balsa", importOptions = Production.class)
@Tag("long")
final class FrontDoorTest {
    private static final Pattern NAME = Pattern.compile("`(?:[a-z.]+\\.)?([A-Z]\\w+)`");

    private static final Path OVERVIEW = Path.of("src/core/overview.html");

    @ArchTest
    static void theManualListsExactlyTheOtherPublicClasses(JavaClasses balsa) throws IOException {
        String overview = Files.readString(OVERVIEW);
        String page = SitePages.read("pekko.md");
        int table = page.indexOf("\n|", page.indexOf("\n## Low level\n"));
        List<String> listed = NAME.matcher(page.substring(table, page.indexOf("\n\n", table)))
                .results()
                .map(name -> name.group(1))
                .toList();

        assertThat(ofBalsaItself(balsa).filter(type -> type.isTopLevelClass() && !isIn(overview, type)))
                .extracting(JavaClass::getSimpleName)
                .as("add a new public class to overview.html, or to the table of pekko.md#low-level")
                .containsExactlyInAnyOrderElementsOf(listed);
    }

    /** Internal members count too: a compiler needs the types of all that are public. */
    @ArchTest
    static void noTypeOfPekkoOrScalaIsInItsSignatures(JavaClasses balsa) throws IOException {
        String overview = Files.readString(OVERVIEW);

        assertThat(ofBalsaItself(balsa)
                        .filter(type -> isIn(overview, type))
                        .flatMap(FrontDoorTest::signatureTypes)
                        .map(JavaClass::getName))
                .contains("java.util.concurrent.CompletionStage")
                .noneMatch(name -> name.startsWith("org.apache.pekko.") || name.startsWith("scala."));
    }

    private static Stream<JavaClass> signatureTypes(JavaClass type) {
        Stream<JavaClass> ofMembers = type.getMembers().stream()
                .filter(member -> member.getModifiers().contains(JavaModifier.PUBLIC))
                .map(JavaMember::getAllInvolvedRawTypes)
                .flatMap(Set::stream);
        return Stream.of(ofMembers, type.getAllRawInterfaces().stream(), type.getAllRawSuperclasses().stream())
                .flatMap(types -> types);
    }

    /** Leaves out the test kit, and the adapters for other libraries. */
    private static Stream<JavaClass> ofBalsaItself(JavaClasses balsa) {
        String elsewhere = "io\\.balsa\\.(pekko|persistence.*|testkit|coordination\\.shedlock)";
        return balsa.stream()
                .filter(PublicApiTest::isPublic)
                .filter(type -> !type.getPackageName().matches(elsewhere));
    }

    private static boolean isIn(String overview, JavaClass type) {
        return type.getEnclosingClass()
                .map(outer -> isIn(overview, outer))
                .orElseGet(() -> overview.contains("{@link " + type.getName() + "}"));
    }
}
