package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.reply.AdminReply.Begun;
import io.balsa.protocol.reply.AdminReply.Status;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The way to the servers of one group. Its stages fail within a bounded time when there is no answer.
 *
 * @param surveyor asks all servers for their status, and returns the answers by address
 * @param timeout how long to repeat one step, such as looking for a leader
 */
@InternalApi
public record GroupAccess(
        NodeAdmin nodes, Supplier<CompletionStage<Map<String, Status>>> surveyor, Duration timeout, Timers timers)
        implements ReplicaAdmin.Members {
    private static final Duration PAUSE = Duration.ofMillis(100);

    public CompletionStage<GroupAnswers> answers() {
        return surveyor.get().thenApply(GroupAnswers::new);
    }

    /** Waits out an election or a transfer. Returns the last answers even if they show no leader. */
    public CompletionStage<GroupAnswers> awaitLeader() {
        return repeat(
                this::answers, answers -> answers.isLed() && answers.newest().quorum());
    }

    /**
     * Repeats a request until its answer is good or the time is over, and returns the last answer. The time counts from
     * the first answer, because the first request may have to open a connection.
     */
    <T> CompletionStage<T> repeat(Supplier<CompletionStage<T>> request, Predicate<T> isGood) {
        CompletableFuture<Long> deadline = new CompletableFuture<>();
        return timers.repeat(PAUSE, request, last -> {
            deadline.complete(timers.deadline(timeout));
            return last.failure() == null && !isGood.test(last.value()) && !timers.hasPassed(deadline.join());
        });
    }

    @Override
    public CompletionStage<Collection<Status>> survey() {
        return surveyor.get().thenApply(Map::values);
    }

    @Override
    public CompletionStage<Begun> ask(String address, AdminQuestion request) {
        return nodes.ask(address, request, Begun.class);
    }
}
