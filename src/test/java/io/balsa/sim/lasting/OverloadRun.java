package io.balsa.sim.lasting;

import com.typesafe.config.ConfigFactory;
import io.balsa.client.KeptSession;
import io.balsa.config.ClientSettings;
import io.balsa.model.NodeId;
import io.balsa.sim.checks.ClientHistory;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.cluster.ProgramProcess;
import io.balsa.sim.plan.LastingPlan;
import io.balsa.sim.runtime.EventCounts;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The part of a {@link LastingRun} in which programs with the production client offer ten times the commands that the
 * state machines can apply, and then stop. The leader must stay and serve at half of that capacity or more, no kept
 * session may be lost, and soon afterwards commands must be as quick as before.
 */
final class OverloadRun {
    private static final ClientSettings SHIPPED = ClientSettings.of(ConfigFactory.empty());
    private static final int PROGRAMS = 5;
    private static final Duration TIME_TO_LIVE = Duration.ofSeconds(10);

    /** On average half as long: the cluster can apply 20 commands a second. */
    private static final Duration LONGEST_APPLY = Duration.ofMillis(100);

    /** On average half as long: the programs offer 200 commands a second. */
    private static final int LONGEST_PAUSE_MILLIS = 50;

    private static final Duration LOAD = Duration.ofSeconds(12);
    private static final Duration RECOVERY = Duration.ofSeconds(10);

    private final Cluster cluster;
    private final LastingPlan plan;
    private final ClientHistory history;
    private final ProgressChecks progress;
    private final SplittableRandom random;
    private final List<ProgramProcess> programs = new ArrayList<>();
    private final List<KeptSession> sessions = new ArrayList<>();
    private boolean loading;
    private long offered;
    private long acknowledged;

    OverloadRun(Cluster cluster, LastingPlan plan, ClientHistory history, ProgressChecks progress) {
        this.cluster = cluster;
        this.plan = plan;
        this.history = history;
        this.progress = progress;
        this.random = cluster.environment().random().split();
    }

    void run(EventCounts counts) {
        startPrograms();
        long term = cluster.safety().newestLeaderTerm();
        cluster.environment().slowMachines(LONGEST_APPLY);
        loading = true;
        programs.subList(0, PROGRAMS).forEach(this::offer);
        cluster.runFor(LOAD);
        loading = false;
        counts.add("offered", offered);
        counts.add("servedUnderLoad", acknowledged);
        long capacity = LOAD.dividedBy(LONGEST_APPLY.dividedBy(2));
        progress.require(2 * acknowledged >= capacity, "Overload is served", acknowledged + " of " + capacity);
        cluster.runFor(RECOVERY);
        progress.require(progress.leads(term), "Overload changes no leader", "the leader of term " + term + " is gone");
        checkLatency();
        progress.require(sessions.stream().allMatch(KeptSession::isAlive), "Overload ends no session", "one is lost");
        programs.forEach(ProgramProcess::kill);
        cluster.environment().slowMachines(Duration.ZERO);
    }

    /** Each program keeps a session. The last one offers no load. */
    private void startPrograms() {
        for (int i = 0; i <= PROGRAMS; i++) {
            int position = i;
            programs.add(new ProgramProcess(NodeId.of("p" + i), cluster, SHIPPED, () -> keepSession(position)));
        }
        progress.await(() -> sessions.size() == programs.size(), plan.electionLimit(), "Sessions are opened");
    }

    private void keepSession(int position) {
        ProgramProcess program = programs.get(position);
        program.await(KeptSession.open(program.connection(), TIME_TO_LIVE), sessions::add, () -> {});
    }

    private void offer(ProgramProcess program) {
        if (loading) {
            submit(program, () -> acknowledged++);
            program.after(random.nextInt(LONGEST_PAUSE_MILLIS + 1), () -> offer(program));
        }
    }

    private void submit(ProgramProcess program, Runnable onSuccess) {
        String word = "load-" + ++offered;
        history.recordInvocation(word);
        program.await(
                program.connection().submit(word.getBytes(StandardCharsets.UTF_8)),
                applied -> {
                    history.recordAcknowledgement(word, applied.index());
                    onSuccess.run();
                },
                () -> {});
    }

    /** Each program has an answer within the time of a round and of the commands that may be before its own. */
    private void checkLatency() {
        Duration limit = plan.round().plus(LONGEST_APPLY.multipliedBy(2));
        for (ProgramProcess program : programs) {
            List<ProgramProcess> served = new ArrayList<>();
            submit(program, () -> served.add(program));
            progress.await(() -> !served.isEmpty(), limit, "Overload ends with its cause");
        }
    }
}
