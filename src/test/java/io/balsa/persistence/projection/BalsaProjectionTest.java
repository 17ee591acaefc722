package io.balsa.persistence.projection;

import static io.balsa.it.fixture.Waiting.await;
import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.SharedMap;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import io.balsa.pekko.Balsa;
import io.balsa.persistence.Applications;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.projection.HandlerRecoveryStrategy;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.javadsl.ProjectionManagement;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.projection.javadsl.StatefulHandler;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs projections of numbers through Pekko's own behavior and management. */
@Tag("long")
final class BalsaProjectionTest {
    private static final Duration SOON = Duration.ofMillis(20);

    private static ActorSystem<Void> system;
    private static Coordination store;

    private final String name = UUID.randomUUID().toString();
    private final ProjectionId id = ProjectionId.of(name, "all");
    private final SharedMap view = store.map(name);
    private final Numbers numbers = new Numbers();
    private final List<ActorRef<ProjectionBehavior.Command>> started = new CopyOnWriteArrayList<>();

    /** Emits the numbers from 1 up to a limit that the test raises. Each is its own offset. */
    private static final class Numbers extends SourceProvider<Integer, Integer> {
        private final ConcurrentHashMap<Integer, CompletableFuture<Integer>> due = new ConcurrentHashMap<>();

        void through(int last) {
            for (int number = 1; number <= last; number++) {
                future(number).complete(number);
            }
        }

        private CompletableFuture<Integer> future(int number) {
            return due.computeIfAbsent(number, _ -> new CompletableFuture<>());
        }

        @Override
        public CompletionStage<Source<Integer, NotUsed>> source(Supplier<CompletionStage<Optional<Integer>>> offset) {
            return offset.get()
                    .thenApply(last -> Source.range(last.orElse(0) + 1, Integer.MAX_VALUE - 1)
                            .mapAsync(1, this::future));
        }

        @Override
        public Integer extractOffset(Integer number) {
            return number;
        }

        @Override
        public long extractCreationTime(Integer number) {
            return 0;
        }
    }

    @BeforeAll
    static void start(@TempDir Path folder) {
        system = Applications.start(folder, ConfigFactory.parseString("include \"balsa-persistence\""));
        store = Coordination.of(Balsa.get(system));
    }

    @AfterEach
    void stopProjections() {
        started.forEach(actor -> actor.tell(ProjectionBehavior.stopMessage()));
    }

    @AfterAll
    static void stop() {
        store.close();
        PekkoApplications.stop(system);
    }

    private ActorRef<ProjectionBehavior.Command> run(BalsaProjection<Integer, Integer> projection) {
        started.add(system.systemActorOf(
                ProjectionBehavior.create(projection.withRestartBackoff(SOON, SOON, 0)),
                UUID.randomUUID().toString(),
                Props.empty()));
        return started.getLast();
    }

    private void add(View to, String key, int amount) {
        long before = to.get(name + "/" + key).map(Long::parseLong).orElse(0L);
        to.put(name + "/" + key, Long.toString(before + amount));
    }

    private BalsaProjection<Integer, Integer> summing(ProjectionId as) {
        return BalsaProjection.exactlyOnce(as, numbers, (to, number) -> add(to, "sum", number));
    }

    private void awaitOffset(ProjectionId of, int offset) throws Exception {
        OffsetStore<Integer> offsets = new OffsetStore<>(of, Optional.empty(), system);
        await("offset " + offset, () -> offsets.offsetOf(offsets.read()).equals(Optional.of(offset)));
    }

    @Test
    void aViewCountsEachEnvelopeOnceThroughFailuresOfItsHandler() throws Exception {
        Set<Integer> failed = ConcurrentHashMap.newKeySet();
        numbers.through(1200);

        run(BalsaProjection.exactlyOnce(id, numbers, (to, number) -> {
            add(to, "sum", number);
            to.put(name + "/" + number, "seen");
            to.remove(name + "/" + (number - 1));
            if (number % 250 == 0 && failed.add(number)) {
                throw new IllegalStateException("once");
            }
        }));

        awaitOffset(id, 1200);
        assertThat(view.entries()).containsOnlyKeys("sum", "1200").containsEntry("sum", "720600");
    }

    @Test
    void projectionsThatShareAKeyLoseNoUpdate() throws Exception {
        List<ProjectionId> parts =
                ProjectionId.of(name, Set.of("a", "b", "c")).stream().toList();
        numbers.through(300);

        parts.forEach(part -> run(summing(part).withSaveOffset(7, SOON)));

        for (ProjectionId part : parts) {
            awaitOffset(part, 300);
        }
        assertThat(view.get("sum")).contains(Long.toString(3 * 45_150));
    }

    @Test
    void aSkippedEnvelopeLeavesNoTraceButOneThatFailsOnAStaleValueIsNotSkipped() throws Exception {
        run(BalsaProjection.<Integer, Integer>exactlyOnce(id, numbers, (to, number) -> {
                    add(to, "sum", number);
                    boolean isAllowed = to.get(name + "/allowed").isPresent();
                    if (number == 2 || number == 4 || (number == 3 && !isAllowed)) {
                        throw new IllegalStateException("refused");
                    }
                })
                .withRecoveryStrategy(HandlerRecoveryStrategy.skip()));
        numbers.through(2);
        awaitOffset(id, 2);

        view.put("allowed", "");
        numbers.through(4);

        awaitOffset(id, 4);
        assertThat(view.get("sum")).contains("4");
    }

