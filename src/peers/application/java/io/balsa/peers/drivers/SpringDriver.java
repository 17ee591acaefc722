package io.balsa.peers.drivers;

import io.balsa.client.BalsaClient;
import io.balsa.coordination.Coordination;
import io.balsa.peers.interfaces.Target;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;

/** The beans of the starter. They are the Java API, except for the locks of Spring Integration. */
final class SpringDriver extends JavaDriver {
    private final LockRegistry<?> locks;

    @EnableAutoConfiguration
    static class Application {}

    private SpringDriver(ApplicationContext context) {
        super(context.getBean(BalsaClient.class), context.getBean(Coordination.class));
        this.locks = context.getBean(LockRegistry.class);
    }

    static SpringDriver start(Target target) {
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
        SpringApplicationBuilder application = new SpringApplicationBuilder(Application.class)
                .bannerMode(Banner.Mode.OFF)
                .properties("balsa.client.endpoints=" + target.url());
        if (target.tls()) {
            application.properties("balsa.tls.secret-file=" + Target.SECRET);
        }
        return new SpringDriver(application.run());
    }

    @Override
    public boolean lock(String name) throws InterruptedException {
        Lock lock = locks.obtain(name);
        boolean isHeld = lock.tryLock(WAIT.toSeconds(), TimeUnit.SECONDS);
        lock.unlock();
        return isHeld;
    }
}
