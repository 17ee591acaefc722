package io.balsa.spring;

import io.balsa.coordination.Coordination;
import java.util.List;
import java.util.concurrent.locks.Lock;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.ResolvableType;
import org.springframework.integration.context.IntegrationContextUtils;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;
import org.springframework.integration.leader.event.LeaderEventPublisher;
import org.springframework.integration.support.SmartLifecycleRoleController;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.ClassUtils;

/** The locks and the leader election of Spring Integration 6.5 and 7. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(LockRegistry.class)
final class IntegrationConfiguration {
    private static final String REGISTRY = "balsaLockRegistry";

    private static final List<String> OTHER_INITIATORS = List.of(
            "org.springframework.integration.support.leader.LockRegistryLeaderInitiator",
            "org.springframework.integration.zookeeper.leader.LeaderInitiator",
            "org.springframework.integration.hazelcast.leader.LeaderInitiator",
            "org.springframework.cloud.kubernetes.commons.leader.LeaderInitiator");

    @Bean(REGISTRY)
    @ConditionalOnMissingBean(LockRegistry.class)
    ExpirableLockRegistry balsaLockRegistry(Coordination shared) {
        return new BalsaLockRegistry(shared);
    }

    /**
     * Tells Spring that the registry is a {@code LockRegistry<Lock>}, where the interface is generic. The class cannot
     * say so, because version 6.5 would fail on its signature. Spring would otherwise inject it as a registry of any
     * kind of lock, and the first {@code obtain} would fail.
     */
    @Bean
    static BeanFactoryPostProcessor balsaLockRegistryType() {
        return beans -> {
            if (LockRegistry.class.getTypeParameters().length > 0
                    && beans.containsBeanDefinition(REGISTRY)
                    && beans.getBeanDefinition(REGISTRY) instanceof RootBeanDefinition definition) {
                definition.setTargetType(ResolvableType.forClassWithGenerics(ExpirableLockRegistry.class, Lock.class));
            }
        };
    }

    /** Spring Integration registers its own controller only when there is no bean of this name. */
    @Bean(IntegrationContextUtils.INTEGRATION_LIFECYCLE_ROLE_CONTROLLER)
    @ConditionalOnMissingBean(name = IntegrationContextUtils.INTEGRATION_LIFECYCLE_ROLE_CONTROLLER)
    static SmartLifecycleRoleController balsaRoleController() {
        return new RoleController();
    }

    /** An application with an initiator of its own has given its candidates to that one. */
    @Bean
    LeaderInitiator balsaLeaderInitiator(
            Coordination shared,
            ObjectProvider<Candidate> candidates,
            ObjectProvider<LeaderEventPublisher> publisher,
            ApplicationContext context,
            ConfigurableListableBeanFactory beans) {
        return new LeaderInitiator(
                shared,
                hasOtherInitiator(context)
                        ? List.of()
                        : candidates.orderedStream().toList(),
                publisher.getIfUnique(() -> new DefaultLeaderEventPublisher(context)),
                beans);
    }

    /** A condition would miss the initiator of a later auto-configuration, such as that of Spring Cloud Kubernetes. */
    private static boolean hasOtherInitiator(ApplicationContext context) {
        return OTHER_INITIATORS.stream()
                .filter(name -> ClassUtils.isPresent(name, context.getClassLoader()))
                .map(name -> ClassUtils.resolveClassName(name, context.getClassLoader()))
                .anyMatch(type ->
                        BeanFactoryUtils.beanNamesForTypeIncludingAncestors(context, type, true, false).length > 0);
    }
}
