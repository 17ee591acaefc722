package io.balsa.architecture;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/**
 * Only {@code HostedMachine} asks what a state machine can do. The sources are read, because the compiler adds casts of
 * its own, and so that the Spring starter and the simulator count too.
 */
@AnalyzeClasses(packages = "io.balsa", importOptions = Production.class)
@Tag("long")
final class MachineAbilitiesTest {
    private static final String RESOLVER = "HostedMachine.java";

    @ArchTest
    static void onlyOneClassAsksWhatAMachineCanDo(JavaClasses balsa) throws IOException {
        Pattern question = questionFor(balsa);
        List<String> found = new ArrayList<>();
        for (Path file : mainSources()) {
            question.matcher(Files.readString(file))
                    .results()
                    .forEach(asked -> found.add(file.getFileName() + ": " + asked.group()));
        }

        assertThat(found).as("questions of the resolver").anyMatch(one -> one.startsWith(RESOLVER));
        assertThat(found)
                .as("questions for an ability: make it a component of HostedMachine, and use that")
                .filteredOn(one -> !one.startsWith(RESOLVER))
                .isEmpty();
    }

    @ArchTest
    static void everyFormOfTheQuestionIsFound(JavaClasses balsa) {
        assertThat(List.of(
                        "machine instanceof Sized sized",
                        "machine instanceof Typed",
                        "machine instanceof io.balsa.machine.NamedMachines",
                        "((Freezable) machine).freeze()",
                        "Stored.class::isInstance",
                        "Versioned.class.cast(machine)",
                        "HostedMachine.as(machine, Watchable.class)"))
                .allMatch(questionFor(balsa).asPredicate());
    }

    /** {@code HostedMachine} has no component for an ability of another package, so its method {@code as} may ask. */
    private static Pattern questionFor(JavaClasses balsa) {
        String own = names(balsa.stream().filter(MachineAbilitiesTest::isOwnAbility));
        String any = names(balsa.stream().filter(MachineAbilitiesTest::isAbility));
        return Pattern.compile(String.join(
                "|",
                "instanceof\\s+" + any + "\\b(?!\\.)",
                "\\(" + any + "\\)\\s+[\\w(]",
                "\\b" + any + "\\.class\\s*(::|\\.)(isInstance|cast|isAssignableFrom)",
                "\\bas\\([^;]*?\\b" + own + "\\.class"));
    }

    private static String names(Stream<JavaClass> types) {
        return types.map(JavaClass::getSimpleName).collect(joining("|", "([a-z]+\\.)*(", ")"));
    }

    private static boolean isOwnAbility(JavaClass type) {
        return type.isInterface()
                && type.isTopLevelClass()
                && type.getPackageName().equals(StateMachine.class.getPackageName())
                && !type.isEquivalentTo(StateMachine.class);
    }

    private static boolean isAbility(JavaClass type) {
        return isOwnAbility(type)
                || type.isEquivalentTo(NamedMachines.class)
                || (type.isInterface()
                        && type.getAllRawInterfaces().stream().anyMatch(MachineAbilitiesTest::isOwnAbility));
    }

    private static List<Path> mainSources() throws IOException {
        try (Stream<Path> folders = Files.walk(Path.of("src"), 2)) {
            List<Path> sources = new ArrayList<>();
            for (Path folder : folders.filter(one -> one.endsWith("java") && !one.startsWith("src/test"))
                    .toList()) {
                sources.addAll(sourcesIn(folder));
            }
            return sources;
        }
    }

    private static List<Path> sourcesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(".java")).toList();
        }
    }
}
