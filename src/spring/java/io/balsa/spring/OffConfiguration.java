package io.balsa.spring;

import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.core.env.Environment;

/** Does the work of {@link LateSettings} where {@code balsa.mode=off} has left all other beans out. */
@AutoConfiguration
@InMode(Mode.OFF)
final class OffConfiguration implements BeanFactoryInitializer<ListableBeanFactory>, SmartInitializingSingleton {
    private final Environment environment;

    OffConfiguration(Environment environment) {
        this.environment = environment;
    }

    /** Runs before a bean of the application can fail for want of a {@code Coordination}. */
    @Override
    public void initialize(ListableBeanFactory beans) {
        requireOff();
    }

    /** The initializer that calls the registrars may follow this one. */
    @Override
    public void afterSingletonsInstantiated() {
        requireOff();
    }

    private void requireOff() {
        BalsaProperties now = BalsaProperties.of(environment);
        if (now.mode() != Mode.OFF) {
            throw LateSettings.otherMode("balsa.mode=off", now);
        }
    }
}
