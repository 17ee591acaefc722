package io.balsa.spring;

import io.balsa.threads.LogText;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.integration.endpoint.AbstractEndpoint;
import org.springframework.integration.endpoint.AbstractPollingEndpoint;
import org.springframework.integration.endpoint.MessageProducerSupport;
import org.springframework.integration.support.SmartLifecycleRoleController;

/**
 * The endpoints of one role, which must take no new message once a term has ended. Spring Integration alone stops them
 * only when {@code OnRevokedEvent} reaches its controller, and then one after the other.
 */
final class RoleEndpoints {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderInitiator.class);

    /** How long the endpoints may take to stop in the order of their phases. */
    private static final Duration IN_ORDER = Duration.ofMillis(100);

    /** How much longer a slow endpoint may keep the candidate from hearing that its term has ended. */
    private static final Duration AT_ONCE = Duration.ofSeconds(1);

    private final String role;
    private final ListableBeanFactory beans;

    /** The {@code maxMessagesPerPoll} of each poller that is paused. */
    private final Map<AbstractPollingEndpoint, Long> paused = new ConcurrentHashMap<>();

    RoleEndpoints(String role, ListableBeanFactory beans) {
        this.role = role;
        this.beans = beans;
    }

    /** Keeps the context from starting the endpoints on every instance. */
    void leaveToLeader() {
        beans.getBeansOfType(AbstractEndpoint.class, false, false).forEach((name, endpoint) -> {
            if (role.equals(endpoint.getRole()) && endpoint.isAutoStartup()) {
                LOG.info("{} has the role {}, so it starts only on the leader", name, role);
                endpoint.setAutoStartup(false);
            }
        });
    }

    /** An explicit {@code start} of the context starts endpoints without {@code autoStartup} too. */
    void stopIfRunning() {
        if (all(AbstractEndpoint.class).anyMatch(AbstractEndpoint::isRunning)) {
            await(stop());
        }
    }

    /** Lets the pollers take messages again when they are started. */
    void release() {
        paused.forEach((poller, most) -> {
            if (poller.getMaxMessagesPerPoll() == 0) {
                poller.setMaxMessagesPerPoll(most);
            }
        });
        paused.clear();
    }

    /** Waits about a second at most. The result completes when the endpoints have stopped; a handler may still run. */
    CompletableFuture<Void> stop() {
        all(AbstractPollingEndpoint.class).forEach(this::hold);
        CompletableFuture<Void> stopped = inOwnThread(() -> beans.getBeanProvider(SmartLifecycleRoleController.class)
                .forEach(controller -> controller.stopLifecyclesInRole(role)));
        if (Waits.uninterruptibly(stopped, IN_ORDER)) {
            return stopped;
        }
        // An endpoint that is slow to stop must not keep the other sources of messages running.
        CompletableFuture<Void> all = all(MessageProducerSupport.class)
                .map(source -> inOwnThread(source::stop))
                .reduce(stopped, CompletableFuture::allOf);
        Waits.uninterruptibly(all, AT_ONCE);
        return all;
    }

    /** A stopped poller goes on to its {@code maxMessagesPerPoll}, and its executor runs the polls that it has. */
    private void hold(AbstractPollingEndpoint poller) {
        long most = poller.getMaxMessagesPerPoll();
        if (most != 0) {
            paused.put(poller, most);
            poller.setMaxMessagesPerPoll(0);
        }
    }

    private <T extends AbstractEndpoint> Stream<T> all(Class<T> type) {
        return beans.getBeansOfType(type, false, false).values().stream()
                .filter(endpoint -> role.equals(endpoint.getRole()));
    }

    private CompletableFuture<Void> inOwnThread(Runnable stop) {
        return CompletableFuture.runAsync(stop, work -> {
            Thread thread = new Thread(work, "stop of " + role);
            thread.setDaemon(true);
            thread.start();
        });
    }

    /** An endpoint may take as long as {@code onRevoked} may: a lost session or a shutdown does not wait for it. */
    void await(CompletableFuture<Void> stop) {
        try {
            stop.get();
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException failure) {
            LOG.warn("an endpoint of the role {} has failed to stop", role, LogText.escaped(failure.getCause()));
        }
    }
}
