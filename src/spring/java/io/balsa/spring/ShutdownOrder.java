package io.balsa.spring;

import io.balsa.client.BalsaClient;
import io.balsa.coordination.Coordination;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/**
 * Lets schedulers and executors end before Balsa. Spring ends a bean before those that it was given, but a scheduler is
 * given none of the beans that its tasks use. One that awaits its tasks does so while the beans are destroyed, and
 * these tasks must still be able to release their locks.
 *
 * <p>Also lets no {@code @Scheduled} job begin once the context closes. Spring waits for the jobs that run when it
 * stops the scheduler, but still begins one that is due just afterwards, and then interrupts it. That job would take
 * its tick away from the other instances, and not finish it.
 */
final class ShutdownOrder implements SmartInitializingSingleton, ApplicationListener<ContextClosedEvent> {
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

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext().getAutowireCapableBeanFactory().equals(beans)) {
            beans.getBeansOfType(ScheduledTaskHolder.class, false, false).values().stream()
                    .flatMap(holder -> holder.getScheduledTasks().stream())
                    .forEach(task -> task.cancel(false));
        }
    }

    private List<String> names(Class<?> one, Class<?> other) {
        return Stream.of(one, other)
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, false, false)))
                .toList();
    }
}
