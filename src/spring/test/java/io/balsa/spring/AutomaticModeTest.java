package io.balsa.spring;

import static io.balsa.spring.Apps.assertReport;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.client.MachineClient;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** An application that was meant for a cluster never becomes a development node, and a member never a client. */
@Tag("long")
final class AutomaticModeTest {
    private static final String ENDPOINT = "http://" + Apps.address();
    private static final String WAY_OUT = "balsa.mode=development";
    private static final Map<String, Object> POD =
            Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", "1");

    @AutoConfiguration(after = BalsaAutoConfiguration.class)
    static class LateClient {
        @Bean
        BalsaClient late() {
            return connection();
        }
    }

    static Connection connection() {
        return Connection.open(ConfigFactory.parseMap(Map.of("raft.client.endpoints", ENDPOINT)));
    }

    private static ApplicationContextRunner withVariables(Map<String, Object> variables) {
        return Apps.starter()
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new SystemEnvironmentPropertySource("systemEnvironment", variables)));
    }

    private static ApplicationContextRunner client() {
        return withVariables(Map.of("RAFT_CLIENT_ENDPOINTS", ENDPOINT));
    }

    @ParameterizedTest
    @ValueSource(strings = {"auto", "client"})
    void aBeanThatIsDeclaredAsABalsaClientIsTheOnlyOne(String mode) {
        Apps.starter()
                .withPropertyValues("balsa.mode=" + mode)
                .withBean("own", BalsaClient.class, AutomaticModeTest::connection)
                .run(context -> assertThat(context).hasSingleBean(BalsaClient.class));
    }

    @Test
    void theClientOfANamedMachineReplacesNothing() {
        try (Connection other = connection()) {
            client().withBean(MachineClient.class, () -> other.machine("orders"))
                    .run(context -> assertThat(context).hasSingleBean(Connection.class));
        }
    }

    @Test
    void noDevelopmentNodeStartsBesideTheClientOfALaterAutoConfiguration() {
        assertReport(Apps.starter().withConfiguration(AutoConfigurations.of(LateClient.class)), "bean late", WAY_OUT);
    }

    @ParameterizedTest
    @CsvSource({
        "balsa.client.endpoints, ''",
        "balsa.client.token, secret",
        "balsa.client.token-file, /token",
        "balsa.tls.trust-store, /trust"
    })
    void aPartOfTheSettingsForAClusterStartsNoDevelopmentNode(String name, String value) {
        assertReport(Apps.starter().withPropertyValues(name + "=" + value), name + " is ", WAY_OUT);
    }

    @ParameterizedTest
    @CsvSource({
        "BALSA_CLIENT_ENDPOINTS, '', balsa.client.endpoints is empty",
        "BALSA_CLIENT_ENDPOINT, x, Did you mean BALSA_CLIENT_ENDPOINTS?",
        "BALSA_CLIENT_ENDPOINTS_FILE, x, Did you mean BALSA_CLIENT_ENDPOINTS?",
        "SPRING_BALSA_CLIENT_ENDPOINTS, x, Did you mean BALSA_CLIENT_ENDPOINTS?",
        "BALSA_ENDPOINTS, x, Did you mean BALSA_CLIENT_ENDPOINTS?",
        "RAFT_ENDPOINTS, x, Did you mean RAFT_CLIENT_ENDPOINTS?",
        "RAFT_CLIENT_ENDPOINT, x, Did you mean RAFT_CLIENT_ENDPOINTS?",
        "BALSA_CLUSTR_ID, x, Did you mean BALSA_CLUSTER_ID?"
    })
    void anEmptyOrMisspeltVariableStartsNoDevelopmentNode(String name, String value, String problem) {
        assertReport(withVariables(Map.of(name, value)), problem, WAY_OUT);
    }

    @Test
    void outsideATestADevelopmentNodeMustBeAskedFor() {
        assertThatThrownBy(() -> startOutsideTheTest("balsa.mode=auto"))
                .rootCause()
                .isInstanceOf(StartFailure.class)
                .hasMessageContainingAll("not started by a test", "balsa.peers", "balsa.client.endpoints", WAY_OUT);

        startOutsideTheTest(WAY_OUT);
    }

    /** Uses a thread that has no test framework on its stack. */
    private static void startOutsideTheTest(String property) {
        CompletableFuture.runAsync(
                        () -> Apps.application().properties(property).run().close(), task -> new Thread(task).start())
                .orTimeout(Apps.LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    @Test
    void aTestInAPodGetsADevelopmentNode() {
        withVariables(POD).run(context -> assertThat(context).hasSingleBean(Raft.class));
    }

    @Test
    void aPodWithEndpointsIsAClient() {
        withVariables(POD)
                .withPropertyValues("balsa.client.endpoints=" + ENDPOINT)
                .run(context -> assertThat(context).hasSingleBean(Connection.class));
    }

    /** The first is in a {@code .env} file or a config tree, where Spring does not map the names of variables. */
    @ParameterizedTest
    @CsvSource({
        "BALSA_CLIENT_ENDPOINTS, balsa.client.endpoints",
        "spring.balsa.cluster-id, balsa.cluster-id",
        "raft.endpoints, balsa.client.endpoints"
    })
    void aPropertyThatIsNotReadStartsNoDevelopmentNode(String name, String right) {
        assertReport(Apps.starter().withPropertyValues(name + "=x"), name + "  is not read. Did you mean " + right);
    }

    @Test
    void aMisspeltSystemPropertyStartsNoDevelopmentNode() {
        assertReport(Apps.starter().withSystemProperties("balsa.endpoints=x"), "Did you mean balsa.client.endpoints?");
    }

    @Test
    void aVariableWithoutThePrefixOfTheApplicationStartsNoDevelopmentNode() {
        StandardEnvironment environment = new StandardEnvironment();
        environment
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource(
                        "systemEnvironment", Map.of("BALSA_CLIENT_ENDPOINTS", ENDPOINT)));

        assertThatThrownBy(() -> Apps.application()
                        .environment(environment)
                        .environmentPrefix("shop")
                        .run()
                        .close())
                .rootCause()
                .hasMessageContaining("BALSA_CLIENT_ENDPOINTS  is not read. Does it lack the application's prefix?");
    }

    @ParameterizedTest
    @ValueSource(strings = {"balsa.client.endpoints[1]", "balsa.client.endpoints.first"})
    void endpointsThatAreNoListAreReported(String name) {
        assertReport(Apps.starter().withPropertyValues(name + "=" + ENDPOINT), "must be a list", name);
    }

    @Test
    void aVariableForOneEndpointOfAListIsReported() {
        assertReport(
                Apps.starter()
                        .withPropertyValues("balsa.client.endpoints=" + ENDPOINT)
                        .withInitializer(context -> context.getEnvironment()
                                .getPropertySources()
                                .addFirst(new SystemEnvironmentPropertySource(
                                        "systemEnvironment", Map.of("BALSA_CLIENT_ENDPOINTS_1", ENDPOINT)))),
                "must be a list",
                "BALSA_CLIENT_ENDPOINTS_1");
    }

    @ParameterizedTest
    @CsvSource({"'${URL:}', no address", "'${URL}', ${URL}", "'http://${CLUSTER_HOST}:8051', ${CLUSTER_HOST}"})
    void anEndpointWhosePlaceholderHasNoValueIsReported(String value, String problem) {
        Apps.starter()
                .withPropertyValues("balsa.client.endpoints[0]=" + value)
                .run(context -> assertThat(context).getFailure().hasMessageContaining(problem));
    }

    @Test
    void theVariablesOfOthersAndClientsOfNamedMachinesAllowADevelopmentNode() {
        try (Connection other = connection()) {
            withVariables(Map.of("BALSA_HOME", "/opt", "BALSA_PORT", "tcp://127.0.0.1:80", "BALSA_MODE", "auto"))
                    .withBean(MachineClient.class, () -> other.machine("orders"))
                    .run(context -> assertThat(context).hasSingleBean(Raft.class));
        }
    }

    @Test
    void aDevelopmentNodeThatWasAskedForIgnoresAllThat() {
        withVariables(Map.of("RAFT_ENDPOINTS", ENDPOINT, "RAFT_CLIENT_ENDPOINT", ENDPOINT, "DYNO", "web.1"))
                .withPropertyValues(WAY_OUT, "balsa.client.endpoints=", "balsa.client.token=t", "balsa.tls.enabled=on")
                .run(context -> assertThat(context).hasSingleBean(Raft.class));
    }

    @ParameterizedTest
    @CsvSource({"node-id, a", "join, on", "data-dir, /data", "discovery.count, 3"})
    void aMemberWithEndpointsIsAClientOnlyWhenItSaysSo(String name, String value) {
        ApplicationContextRunner member = client().withPropertyValues("balsa." + name + "=" + value);

        assertReport(member, "balsa." + name, "RAFT_CLIENT_ENDPOINTS", "balsa.mode");
        member.withPropertyValues("balsa.mode=client")
                .run(context -> assertThat(context).hasSingleBean(Connection.class));
    }

    @ParameterizedTest
    @CsvSource({
        "balsa.tls.truststor, trust-store",
        "balsa.clustr-id, cluster-id",
        "balsa.mod, mode",
        "balsa.tls, enabled"
    })
    void aClientReportsAnUnknownProperty(String name, String known) {
        assertReport(client().withPropertyValues(name + "=x"), name + "  ", known);
    }

    @Test
    void aClientAcceptsThePropertiesOfNodes() {
        client().withPropertyValues(
                        "balsa.cluster-id=shop",
                        "balsa.peers.a=" + Apps.address(),
                        "balsa.quota=off",
                        "balsa.node-dispatcher.fork-join-executor.parallelism-max=2",
                        "balsa.pekko.loglevel=INFO")
                .run(context -> assertThat(context).hasSingleBean(Connection.class));
    }
}
