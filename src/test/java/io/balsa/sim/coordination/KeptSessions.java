package io.balsa.sim.coordination;

import io.balsa.client.KeptSession;
import io.balsa.coordination.Coordination;
import io.balsa.sim.cluster.ProgramProcess;
import io.balsa.sim.coordination.ObservedMachine.Step;
import io.balsa.sim.runtime.Violation;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The sessions that programs keep alive. A {@link Coordination} hides its session, so this class reads its fields. */
final class KeptSessions {
    private final List<User> users = new ArrayList<>();
    private long ended;

    /** @param current the session of each group, as soon as it is open */
    private record User(Map<?, ?> current, ProgramProcess process) {}

    /** A session, and the process that keeps it. */
    record Kept(KeptSession session, ProgramProcess process) {}

    void add(Coordination shared, ProgramProcess process) {
        users.add(new User((Map<?, ?>) field(field(field(shared, "context"), "session"), "current"), process));
    }

    private static Object field(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException renamed) {
            throw new LinkageError("the session of a Coordination is no longer in the field " + name, renamed);
        }
    }

    /** Returns a session, unless its program has replaced it because it was no longer alive. */
    Optional<Kept> find(long id) {
        return users.stream()
                .flatMap(user -> user.current().values().stream()
                        .map(opening -> (CompletableFuture<?>) opening)
                        .filter(opening -> opening.isDone() && !opening.isCompletedExceptionally())
                        .map(opened -> new Kept((KeptSession) opened.join(), user.process())))
                .filter(kept -> kept.session().id() == id)
                .findFirst();
    }

    /** Sessions that have ended while they owned something. */
    long ended() {
        return ended;
    }

    /**
     * The cluster has ended a session that owned something. Its program must know already that the session is lost or
     * closed.
     */
    void checkEnd(Step step) {
        ended++;
        if (find(step.origin().session())
                .filter(kept -> kept.session().isAlive())
                .isPresent()) {
            throw new Violation("A session that is renewed in time does not end", step + ", which is alive");
        }
    }
}