    @Test
    void noEnvelopeIsLostWhenItsHandlerFailsWithAnErrorInARepetition() throws Exception {
        AtomicInteger callsForOne = new AtomicInteger();
        numbers.through(3);

        run(BalsaProjection.<Integer, Integer>exactlyOnce(id, numbers, (to, number) -> {
                    to.get(name + "/disturbed");
                    if (number == 2) {
                        view.put("disturbed", "");
                    }
                    if (number == 2 || (number == 1 && callsForOne.incrementAndGet() == 2)) {
                        throw new AssertionError("refused");
                    }
                    add(to, "sum", number);
                })
                .withSaveOffset(3, Duration.ofSeconds(1))
                .withRecoveryStrategy(HandlerRecoveryStrategy.skip()));

        awaitOffset(id, 3);
        assertThat(view.get("sum")).contains("4");
    }

    @Test
    void anEnvelopeThatNoTransactionCanHoldIsAFailureOfItsHandler() throws Exception {
        numbers.through(3);

        run(BalsaProjection.<Integer, Integer>exactlyOnce(id, numbers, (to, number) -> {
                    IntStream.range(0, number == 1 ? 1000 : 1)
                            .forEach(key -> to.put(name + "/" + key, "x".repeat(number == 2 ? 2_000_000 : number)));
                })
                .withRecoveryStrategy(HandlerRecoveryStrategy.skip()));

        awaitOffset(id, 3);
        assertThat(view.entries()).isEqualTo(Map.of("0", "xxx"));
    }

    @Test
    void anInitialOffsetCountsOnlyForAProjectionThatIsNew() throws Exception {
        numbers.through(3);
        run(summing(id).withInitialOffset(2));
        awaitOffset(id, 3);
        assertThat(view.get("sum")).contains("3");

        join(ProjectionManagement.get(system).clearOffset(id));

        await("all are added", () -> view.get("sum").equals(Optional.of("9")));
    }

    @Test
    void aReplacedInstanceWritesNothingUntilItsSuccessorIsGone() throws Exception {
        AtomicInteger ofFirst = new AtomicInteger();
        run(BalsaProjection.exactlyOnce(id, numbers, (to, number) -> {
            ofFirst.set(number);
            add(to, "first", 1);
        }));
        numbers.through(1);
        awaitOffset(id, 1);
        OffsetStore<Integer> offsets = new OffsetStore<>(id, Optional.empty(), system);
        String first = offsets.read().owner();
        Numbers later = new Numbers();
        var second = run(BalsaProjection.exactlyOnce(id, later, (to, number) -> add(to, "second", 1)));
        await("the second has taken over", () -> !offsets.read().owner().equals(first));

        numbers.through(2);
        await(
                "the first fails",
                () -> store.map(OffsetStore.INSTANCES).get(first).equals(Optional.of("failing")));
        later.through(2);
        awaitOffset(id, 2);

        assertThat(ofFirst).hasValue(2);
        assertThat(view.entries()).containsEntry("first", "1").containsEntry("second", "1");
        second.tell(ProjectionBehavior.stopMessage());
        numbers.through(3);
        awaitOffset(id, 3);
        assertThat(view.entries()).containsEntry("first", "2").containsEntry("second", "1");
    }

    @Test
    void theManagementReadsSetsClearsAndPauses() throws Exception {
        ProjectionManagement management = ProjectionManagement.get(system);
        run(summing(id));
        numbers.through(3);
        awaitOffset(id, 3);
        assertThat(join(management.<Integer>getOffset(id))).contains(3);

        join(management.updateOffset(id, 2));
        await("3 is added again", () -> view.get("sum").equals(Optional.of("9")));
        join(management.pause(id));
        join(management.clearOffset(id));

        assertThat(join(management.isPaused(id))).isTrue();
        assertThat(join(management.<Integer>getOffset(id))).isEmpty();
        join(management.resume(id));
        await("all are added again", () -> view.get("sum").equals(Optional.of("15")));
    }

    @Test
    void aHandlerWithEffectsGetsEachEnvelopeAtLeastOnceAndNoneBeforeTheSavedOffset() throws Exception {
        List<Integer> seen = new CopyOnWriteArrayList<>();
        run(BalsaProjection.atLeastOnce(
                        id,
                        numbers,
                        () -> Handler.<Integer>fromFunction(number -> {
                            boolean fails = number == 3 && !seen.contains(3);
                            seen.add(number);
                            return fails
                                    ? CompletableFuture.failedFuture(new IllegalStateException("once"))
                                    : CompletableFuture.completedFuture(Done.done());
                        }))
                .withSaveOffset(1, Waiting.LIMIT));
        numbers.through(2);
        awaitOffset(id, 2);

        numbers.through(4);

        awaitOffset(id, 4);
        assertThat(seen).containsExactly(1, 2, 3, 3, 4);
    }

    @Test
    void aStatefulHandlerKeepsItsStateBetweenEnvelopes() throws Exception {
        AtomicInteger sum = new AtomicInteger();
        numbers.through(2);

        run(BalsaProjection.atLeastOnce(id, numbers, () -> new StatefulHandler<Integer, Integer>() {
            @Override
            public CompletionStage<Integer> initialState() {
                return CompletableFuture.completedFuture(100);
            }

            @Override
            public CompletionStage<Integer> process(Integer state, Integer number) {
                sum.set(state + number);
                return CompletableFuture.completedFuture(state + number);
            }
        }));

        awaitOffset(id, 2);
        assertThat(sum).hasValue(103);
    }

    @Test
    void aViewCannotOverwriteAnOffset() throws Exception {
        CompletableFuture<Throwable> refusal = new CompletableFuture<>();
        numbers.through(1);

        run(BalsaProjection.exactlyOnce(id, numbers, (to, number) -> {
            try {
                to.remove(OffsetStore.PROGRESS + "/other/all");
            } catch (IllegalArgumentException refused) {
                refusal.complete(refused);
            }
        }));

        assertThat(join(refusal)).hasMessageContaining("one of your maps");
    }
}
