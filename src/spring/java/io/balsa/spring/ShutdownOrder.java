package io.balsa.spring;

import io.balsa.client.BalsaClient;
import io.balsa.coordination.Coordination;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.scheduling.TaskScheduler;

/**
 * Lets schedulers and executors end before Balsa. Spring ends a bean before those that it was given, but a scheduler is
 * given none of the beans that its tasks use. One that awaits its tasks does so while the beans are destroyed, and
 * these tasks must still be able to release their locks.
 */
final class ShutdownOrder implements SmartInitializingSingleton {
    private final ConfigurableListableBeanFactory beans;

    ShutdownOrder(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        List<String> executors = names(TaskScheduler.class, Executor.class);
        for (String balsa : names(Coordination.class, BalsaClient.class)) {
            executors.forEach(executor -> beans.registerDependentBean(balsa, executor));
        }
    }

    private List<String> names(Class<?> one, Class<?> other) {
        return Stream.of(one, other)
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, false, false)))
                .toList();
    }
}
