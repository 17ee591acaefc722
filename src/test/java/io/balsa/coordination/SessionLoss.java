package io.balsa.coordination;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.InMemoryMachines;
import io.balsa.client.SessionLostException;

/** Loses sessions without waiting for a renewal, so that tests can have a time to live that no busy machine exceeds. */
final class SessionLoss {
    private SessionLoss() {}

    /** Ends all sessions in the cluster, and lets a program that has one learn it. */
    static void cause(InMemoryMachines cluster, Coordination program) {
        cluster.endSessions();
        assertThatThrownBy(() -> program.map("any").putWhileAlive("key", "value"))
                .isInstanceOf(SessionLostException.class);
    }
}
