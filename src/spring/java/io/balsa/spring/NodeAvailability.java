package io.balsa.spring;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Spring Boot's liveness and readiness, with the node in them. Events alone would not do: at the end of its start, Boot
 * publishes that the application is alive and ready, whatever was published before.
 *
 * <p>The application is not ready until its node has been ready once, so that a rolling restart waits for each node.
 * After that it is ready unless the node has failed, or the cluster goes on without it. An outage of the cluster leaves
 * readiness alone, because it would take all instances out of service at once.
 */
final class NodeAvailability extends ApplicationAvailabilityBean {
    private static final Duration BETWEEN_CHECKS = Duration.ofSeconds(1);

    private final ObjectProvider<ApplicationNode> provider;
    private volatile ApplicationNode node;
    private volatile boolean hasBeenReady;
    private volatile boolean leftBehind;
    private CompletableFuture<Void> check = CompletableFuture.completedFuture(null);
    private long checkedAt = System.nanoTime();

    /** @param provider is asked late, because Spring creates this listener for its first event */
    NodeAvailability(ObjectProvider<ApplicationNode> provider) {
        this.provider = provider;
    }

    @Override
    public <S extends AvailabilityState> S getState(Class<S> type) {
        S published = super.getState(type);
        if (LivenessState.CORRECT.equals(published) && node().failure().isPresent()) {
            return type.cast(LivenessState.BROKEN);
        }
        if (ReadinessState.ACCEPTING_TRAFFIC.equals(published) && !isReady()) {
            return type.cast(ReadinessState.REFUSING_TRAFFIC);
        }
        return published;
    }

    private boolean isReady() {
        if (!hasBeenReady && node().isReady()) {
            hasBeenReady = true;
        }
        return hasBeenReady && node().failure().isEmpty() && !wasLeftBehind(node());
    }

    /** Returns the result of the last check, and begins the next. A program may ask for each request that it serves. */
    private synchronized boolean wasLeftBehind(ApplicationNode running) {
        if (check.isDone() && System.nanoTime() - checkedAt >= BETWEEN_CHECKS.toNanos()) {
            checkedAt = System.nanoTime();
            check = running.isLeftBehind().thenAccept(left -> leftBehind = left).toCompletableFuture();
        }
        return leftBehind;
    }

    private ApplicationNode node() {
        if (node == null) {
            node = provider.getObject();
        }
        return node;
    }
}
