package io.balsa.persistence;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Phaser;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ApplicationThreadsTest {
    private static final ClassLoader APPLICATION = new ClassLoader() {};

    /** The pool grows when it finds no idle thread, which a host with many CPUs or a busy one does more often. */
    private static final int FEW = 100 + 4 * Runtime.getRuntime().availableProcessors();

    private final Executor threads = new ApplicationThreads("test", APPLICATION);
    private final Set<Thread> used = ConcurrentHashMap.newKeySet();

    private void runAtOnce(int count, Runnable task) {
        join(CompletableFuture.allOf(Stream.generate(() -> CompletableFuture.runAsync(task, threads))
                .limit(count)
                .toArray(CompletableFuture<?>[]::new)));
    }

    @Test
    void tasksShareFewThreadsAndSoTheEnginesOfASerializer() {
        for (int task = 0; task < 1000; task++) {
            runAtOnce(1, () -> used.add(Thread.currentThread()));
        }
        runAtOnce(10_000, () -> used.add(Thread.currentThread()));

        assertThat(used.size()).isLessThan(FEW);
    }

    @Test
    void noTaskWaitsBehindOthersThatWait() {
        Phaser allHaveBegun = new Phaser(2000);

        runAtOnce(2000, allHaveBegun::arriveAndAwaitAdvance);

        assertThat(allHaveBegun.getPhase()).isOne();
    }

    @Test
    void aTaskLeavesNeitherItsClassLoaderNorItsInterruptToTheNext() {
        runAtOnce(1000, () -> {
            Thread thread = Thread.currentThread();
            assertThat(thread.getContextClassLoader()).isSameAs(APPLICATION);
            assertThat(thread.isInterrupted()).isFalse();
            thread.setContextClassLoader(null);
            thread.interrupt();
        });
    }
}
