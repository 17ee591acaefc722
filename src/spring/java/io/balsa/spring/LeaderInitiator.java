package io.balsa.spring;

import io.balsa.coordination.Coordination;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.SmartLifecycle;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.event.LeaderEventPublisher;

/**
 * Lets each {@link Candidate} of the application take part in the election of its role, while the context runs.
 *
 * <p>Spring Integration's {@code LockRegistryLeaderInitiator} works with the registry too. But it looks at its lock
 * only twice a second, and not while {@code onGranted} runs, so it may revoke a leader after the next one has begun.
 */
final class LeaderInitiator implements SmartLifecycle, SmartInitializingSingleton {
    /** That of Spring Integration's own initiators: late at the start, and early at the end. */
    private static final int PHASE = Integer.MAX_VALUE - 1000;

    private final Map<String, RoleEndpoints> roles = new HashMap<>();
    private final List<RoleCandidacy> candidacies;
    private volatile boolean running;

    LeaderInitiator(
            Coordination shared, List<Candidate> candidates, LeaderEventPublisher events, ListableBeanFactory beans) {
        candidates.forEach(
                candidate -> roles.computeIfAbsent(candidate.getRole(), role -> new RoleEndpoints(role, beans)));
        this.candidacies = candidates.stream()
                .map(candidate -> new RoleCandidacy(
                        shared.election(candidate.getRole()), candidate, events, roles.get(candidate.getRole())))
                .toList();
    }

    @Override
    public void afterSingletonsInstantiated() {
        roles.values().forEach(RoleEndpoints::leaveToLeader);
    }

    @Override
    public void start() {
        if (!running) {
            roles.values().forEach(RoleEndpoints::stopIfRunning);
        }
        running = true;
        candidacies.forEach(RoleCandidacy::join);
    }

    /** Returns when the leaders have been revoked, or after five seconds for each. */
    @Override
    public void stop() {
        running = false;
        candidacies.forEach(RoleCandidacy::leave);
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
