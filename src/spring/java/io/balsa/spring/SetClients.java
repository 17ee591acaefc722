package io.balsa.spring;

import io.balsa.client.BalsaClient;
import io.balsa.typed.TypedClient;
import java.util.Map;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AutowireCandidateQualifier;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Adds a {@link TypedClient} for each set of {@code balsa.shards}, with the set's name as its qualifier. An
 * application that has such a bean of its own gets none, because its injections would become ambiguous.
 */
final class SetClients implements BeanFactoryPostProcessor {
    private final Environment environment;

    SetClients(Environment environment) {
        this.environment = environment;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        if (beans.getBeanNamesForType(TypedClient.class, true, false).length > 0
                || !(beans instanceof BeanDefinitionRegistry registry)) {
            return;
        }
        Binder.get(environment)
                .bind("balsa.shards", Bindable.mapOf(String.class, Object.class))
                .orElse(Map.of())
                .keySet()
                .forEach(set -> registry.registerBeanDefinition("balsaSet." + set, definition(set)));
    }

    private static RootBeanDefinition definition(String set) {
        RootBeanDefinition definition = new RootBeanDefinition(SetClients.class);
        definition.setFactoryMethodName("client");
        definition.setTargetType(TypedClient.class);
        definition.setAutowireMode(RootBeanDefinition.AUTOWIRE_CONSTRUCTOR);
        definition.getConstructorArgumentValues().addIndexedArgumentValue(1, set);
        definition.addQualifier(new AutowireCandidateQualifier(Qualifier.class, set));
        definition.setLazyInit(true);
        return definition;
    }

    /** The parameter has the name of the bean, which decides when the application has several clients. */
    static TypedClient client(BalsaClient balsa, String set) {
        return TypedClient.ofSet(balsa, set);
    }
}
