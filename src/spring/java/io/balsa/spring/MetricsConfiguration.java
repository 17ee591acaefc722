package io.balsa.spring;

import io.balsa.monitor.HistogramExporter;
import io.micrometer.core.instrument.MeterRegistry;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Puts the metrics of the starter's node into the registries of the application. */
@Configuration(proxyBeanMethods = false)
final class MetricsConfiguration {
    private static final String NODE = "balsaNode";

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    @ConditionalOnBean(name = NODE)
    static class Micrometer {
        @Bean
        NodeMeterBinder balsaMeterBinder(ApplicationNode node) {
            return new NodeMeterBinder(node);
        }
    }

    /** Micrometer takes no buckets that are counted elsewhere, so the histograms go to Prometheus directly. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(PrometheusRegistry.class)
    @ConditionalOnBean(name = NODE)
    static class Prometheus {
        @Bean
        SmartInitializingSingleton balsaHistograms(ApplicationNode node, ObjectProvider<PrometheusRegistry> registry) {
            return () -> registry.ifUnique(own ->
                    new HistogramExporter(node.target(), own).register(node.measures(), node.shards()::measures));
        }
    }
}
