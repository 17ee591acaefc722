package io.balsa.spring;

import java.util.List;
import java.util.Optional;
import java.util.Set;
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
 * After that only a failure, a removal, or falling behind the leader ends it. An outage of the cluster leaves readiness
 * alone, because it would take all instances out of service at once.
 */
final class NodeAvailability extends ApplicationAvailabilityBean {
    /** The checks that do not fail on all nodes together. */
    private static final Set<String> OF_ONE_NODE = Set.of("applied", "admitted", "member");

    private final ObjectProvider<ApplicationNode> provider;
    private volatile ApplicationNode node;
    private volatile boolean hasBeenReady;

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
        Optional<List<String>> failed = node().failedChecks();
        if (failed.filter(List::isEmpty).isPresent()) {
            hasBeenReady = true;
        }
        return hasBeenReady
                && node().failure().isEmpty()
                && failed.orElse(List.of()).stream().noneMatch(OF_ONE_NODE::contains);
    }

    private ApplicationNode node() {
        if (node == null) {
            node = provider.getObject();
        }
        return node;
    }
}
