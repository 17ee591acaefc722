package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** {@link DynamicPropertySource} is early enough for the mode, and for a bean that needs Balsa early. */
@SpringJUnitConfig({LateSettingsTest.EarlyUser.class, BalsaAutoConfiguration.class})
@DirtiesContext
final class DynamicPropertySourceTest {
    @DynamicPropertySource
    static void endpoints(DynamicPropertyRegistry registry) {
        String endpoint = "http://" + Apps.address();
        registry.add("balsa.client.endpoints", () -> endpoint);
    }

    @Test
    void endpointsGiveAClient(@Autowired BalsaClient client) {
        assertThat(client).isInstanceOf(Connection.class);
    }
}
