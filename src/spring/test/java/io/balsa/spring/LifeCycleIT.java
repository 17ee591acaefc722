package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.Raft;
import io.balsa.coordination.Coordination;
import io.balsa.kv.KeyValueMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** The node is there before the beans that need it, and ends after them. */
@Timeout(180)
@ExtendWith(OutputCaptureExtension.class)
final class LifeCycleIT {
    @TempDir
    private Path data;

    /** Uses the cluster in its constructor and in its destroy method. */
    static final class User implements DisposableBean {
        private final Coordination shared;

        User(Coordination shared) {
            this.shared = shared;
            shared.counter("uses").increment();
        }

        @Override
        public void destroy() {
            shared.lock("last").acquire(Apps.LIMIT).close();
            shared.counter("uses").increment();
        }
    }

    @Test
    void aBeanUsesTheNodeFromItsConstructorToItsEndAndTheNextContextFindsTheData() {
        ApplicationContextRunner runner = Apps.starter().withPropertyValues(Apps.onlyNode(data));

        runner.withBean(User.class).run(context -> assertThat(context).hasNotFailed());

        runner.run(context -> assertThat(
                        context.getBean(Coordination.class).counter("uses").get())
                .isEqualTo(2));
    }

    /** Waits for its task only when it is destroyed. It is created before the node, so Spring would end it later. */
    private static final class LateScheduler extends ThreadPoolTaskScheduler {
        private final transient CountDownLatch destroyed = new CountDownLatch(1);

        LateScheduler() {
            setWaitForTasksToCompleteOnShutdown(true);
            setAwaitTerminationMillis(Apps.LIMIT.toMillis());
        }

        @Override
        public void destroy() {
            destroyed.countDown();
            super.destroy();
        }

        void awaitDestruction() {
            try {
                destroyed.await(Apps.LIMIT.toSeconds(), TimeUnit.SECONDS);
            } catch (InterruptedException interrupted) {
                throw new IllegalStateException(interrupted);
            }
        }
    }

    @Test
    void aTaskThatOutlastsTheStopOfTheContextReleasesItsLock() {
        ApplicationContextRunner runner = Apps.starter().withPropertyValues(Apps.onlyNode(data));
        LockConfiguration job = new LockConfiguration(Instant.now(), "job", Duration.ofHours(1), Duration.ZERO);
        LateScheduler scheduler = new LateScheduler();
        CompletableFuture<Void> begun = new CompletableFuture<>();
        Runnable work = () -> {
            begun.complete(null);
            scheduler.awaitDestruction();
        };

        runner.withBean(LateScheduler.class, () -> scheduler).run(context -> {
            LockProvider locks = context.getBean(LockProvider.class);
            scheduler.execute(() -> new DefaultLockingTaskExecutor(locks).executeWithLock(work, job));
            begun.get();
        });

        runner.run(context ->
                assertThat(context.getBean(LockProvider.class).lock(job)).isPresent());
    }

    /** Notes at its stop, which follows that of the scheduler, whether its job could still begin. */
    @EnableScheduling
    static final class YearlyJob implements Lifecycle {
        private final CompletableFuture<Boolean> dueAtStop = new CompletableFuture<>();
        private ScheduledTask task;

        @Scheduled(cron = "@yearly")
        void run() {}

        @Override
        public void start() {}

        @Override
        public void stop() {
            dueAtStop.complete(task.nextExecution() != null);
        }

        @Override
        public boolean isRunning() {
            return true;
        }
    }

    @Test
    void noJobBeginsOnceTheContextCloses() {
        YearlyJob job;
        try (ConfigurableApplicationContext context =
                Apps.application(YearlyJob.class).run()) {
            job = context.getBean(YearlyJob.class);
            job.task = context.getBean(ScheduledTaskHolder.class)
                    .getScheduledTasks()
                    .iterator()
                    .next();
            assertThat(job.task.nextExecution()).isNotNull();
        }

        assertThat(job.dueAtStop).isCompletedWithValue(false);
    }

    /** Stands for a web server with its last requests. */
    static final class SlowToStop implements Lifecycle {
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private volatile Callable<?> lastWork = () -> null;

        @Override
        public void start() {}

        @Override
        public void stop() {
            try {
                lastWork.call();
                done.complete(null);
            } catch (Exception | AssertionError failure) {
                done.completeExceptionally(failure);
            }
        }

        @Override
        public boolean isRunning() {
            return true;
        }
    }

    /** What an application does with its node while it ends. */
    private interface LastWork {
        void run(Raft raft, Coordination shared) throws Exception;
    }

    /** Returns the settings of two nodes. */
    private ApplicationContextRunner pair() {
        return Apps.starter()
                .withPropertyValues("balsa.cluster-id=test", "balsa.data-dir=" + data)
                .withPropertyValues("balsa.peers.a=" + Apps.address(), "balsa.peers.b=" + Apps.address());
    }

    @Test
    void theNodeHandsOverBeforeTheApplicationFinishesItsWorkAndAgainWhenItGetsLeadershipBack() {
        endLeaderBeside("balsa.priority=1", (raft, shared) -> {
            Apps.await("the hand-over", () -> !raft.isLeader());
            Apps.await("its priority brings leadership back", raft::isLeader);
            Apps.await("the next hand-over", () -> !raft.isLeader());
        });
    }

