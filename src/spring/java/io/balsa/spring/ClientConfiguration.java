package io.balsa.spring;

import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.client.MachineClient;
import io.balsa.config.HttpClientSettings;
import java.util.List;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.util.ClassUtils;

/** Connects to a cluster elsewhere, unless the application has a node or a connection by now. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnMissingBean(value = BalsaClient.class, ignored = MachineClient.class)
final class ClientConfiguration {
    @Bean
    @Lazy(false)
    Connection balsa(LateSettings settings, ApplicationContext context) {
        BalsaProperties properties = settings.read();
        if (properties.mode() != Mode.CLIENT
                && ClassUtils.isPresent(NodeConfiguration.RAFT, context.getClassLoader())) {
            throw LateSettings.otherMode("a client", properties);
        }
        if (properties.mode() != Mode.CLIENT) {
            throw new StartFailure("The class path has Balsa's client, but no node. Set balsa.client.endpoints to the"
                    + " HTTP addresses of a cluster, or add io.balsa:balsa-core to run a node.");
        }
        properties.requireListOfEndpoints();
        requireKnown(properties);
        requireAddresses(properties);
        if (properties.automatic()) {
            requireNoMember(properties);
        }
        try {
            return Connection.open(properties.config());
        } catch (RuntimeException failure) {
            throw new StartFailure("its client", failure);
        }
    }

    /** A node reports unknown keys itself, but the client knows only its own section. */
    private static void requireKnown(BalsaProperties properties) {
        List<String> unknown = properties.unknown();
        if (!unknown.isEmpty()) {
            throw new StartFailure("Balsa cannot start its client:\n\n" + String.join("\n", unknown));
        }
    }

    /** Without endpoints, a client that has Pekko uses the addresses of the members. */
    private static void requireAddresses(BalsaProperties properties) {
        if (!HttpClientSettings.hasEndpoints(properties.config())
                && properties.describe(List.of("raft.peers", "raft.discovery")).isEmpty()) {
            throw new StartFailure("The client has no address of a cluster. Set balsa.client.endpoints. If a"
                    + " DynamicPropertyRegistrar sets it, that is too late for a bean that needs Balsa early, such as a"
                    + " servlet filter: use @DynamicPropertySource.");
        }
    }

    /** A member that became a client would take its vote from the cluster, and nothing would say so. */
    private static void requireNoMember(BalsaProperties properties) {
        List<String> member = properties.describe(BalsaProperties.MEMBER);
        if (!member.isEmpty()) {
            throw new StartFailure("The application has the settings of both a client and a member:\n\n"
                    + String.join("\n", properties.describe(List.of(BalsaProperties.ENDPOINTS))) + "\n"
                    + String.join("\n", member)
                    + "\n\nRemove those that do not apply, or set balsa.mode to node or client.");
        }
    }
}
