package io.balsa.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.KeptSession;
import io.balsa.coordination.EventReader;
import io.balsa.example.WorkQueue.Add;
import io.balsa.example.WorkQueue.Backlog;
import io.balsa.example.WorkQueue.Claim;
import io.balsa.example.WorkQueue.Dead;
import io.balsa.example.WorkQueue.Finish;
import io.balsa.example.WorkQueue.Job;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import io.balsa.testkit.TestNode;
import io.balsa.typed.TypedClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The tutorial's work queue on three nodes. */
@Tag("long")
final class WorkQueueTest {
    private static final Duration LONG = Duration.ofMinutes(10);

    @RegisterExtension
    final TestClusterExtension nodes = TestClusterExtension.of(WorkQueue::new);

    @Test
    void aQueryWaitsUntilAWorkerHasFinishedTheJob(TestCluster cluster) {
        TypedClient queue = TypedClient.of(cluster.client());
        join(queue.submit(new Add("mail", LONG)));
        CompletionStage<Integer> empty = queue.await(new Backlog(), Duration.ofMinutes(5));

        Worker.work(cluster.newClient());

        assertThat(join(empty)).isZero();
    }

    @Test
    void aJobIsDeadAfterThreeTriesAlsoWhenLeadersDie(TestCluster cluster) {
        TypedClient queue = TypedClient.of(cluster.client());
        long id = join(queue.submit(new Add("mail", Duration.ofMillis(300))));

        for (int attempt = 1; attempt <= 3; attempt++) {
            assertThat(join(queue.submit(new Claim(LONG))).map(Job::attempt)).contains(attempt);
            TestNode leader = cluster.leader();
            leader.crash();
            leader.restart();
        }

        CompletableFuture<Dead> dead = new CompletableFuture<>();
        try (EventReader pager = DeadJobPager.start(queue, dead::complete)) {
            assertThat(join(dead)).isEqualTo(new Dead(id, "mail"));
            assertThat(pager.isActive()).isTrue();
        }
        cluster.await("the event is confirmed", () -> join(queue.readers()).kept() == 0);
        assertThat(join(queue.submit(new Finish(id, 3)))).isFalse();
        assertThat(join(queue.read(new Backlog()))).isZero();
    }

    @Test
    void theJobOfAWorkerThatDiesGoesToTheNextOne(TestCluster cluster) {
        TypedClient queue = TypedClient.of(cluster.client());
        KeptSession session = join(KeptSession.open(cluster.newClient(), Duration.ofSeconds(10)));
        join(queue.submit(new Add("mail", LONG)));
        assertThat(join(queue.in(session).submit(new Claim(LONG)))).isPresent();
        CompletionStage<Optional<Job>> second = queue.submit(new Claim(LONG));

        session.close();

        assertThat(join(second).map(Job::attempt)).contains(2);
    }

    /** Each worker finishes its job and claims the next. The count has the claims of the fifty too. */
    @Test
    void twentyJobsForFiftyWaitingWorkersCostAtMost150Entries(TestCluster cluster) {
        TypedClient queue = TypedClient.of(cluster.client());
        long first = join(queue.submit(new Add("first", LONG)));
        List<CompletableFuture<Optional<Job>>> claims = new ArrayList<>();
        IntStream.range(0, 50)
                .forEach(worker -> claims.add(queue.submit(new Claim(LONG)).toCompletableFuture()));

        for (int done = 1; done <= 20; done++) {
            join(CompletableFuture.anyOf(claims.toArray(CompletableFuture<?>[]::new)));
            List<CompletableFuture<Optional<Job>>> granted =
                    claims.stream().filter(CompletableFuture::isDone).toList();
            assertThat(granted).hasSize(1);
            claims.removeIf(CompletableFuture::isDone);
            Job job = join(granted.get(0)).orElseThrow();
            assertThat(join(queue.submit(new Finish(job.id(), 1)))).isTrue();
            claims.add(queue.submit(new Claim(LONG)).toCompletableFuture());
            long last = join(queue.submit(new Add("next", LONG)));
            assertThat(last - first).isLessThanOrEqualTo(150);
        }
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(2, TimeUnit.MINUTES).join();
    }
}
