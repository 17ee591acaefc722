package io.balsa.example;

import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.NextVersion;
import java.util.Optional;

public final class WorkQueueV2 extends NextVersion<WorkQueueV2.State> {
    public record State(WorkQueue.Jobs jobs, String owner) {}

    public record Dead(long id, String task, Optional<String> owner) {}

    public record Assign(String owner) implements Command<Void> {}

    public WorkQueueV2() {
        super(new WorkQueue(), jobs -> new State(jobs, ""), State::jobs, (s, jobs) -> new State(jobs, s.owner));
    }

    @Override
    protected Handlers<State> handlers() {
        return newHandlers()
                .onCommand(Assign.class, (s, assign) -> Effect.persist(new State(s.jobs, assign.owner)))
                .mapEvents(
                        WorkQueue.Dead.class, Dead.class, (s, e) -> new Dead(e.id(), e.task(), Optional.of(s.owner)));
    }
}
