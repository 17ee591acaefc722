package io.balsa.spring;

import io.balsa.Raft;
import io.balsa.client.BalsaClient;
import io.balsa.client.MachineClient;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.StateMachine;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.ConfigurableEnvironment;

/** Runs a node in the application. No other configuration leads to a class that the client without Pekko lacks. */
@Configuration(proxyBeanMethods = false)
@InMode({Mode.NODE, Mode.DEVELOPMENT})
@ConditionalOnClass(name = NodeConfiguration.RAFT)
@ConditionalOnMissingBean(value = BalsaClient.class, ignored = MachineClient.class)
final class NodeConfiguration {
    static final String RAFT = "io.balsa.Raft";

    /** Never lazy: the other members need the vote of this node, whether the application uses it or not. */
    @Bean
    @Lazy(false)
    ApplicationNode balsaNode(
            LateSettings settings,
            ConfigurableEnvironment environment,
            ObjectProvider<StateMachine> machine,
            ApplicationContext context) {
        BalsaProperties properties = settings.read();
        if (properties.mode() == Mode.CLIENT) {
            throw LateSettings.otherMode("a node", properties);
        }
        return ApplicationNode.start(properties, environment, machine.getIfAvailable(KeyValueMachine::new), context);
    }

    /** {@link ApplicationNode} closes it. */
    @Bean(destroyMethod = "")
    Raft balsa(ApplicationNode node) {
        return node.raft();
    }

    @Bean
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    NodeAvailability applicationAvailability(ObjectProvider<ApplicationNode> node) {
        return new NodeAvailability(node);
    }
}
