package io.balsa.spring;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.support.SmartLifecycleRoleController;

/**
 * Spring Integration's controller of roles, which ignores the events of a term that is over. An event arrives late
 * behind a slow listener, and an executor of the application may deliver events in any order.
 */
final class RoleController extends SmartLifecycleRoleController {
    /** For each role, the term for which its endpoints were last started. Also the lock of that role. */
    private final Map<String, AtomicReference<LeaderContext>> started = new ConcurrentHashMap<>();

    @Override
    public void onApplicationEvent(AbstractLeaderEvent event) {
        if (!(event.getContext() instanceof LeaderContext term)) {
            super.onApplicationEvent(event);
            return;
        }
        AtomicReference<LeaderContext> last = started.computeIfAbsent(term.getRole(), role -> new AtomicReference<>());
        synchronized (last) {
            if (event instanceof OnGrantedEvent && term.isLeader()) {
                last.set(term);
                startLifecyclesInRole(term.getRole());
            }
            // The term may also have ended during the start.
            if (term.equals(last.get()) && !term.isLeader()) {
                stopLifecyclesInRole(term.getRole());
            }
        }
    }
}
