package io.balsa.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.mock.env.MockEnvironment;

/** Spring merges the members of all sources, and no cluster is founded with those that were meant to be replaced. */
@ExtendWith(OutputCaptureExtension.class)
final class FoundersTest {
    @TempDir
    private Path data;

    private final MockEnvironment environment = new MockEnvironment();
    private int port = 7050;

    /** Adds a source above the others. A name that ends with {@code yml} gives a file, any other one variables. */
    private void source(String name, String members) throws IOException {
        Map<String, Object> variables = new HashMap<>();
        StringBuilder yaml = new StringBuilder("balsa.peers:\n");
        for (String member : members.split(" ", -1)) {
            String address = "127.0.0.1:" + ++port;
            variables.put("BALSA_PEERS_" + member, address);
            yaml.append("  " + member + ": " + address + "\n");
        }
        environment
                .getPropertySources()
                .addFirst(
                        name.endsWith("yml")
                                ? new YamlPropertySourceLoader()
                                        .load(
                                                name,
                                                new ByteArrayResource(
                                                        yaml.toString().getBytes(UTF_8), name))
                                        .get(0)
                                : new SystemEnvironmentPropertySource("systemEnvironment", variables));
    }

    private Settings settings() {
        environment
                .withProperty("balsa.cluster-id", "shop")
                .withProperty("balsa.node-id", "a")
                .withProperty("balsa.data-dir", data.toString());
        return NodeConfig.of(BalsaProperties.of(environment).config()).settings();
    }

    private void check() {
        Founders.check(settings(), BalsaProperties.of(environment).members(), false, environment);
    }

    @ParameterizedTest
    @CsvSource({"x y z, prod.yml, a b c", "x, prod.yml, a", "a y z, prod.yml, a b c", "x y z, variables, a b c"})
    void membersThatWereMeantToBeReplacedFoundNoCluster(String common, String source, String own) throws IOException {
        source("application.yml", common);
        source(source, own);

        assertThatThrownBy(this::check)
                .isInstanceOf(StartFailure.class)
                .hasMessageContainingAll("Spring merges", "application.yml", " a = 127.0.0.1:");
    }

    @ParameterizedTest
    @CsvSource({"a b c, five.yml, d e", "a, variables, b c", "a b c, variables, b", "a b c d e, three.yml, a b c"})
    void otherMergedMembersAreNamedInAWarning(String common, String source, String own, CapturedOutput output)
            throws IOException {
        source("application.yml", common);
        source(source, own);

        check();

        assertThat(output).contains("merged balsa.peers", " b = 127.0.0.1:");
    }

    @Test
    void aProfileThatNamesAllMembersIsNoMerge(CapturedOutput output) throws IOException {
        source("application.yml", "a");
        source("prod.yml", "a b c");

        check();

        assertThat(output).doesNotContain("merged");
    }

    @ParameterizedTest
    @CsvSource({"off, true", "on, false"})
    void aNodeThatFoundsNothingStarts(String join, boolean hasData, CapturedOutput output) throws IOException {
        source("application.yml", "x y z");
        source("prod.yml", "a b c");
        environment.setProperty("balsa.join", join);
        if (hasData) {
            Files.createFile(Files.createDirectories(settings().dataDir()).resolve("identity.json"));
        }

        check();

        assertThat(output).doesNotContain("merged");
    }

    @ParameterizedTest
    @CsvSource({
        "DYNO, web.1, HEROKU",
        "VCAP_APPLICATION, {}, CLOUD_FOUNDRY",
        "NOMAD_ALLOC_ID, 1, NOMAD",
        "AWS_EXECUTION_ENV, AWS_ECS_FARGATE, AWS_",
        "K_SERVICE, shop, K_SERVICE",
        "spring.main.cloud-platform, kubernetes, KUBERNETES"
    })
    void theOnlyMemberAtALoopbackAddressMustBeAskedForOnAPlatform(String name, String value, String platform)
            throws IOException {
        source("application.yml", "a");
        check();

        environment.setProperty(name, value);

        assertThatThrownBy(this::check).hasMessageContainingAll("cluster of one", platform, "balsa.development=on");
        Founders.check(settings(), List.of(), true, environment);
    }

    @Test
    void aPodIsOnAPlatformEvenIfBootIsToldToIgnoreIt() throws IOException {
        source("application.yml", "a");
        environment.setProperty("spring.main.cloud-platform", "none");
        Map<String, Object> pod = Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", "1");
        environment.getPropertySources().addFirst(new SystemEnvironmentPropertySource("systemEnvironment", pod));

        assertThatThrownBy(this::check).hasMessageContaining("KUBERNETES");
    }

    @Test
    void theProfileOfAnApplicationDoesNotReplaceItsMembers() throws IOException {
        Files.writeString(data.resolve("application.yml"), "balsa.peers.local: " + Apps.address());
        Files.writeString(data.resolve("application-prod.yml"), "balsa.peers.a: " + Apps.address());

        assertThatThrownBy(() -> Apps.application()
                        .profiles("prod")
                        .properties("balsa.cluster-id=shop", "balsa.node-id=a", "balsa.data-dir=" + data)
                        .run("--spring.config.location=" + data + "/")
                        .close())
                .rootCause()
                .hasMessageContainingAll("Spring merges", "application-prod.yml", " local = ");
    }
}
