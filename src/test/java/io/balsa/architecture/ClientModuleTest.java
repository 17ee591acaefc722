package io.balsa.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.balsa.protocol.AdminRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The sources in {@code src/client} use only each other, and the libraries that {@code balsa-client} has. */
@AnalyzeClasses(packages = "io.balsa", importOptions = Production.class)
final class ClientModuleTest {
    private static final Pattern LIBRARIES = Pattern.compile("(javax?|com\\.typesafe\\.config"
            + "|com\\.fasterxml\\.jackson\\.(core|annotation|databind|datatype\\.(jdk8|jsr310)))\\..*");

    @ArchTest
    static void theClientNeedsNothingOfTheCore(JavaClasses balsa) {
        List<JavaClass> client =
                balsa.stream().filter(ClientModuleTest::isInClient).toList();

        assertThat(client).hasSizeGreaterThan(100);
        assertThat(client.stream().flatMap(type -> type.getDirectDependenciesFromSelf().stream()))
                .filteredOn(dependency -> !isAllowed(dependency))
                .extracting(Dependency::getDescription)
                .isEmpty();
    }

    private static boolean isAllowed(Dependency dependency) {
        JavaClass used = dependency.getTargetClass().getBaseComponentType();
        String user = dependency.getOriginClass().getName();
        return used.isPrimitive()
                || isInClient(used)
                || LIBRARIES.matcher(used.getName()).matches()
                || (used.getName().startsWith("org.slf4j.") && user.equals("io.balsa.threads.Log$Slf4j"))
                || (used.getName().startsWith("org.bouncycastle.") && user.equals("io.balsa.tls.SecretAuthority"))
                || (used.getName().startsWith("net.javacrumbs.") && user.startsWith("io.balsa.coordination.shedlock."));
    }

    /** The module's POM copies one class from the core. */
    private static boolean isInClient(JavaClass type) {
        String file = type.getName().replaceFirst("\\$.*", "").replace('.', '/') + ".java";
        return type.isEquivalentTo(AdminRequest.Members.class) || Files.exists(Path.of("src/client/java", file));
    }
}
