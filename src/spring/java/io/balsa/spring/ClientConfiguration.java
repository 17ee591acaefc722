package io.balsa.spring;

import io.balsa.client.Connection;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** Connects to a cluster elsewhere, unless the application has a node or a connection by now. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnMissingBean(value = Connection.class, type = NodeConfiguration.RAFT)
final class ClientConfiguration {
    @Bean
    @Lazy(false)
    Connection balsa(Environment environment) {
        BalsaProperties properties = BalsaProperties.of(environment);
        if (properties.mode() != Mode.CLIENT) {
            throw new StartFailure("The class path has Balsa's client, but no node. Set balsa.client.endpoints to the"
                    + " HTTP addresses of a cluster, or add io.balsa:balsa-core to run a node.");
        }
        try {
            return Connection.open(properties.config());
        } catch (RuntimeException failure) {
            throw new StartFailure("its client", failure);
        }
    }
}
