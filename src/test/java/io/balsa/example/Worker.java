package io.balsa.example;

import io.balsa.client.Connection;
import io.balsa.client.KeptSession;
import io.balsa.example.WorkQueue.Claim;
import io.balsa.example.WorkQueue.Finish;
import io.balsa.example.WorkQueue.Job;
import io.balsa.typed.TypedClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

final class Worker {
    private Worker() {}

    /** Waits up to a minute for one job, and finishes it. */
    static void work(Connection connection) {
        try (KeptSession session = join(KeptSession.open(connection, Duration.ofSeconds(10)))) {
            TypedClient queue = TypedClient.of(connection).in(session);
            Optional<Job> next = join(queue.submit(new Claim(Duration.ofMinutes(1))));
            next.ifPresent(job -> join(queue.submit(new Finish(job.id(), job.attempt()))));
        }
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
