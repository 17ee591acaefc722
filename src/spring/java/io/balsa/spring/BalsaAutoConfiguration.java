package io.balsa.spring;

import io.balsa.client.BalsaClient;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.shedlock.BalsaLockProvider;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/**
 * Gives an application a node or a client, a {@link Coordination}, and the adapters for the libraries that it has. Each
 * bean is left out when the application has its own. {@code balsa.mode=off} leaves all of them out.
 */
@AutoConfiguration(before = ApplicationAvailabilityAutoConfiguration.class)
@InMode({Mode.NODE, Mode.DEVELOPMENT, Mode.CLIENT})
@Import({
    LateSettings.class,
    NodeConfiguration.class,
    ClientConfiguration.class,
    MetricsConfiguration.class,
    HealthConfiguration.class,
    IntegrationConfiguration.class
})
public final class BalsaAutoConfiguration {
    BalsaAutoConfiguration() {}

    /** The parameter has the name of the bean, which decides when the application has clients of named machines too. */
    @Bean
    @ConditionalOnMissingBean
    Coordination balsaCoordination(BalsaClient balsa) {
        return Coordination.of(balsa);
    }

    @Bean
    static SetClients balsaSetClients(Environment environment) {
        return new SetClients(environment);
    }

    @Bean
    @Lazy(false)
    ShutdownOrder balsaShutdownOrder(ConfigurableListableBeanFactory beans) {
        return new ShutdownOrder(beans);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockProvider.class)
    static class ShedLock {
        @Bean
        @ConditionalOnMissingBean
        LockProvider balsaLockProvider(Coordination shared) {
            return new BalsaLockProvider(shared);
        }
    }
}
