package io.balsa.example;

import com.fasterxml.jackson.datatype.pcollections.PCollectionsModule;
import io.balsa.typed.Codecs;
import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.Query;
import io.balsa.typed.TypedMachine;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeSet;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

public final class WorkQueue extends TypedMachine<WorkQueue.Jobs> {
    private static final Codecs CODECS = Codecs.jackson(new PCollectionsModule());

    public record Add(String task, Duration timeout) implements Command<Long> {}

    public record Claim(Duration patience) implements Command<Optional<Job>> {}

    public record Finish(long id, int attempt) implements Command<Boolean> {}

    public record Backlog() implements Query<Integer> {}

    public record Job(long id, String task, Duration timeout, int attempt) {}

    public record Dead(long id, String task) {}

    record TimedOut(long id) {}

    record Claimed(Job job, long session) {}

    public record Jobs(PVector<Job> ready, PMap<Long, Claimed> claimed, long bytes) {}

    @Override
    protected Codecs codecs() {
        return CODECS;
    }

    @Override
    protected Jobs emptyState() {
        return new Jobs(TreePVector.empty(), HashTreePMap.empty(), 0);
    }

    @Override
    protected Handlers<Jobs> handlers() {
        return newHandlers()
                .onCommand(Add.class, WorkQueue::add)
                .onCommand(Claim.class, WorkQueue::claim)
                .onCommand(Finish.class, WorkQueue::finish)
                .onTimer(TimedOut.class, WorkQueue::timedOut)
                .onSessionEnded(Claim.class, WorkQueue::workerDied)
                .emits(Dead.class)
                .onQuery(Backlog.class, (jobs, query) -> jobs.ready.size() + jobs.claimed.size())
                .readyWhen(Backlog.class, (jobs, query) -> jobs.ready.isEmpty() && jobs.claimed.isEmpty())
                .sized(Jobs::bytes, command -> command instanceof Add);
    }

    private static Effect<Jobs, Long> add(Jobs jobs, Add add, Origin origin) {
        return enqueue(jobs, new Job(origin.index(), add.task, add.timeout, 1)).thenReply(origin.index());
    }

    private static Effect<Jobs, Optional<Job>> claim(Jobs jobs, Claim claim, Origin origin) {
        if (jobs.ready.isEmpty()) {
            return Effect.stash("workers", claim.patience, Optional.empty());
        }
        Job job = jobs.ready.get(0);
        PMap<Long, Claimed> claimed = jobs.claimed.plus(job.id, new Claimed(job, origin.session()));
        return Effect.persist(new Jobs(jobs.ready.minus(0), claimed, jobs.bytes))
                .thenStartTimer("job-" + job.id, new TimedOut(job.id), job.timeout)
                .thenReply(Optional.of(job));
    }

    private static Effect<Jobs, Boolean> finish(Jobs jobs, Finish finish) {
        Claimed claimed = jobs.claimed.get(finish.id);
        if (claimed == null || claimed.job.attempt != finish.attempt) {
            return Effect.reply(false);
        }
        return Effect.persist(without(jobs, claimed.job))
                .thenCancelTimer("job-" + finish.id)
                .thenReply(true);
    }

    private static Effect<Jobs, Void> timedOut(Jobs jobs, TimedOut timer) {
        Job job = jobs.claimed.get(timer.id).job;
        return job.attempt < 3
                ? enqueue(without(jobs, job), new Job(job.id, job.task, job.timeout, job.attempt + 1))
                : Effect.persist(without(jobs, job)).thenEmit(new Dead(job.id, job.task));
    }

    private static Effect<Jobs, Void> workerDied(Jobs jobs, Origin origin) {
        Effect<Jobs, Void> effect = Effect.none();
        for (long id : new TreeSet<>(jobs.claimed.keySet())) {
            if (jobs.claimed.get(id).session == origin.session()) {
                effect = effect.thenStartTimer("job-" + id, new TimedOut(id), Duration.ZERO);
            }
        }
        return effect;
    }

    private static Effect<Jobs, Void> enqueue(Jobs jobs, Job job) {
        return Effect.persist(new Jobs(jobs.ready.plus(job), jobs.claimed, jobs.bytes + bytesOf(job)))
                .thenUnstash("workers");
    }

    private static Jobs without(Jobs jobs, Job job) {
        return new Jobs(jobs.ready, jobs.claimed.minus(job.id), jobs.bytes - bytesOf(job));
    }

    private static long bytesOf(Job job) {
        return 300 + 2L * job.task.length();
    }
}
