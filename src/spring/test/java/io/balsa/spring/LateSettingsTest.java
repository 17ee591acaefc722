package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.test.context.DynamicPropertyRegistrar;
import org.springframework.test.context.support.DynamicPropertyRegistrarBeanInitializer;

/** A setting from a {@link DynamicPropertyRegistrar} counts, or the start fails with the cause. */
final class LateSettingsTest {
    private static final String ENDPOINT = "http://" + Apps.address();
    private static final String ENDPOINTS = "balsa.client.endpoints";

    /** Asks for Balsa before the registrars run, as a servlet filter does. */
    static final class EarlyUser implements BeanFactoryInitializer<ListableBeanFactory> {
        @Override
        public void initialize(ListableBeanFactory beans) {
            beans.getBean(Coordination.class);
        }
    }

    private static ApplicationContextRunner registering(ApplicationContextRunner runner, String name, String value) {
        return runner.withConfiguration(AutoConfigurations.of(OffConfiguration.class))
                .withBean(DynamicPropertyRegistrar.class, () -> registry -> registry.add(name, () -> value))
                .withBean(DynamicPropertyRegistrarBeanInitializer.class);
    }

    @ParameterizedTest
    @CsvSource({
        "auto, balsa.client.endpoints, http://127.0.0.1:1, client",
        "auto, balsa.mode, off, off",
        "client, balsa.mode, off, off",
        "client, balsa.mode, development, development",
        "off, balsa.mode, client, client"
    })
    void anotherModeIsRefusedWithTheCause(String early, String name, String value, String wanted) {
        Apps.assertReport(
                registering(Apps.starter().withPropertyValues("balsa.mode=" + early), name, value),
                "too late",
                "DynamicPropertyRegistrar",
                "Set balsa.mode=" + wanted);
    }

    @Test
    void offIsRefusedAlsoBesideAnOwnClientAndWithLazyBeans() {
        ApplicationContextRunner own = Apps.starter()
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .withBean(Connection.class, AutomaticModeTest::connection);

        Apps.assertReport(registering(own, "balsa.mode", "off"), "too late");
    }

    @Test
    void offThatStaysOffStarts() {
        registering(Apps.starter().withPropertyValues("balsa.mode=off"), ENDPOINTS, ENDPOINT)
                .run(context -> assertThat(context).doesNotHaveBean(Coordination.class));
    }

    @Test
    void theEndpointsOfAClientMayComeFromARegistrar() {
        registering(Apps.starter().withPropertyValues("balsa.mode=client"), ENDPOINTS, ENDPOINT)
                .run(context -> {
                    assertThat(context).hasSingleBean(Connection.class);
                    assertThat(context.getBean(LateSettings.class)
                                    .read()
                                    .config()
                                    .getList("raft.client.endpoints")
                                    .unwrapped())
                            .isEqualTo(List.of(ENDPOINT));
                });
    }

    @ParameterizedTest
    @CsvSource({ENDPOINTS, "cluster.url"})
    void aClientThatStartedBeforeTheRegistrarDoesNotStayWithTheOtherCluster(String name) {
        ApplicationContextRunner early = Apps.starter()
                .withPropertyValues(ENDPOINTS + "=${cluster.url:http://" + Apps.address() + "}")
                .withBean(EarlyUser.class);

        Apps.assertReport(registering(early, name, ENDPOINT), "too late", "@DynamicPropertySource");
    }

    @Test
    void aClientThatIsNeededBeforeItsEndpointsNamesTheCause() {
        ApplicationContextRunner early =
                Apps.starter().withPropertyValues("balsa.mode=client").withBean(EarlyUser.class);

        Apps.assertReport(registering(early, ENDPOINTS, ENDPOINT), "Set " + ENDPOINTS, "@DynamicPropertySource");
    }

    @Test
    @Tag("long")
    void aDevelopmentNodeThatStartedBeforeTheRegistrarDoesNotStay() {
        Apps.assertReport(
                registering(Apps.starter().withBean(EarlyUser.class), ENDPOINTS, ENDPOINT),
                "too late",
                "mode development");
    }

    @Test
    void aRandomValueIsNoLateOne() {
        try (var context =
                Apps.application().run("--" + ENDPOINTS + "=" + ENDPOINT, "--balsa.cluster-id=${random.uuid}")) {
            assertThat(context.getBeanNamesForType(Connection.class)).hasSize(1);
        }
    }
}
