package io.balsa.sim.sets;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.KeptSession;
import io.balsa.coordination.ReaderInstance;
import io.balsa.sim.sets.Jobs.Note;
import io.balsa.threads.Log;
import io.balsa.typed.TypedClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** The part of a program that adds jobs to the typed set, waits for them, and is an instance of its reader. */
final class JobUser {
    /** The kind of the call that waits for the next event, however long that takes. */
    static final String NEXT_EVENT = "next event";

    private static final Duration TIME_TO_LIVE = Duration.ofSeconds(4);

    private final SetProgram program;
    private final JobHistory history;
    private final Consumer<String> onServed;
    private final TypedClient client;
    private Optional<KeptSession> session = Optional.empty();

    /** @param onServed gets the group of each acknowledged job */
    JobUser(SetProgram program, JobHistory history, Consumer<String> onServed) {
        this.program = program;
        this.history = history;
        this.onServed = onServed;
        this.client = TypedClient.ofSet(program.connection(), SetRun.JOBS.name());
    }

    void start() {
        program.loop("add", () -> addSeveral(client, client));
        program.loop("add", this::addInSession);
        program.loop("take", this::take);
        program.loop("take", this::take);
        program.loop("await", this::await);
        ReaderInstance.Start start =
                new ReaderInstance.Start.Stored(() -> CompletableFuture.completedFuture(history.bookmark()));
        read(new ReaderInstance<>(client, "database", Note.class, start, new Log(JobUser.class)));
    }

    private String anyQueue() {
        return "queue" + program.random.nextInt(2);
    }

    private CompletionStage<?> addInSession() {
        return session.filter(KeptSession::isAlive).isPresent()
                ? addSeveral(client.in(session.get()), session.get())
                : program.call(
                        "session",
                        KeptSession.open(program.connection(), TIME_TO_LIVE),
                        (opened, failure) -> session = Optional.ofNullable(opened));
    }

    /** Adds two jobs a moment apart, so that they are in flight together in two messages. */
    private CompletionStage<?> addSeveral(TypedClient through, Object sender) {
        CompletionStage<?> first = add(through, sender);
        program.later(program.random.nextInt(5), () -> {
            if (!first.toCompletableFuture().isDone()) {
                add(through, sender);
            }
        });
        return first;
    }

    private CompletionStage<?> add(TypedClient through, Object sender) {
        Jobs.Add add = new Jobs.Add(anyQueue(), history.commands.begin());
        history.senders.put(add.job(), sender);
        int shard = SetRun.JOBS.shardOf(add.queue());
        long before = history.shown[shard];
        return program.call("add", through.submit(add), (number, failure) -> {
            history.commands.end(add.job(), failure);
            if (failure == null) {
                assertThat(number).as("a command follows all earlier replies").isGreaterThan(before);
                history.shown[shard] = Math.max(history.shown[shard], number);
                onServed.accept(SetRun.JOBS.group(shard));
            }
        });
    }

    /** One in eight is cancelled, which leaves its outcome open. */
    private CompletionStage<?> take() {
        Jobs.Take take = new Jobs.Take(anyQueue(), history.commands.begin(), program.random.nextInt(4000));
        CompletableFuture<Long> stage = client.submit(take).toCompletableFuture();
        if (program.random.nextInt(8) == 0) {
            program.later(program.random.nextInt(500), () -> stage.cancel(false));
        }
        return program.call("take", stage, (job, failure) -> {
            if (failure != null) {
                history.commands.end(take.taker(), failure);
            } else if (job == Jobs.NONE) {
                history.commands.refuse(take.taker());
            } else {
                history.commands.end(take.taker(), null);
                history.taken.put(take.taker(), job);
            }
        });
    }

    private CompletionStage<?> await() {
        String queue = anyQueue();
        long before = history.shown[SetRun.JOBS.shardOf(queue)];
        Jobs.Count count = new Jobs.Count(queue, before + program.random.nextInt(6));
        Duration wait = Duration.ofMillis(program.random.nextInt(2000));
        long end = program.nanos() + wait.toNanos();
        return program.call("await", client.await(count, wait), (notes, failure) -> {
            if (failure == null) {
                assertThat(notes)
                        .as("a query sees all earlier replies, and waits for its condition")
                        .isGreaterThanOrEqualTo(program.nanos() < end ? count.atLeast() : before);
            }
        });
    }

    void countAll(LongConsumer onSum) {
        program.call(
                "count",
                client.readAll(new Jobs.Count("", 0)),
                (counts, failure) ->
                        onSum.accept(counts.stream().mapToLong(Long::longValue).sum()));
    }

    private void read(ReaderInstance<Note> reader) {
        program.call(NEXT_EVENT, reader.next(), (next, failure) -> {
            assertThat(failure).as("a reader waits through an outage").isNull();
            assertThat(next.isPresent() || !program.isRunning())
                    .as("a reader ends only with its client")
                    .isTrue();
            next.ifPresent(event -> {
                history.write(event);
                reader.confirm(event);
                program.later(0, () -> read(reader));
            });
        });
    }
}
