package io.balsa.sim.sets;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.UnavailableException;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;

/** Numbers the commands of one kind, and keeps what their programs were told. */
final class Calls {
    private final Set<Long> acknowledged = new TreeSet<>();
    private final Set<Long> refused = new TreeSet<>();
    private long last;

    long begin() {
        return ++last;
    }

    void end(long call, Throwable failure) {
        if (failure == null) {
            acknowledged.add(call);
        } else if (failure instanceof UnavailableException) {
            refuse(call);
        }
    }

    /** Notes that a program was told that its command had no effect. */
    void refuse(long call) {
        refused.add(call);
    }

    Set<Long> acknowledged() {
        return new TreeSet<>(acknowledged);
    }

    long unacknowledged() {
        return last - acknowledged.size();
    }

    /** Returns how many may have been applied. */
    long notRefused() {
        return last - refused.size();
    }

    void requireExplained(String what, Collection<Long> applied) {
        assertThat(applied)
                .as("%s: nothing is applied twice, and nothing acknowledged is lost", what)
                .doesNotHaveDuplicates()
                .containsAll(acknowledged);
        assertThat(applied).as("%s: nothing refused is applied", what).noneMatch(refused::contains);
    }
}
