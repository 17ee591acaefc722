package io.balsa.spring;

import io.balsa.client.BalsaClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds {@code balsa} to Actuator's health. Boot 4 has moved the classes for that to other packages. */
@Configuration(proxyBeanMethods = false)
final class HealthConfiguration {
    private static final String NAME = "balsaHealthIndicator";

    /** The rule of {@code ConditionalOnEnabledHealthIndicator}, which has moved too. */
    private static final String ENABLED =
            "${management.health.balsa.enabled:${management.health.defaults.enabled:true}}";

    private static HealthReport.Source source(ObjectProvider<HealthReport.Source> node, BalsaClient client) {
        return node.getIfAvailable(() -> () -> HealthReport.of(client));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    @ConditionalOnExpression(ENABLED)
    static class Boot3 {
        @Bean(NAME)
        @ConditionalOnMissingBean(name = NAME)
        HealthIndicator indicator(ObjectProvider<HealthReport.Source> node, BalsaClient balsa) {
            HealthReport.Source source = source(node, balsa);
            return () -> {
                HealthReport report = source.report();
                return (report.up() ? Health.up() : Health.down())
                        .withDetails(report.details())
                        .build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.health.contributor.HealthIndicator.class)
    @ConditionalOnExpression(ENABLED)
    static class Boot4 {
        @Bean(NAME)
        @ConditionalOnMissingBean(name = NAME)
        org.springframework.boot.health.contributor.HealthIndicator indicator(
                ObjectProvider<HealthReport.Source> node, BalsaClient balsa) {
            HealthReport.Source source = source(node, balsa);
            return () -> {
                HealthReport report = source.report();
                return org.springframework.boot.health.contributor.Health.status(report.up() ? "UP" : "DOWN")
                        .withDetails(report.details())
                        .build();
            };
        }
    }
}
