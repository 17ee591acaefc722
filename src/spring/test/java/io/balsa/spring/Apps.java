package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testkit.ReservedPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.NestedExceptionUtils;

/** Starts applications for the tests, and waits for them. */
public final class Apps {
    /** The limit of each wait. */
    public static final Duration LIMIT = Duration.ofMinutes(2);

    private static final List<ReservedPort> PORTS = new CopyOnWriteArrayList<>();

    private Apps() {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Plain {}

    /** Returns a runner for contexts with the starter alone. */
    static ApplicationContextRunner starter() {
        return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(BalsaAutoConfiguration.class));
    }

    /** Returns a whole application without a web server, which finds the starter by itself. */
    static SpringApplicationBuilder application(Class<?>... more) {
        return new SpringApplicationBuilder(Plain.class)
                .sources(more)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false);
    }

    /** Requires that the start fails with a report of the starter that has these parts. */
    static void assertReport(ApplicationContextRunner runner, String... parts) {
        runner.run(context -> assertThat(NestedExceptionUtils.getMostSpecificCause(
                        assertThat(context).getFailure().actual()))
                .isInstanceOf(StartFailure.class)
                .hasMessageContainingAll(parts));
    }

    /** Returns the properties of the only node of a cluster that keeps its data. */
    public static String[] onlyNode(Path data) {
        return new String[] {
            "balsa.cluster-id=test",
            "balsa.node-id=a",
            "balsa.peers.a=" + address(),
            "balsa.data-dir=" + data,
            "balsa.development=on"
        };
    }

    public static String address() {
        return "127.0.0.1:" + port();
    }

    /** Returns a port that stays reserved as long as this process lives. */
    public static int port() {
        ReservedPort port = ReservedPort.take();
        PORTS.add(port);
        return port.number();
    }

    public static void await(String what, Callable<Boolean> condition) throws Exception {
        long begin = System.nanoTime();
        while (!condition.call()) {
            if (System.nanoTime() - begin > LIMIT.toNanos()) {
                throw new AssertionError("not within " + LIMIT + ": " + what);
            }
            TimeUnit.MILLISECONDS.sleep(20);
        }
    }
}
