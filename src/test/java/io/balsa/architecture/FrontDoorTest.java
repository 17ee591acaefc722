package io.balsa.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.balsa.LowLevel;
import io.balsa.site.SitePages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** The front door: the public classes that are not low level, not for tests, and no adapters for other libraries. */
@AnalyzeClasses(packages = "io.balsa", importOptions = Production.class)
@Tag("long")
final class FrontDoorTest {
    private static final Pattern NAME = Pattern.compile("`(?:[a-z.]+\\.)?([A-Z]\\w+)`");

    @ArchTest
    static void theJavadocBeginsWithIt(JavaClasses balsa) throws IOException {
        String overview = Files.readString(Path.of("src/core/overview.html"));

        assertThat(door(balsa).filter(JavaClass::isTopLevelClass))
                .as("mark a new public class @LowLevel, or add it to overview.html")
                .isNotEmpty()
                .allMatch(type -> overview.contains("{@link " + type.getName() + "}"));
    }

    @ArchTest
    static void theManualListsExactlyTheLowLevelClasses(JavaClasses balsa) throws IOException {
        String page = SitePages.read("low-level.md");
        List<String> listed = NAME.matcher(page.substring(page.indexOf("\n|"), page.indexOf("\n## ")))
                .results()
                .map(name -> name.group(1))
                .toList();

        assertThat(balsa.stream().filter(type -> type.isTopLevelClass() && !type.isAnnotation() && isLowLevel(type)))
                .extracting(JavaClass::getSimpleName)
                .as("the classes marked @LowLevel, and the tables of low-level.md")
                .containsExactlyInAnyOrderElementsOf(listed);
    }

    /** Internal members count too: a compiler needs the types of all that are public. */
    @ArchTest
    static void noTypeOfPekkoOrScalaIsInItsSignatures(JavaClasses balsa) {
        assertThat(door(balsa).flatMap(FrontDoorTest::signatureTypes).map(JavaClass::getName))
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

    private static Stream<JavaClass> door(JavaClasses balsa) {
        String elsewhere = "io\\.balsa\\.(pekko|persistence.*|testkit|coordination\\.shedlock)";
        return balsa.stream()
                .filter(type -> PublicApiTest.isPublic(type) && !isLowLevel(type))
                .filter(type -> !type.getPackageName().matches(elsewhere));
    }

    private static boolean isLowLevel(JavaClass type) {
        return type.isAnnotatedWith(LowLevel.class)
                || type.getEnclosingClass().map(FrontDoorTest::isLowLevel).orElse(false);
    }
}