    @Test
    void aLeaderWithoutASuccessorServesTheLastRequests() {
        endLeaderBeside(
                "balsa.priority=0",
                (raft, shared) -> assertThat(shared.counter("uses").increment()).isEqualTo(2));
    }

    private void endLeaderBeside(String otherPriority, LastWork work) {
        ApplicationContextRunner pair = pair();

        pair.withPropertyValues("balsa.node-id=b", otherPriority)
                .run(b -> pair.withPropertyValues("balsa.node-id=a", "balsa.priority=2")
                        .withBean(SlowToStop.class)
                        .run(a -> {
                            Raft raft = a.getBean(Raft.class);
                            Coordination shared = a.getBean(Coordination.class);
                            Apps.await("a leads", raft::isLeader);
                            shared.counter("uses").increment();
                            SlowToStop server = a.getBean(SlowToStop.class);
                            server.lastWork = () -> {
                                work.run(raft, shared);
                                return null;
                            };

                            a.getSourceApplicationContext().close();

                            assertThat(server.done).isCompleted();
                        }));
    }

    @Test
    void anApplicationWhoseNodeWasRemovedIsNotReady() {
        ApplicationContextRunner pair = pair();

        pair.withPropertyValues("balsa.node-id=b", "balsa.priority=0")
                .run(b -> pair.withPropertyValues("balsa.node-id=a").run(a -> {
                    ApplicationAvailability availability = b.getBean(ApplicationAvailability.class);
                    AvailabilityChangeEvent.publish(b.getSourceApplicationContext(), ReadinessState.ACCEPTING_TRAFFIC);
                    Apps.await("ready", () -> availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC);

                    a.getBean(Raft.class)
                            .admin()
                            .remove("b")
                            .toCompletableFuture()
                            .get();

                    Apps.await("not ready", () -> availability.getReadinessState() == ReadinessState.REFUSING_TRAFFIC);
                }));
    }

    @Test
    void developmentNodesRunSideBySideWhateverClusterIsConfiguredAndLeaveNoData() {
        ApplicationContextRunner runner =
                Apps.starter().withPropertyValues(Apps.onlyNode(data)).withPropertyValues("balsa.mode=development");
        CompletableFuture<Path> folder = new CompletableFuture<>();

        runner.run(first -> runner.run(second -> {
            assertThat(first.getBean(Coordination.class).counter("own").increment())
                    .isEqualTo(1);
            assertThat(second.getBean(Coordination.class).counter("own").increment())
                    .isEqualTo(1);
            folder.complete(Path.of(first.getBean(Raft.class)
                    .internals()
                    .system()
                    .settings()
                    .config()
                    .getString("raft.data-dir")));
            assertThat(folder.get()).isNotEmptyDirectory();
        }));

        assertThat(folder.join()).doesNotExist();
        assertThat(data).isEmptyDirectory();
    }

    @Test
    void aNameAndACountGiveANodeOfThatCluster(CapturedOutput output) {
        Apps.starter()
                .withPropertyValues("balsa.cluster-id=test", "balsa.data-dir=" + data)
                .withPropertyValues("balsa.discovery.address=127.0.0.{n}:" + Apps.port())
                .withPropertyValues("balsa.discovery.first=1", "balsa.discovery.count=1")
                .run(context -> {
                    context.getBean(Coordination.class).counter("uses").increment();
                    assertThat(context.getBean(ApplicationNode.class).report().details())
                            .containsEntry("leader", "node-1");
                });

        assertThat(output).doesNotContain("for development");
    }

    @Test
    void theNodeStartsAlthoughBeansAreLazy() {
        SpringApplicationBuilder lazy =
                Apps.application().lazyInitialization(true).properties(Apps.onlyNode(data));

        try (ConfigurableApplicationContext context = lazy.run()) {
            assertThat(context.getBeanFactory().containsSingleton("balsaNode")).isTrue();
        }
    }

    @Test
    void wrongSettingsGetAReportWithTheirPlacesAndSpringsNames(CapturedOutput output) {
        SpringApplicationBuilder wrong = Apps.application().properties(Apps.onlyNode(data));

        assertThatThrownBy(() -> wrong.run("--balsa.client.timout=1s", "--balsa.priority=high"))
                .hasStackTraceContaining("StartFailure");

        assertThat(output)
                .contains("APPLICATION FAILED TO START", "commandLineArgs", "Did you mean balsa.client.timeout?")
                .contains("balsa.priority = \"high\" must be a whole number")
                .doesNotContain("\tat ");
    }

    @Test
    void aSecondNodeOnTheSamePortGetsAReport(CapturedOutput output) {
        String[] node = Apps.onlyNode(data);

        Apps.starter()
                .withPropertyValues(node)
                .run(first -> assertThatThrownBy(
                                () -> Apps.application().properties(node).run())
                        .hasStackTraceContaining("StartFailure"));

        assertThat(output).contains("APPLICATION FAILED TO START", "Balsa cannot start its node");
    }

    @Test
    void twoStateMachinesAreAnErrorAndNoSilentChoice() {
        Apps.starter()
                .withBean("one", KeyValueMachine.class, KeyValueMachine::new)
                .withBean("other", KeyValueMachine.class, KeyValueMachine::new)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("one,other"));
    }
}
