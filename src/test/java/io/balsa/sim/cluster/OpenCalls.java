package io.balsa.sim.cluster;

import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.Violation;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** The calls of one process whose stages are pending. Checks that each ends in time, and at the latest with a close. */
final class OpenCalls {
    /** The client looks for requests whose time is over only at intervals. */
    private static final Duration SLACK = Duration.ofMillis(500);

    private final ProgramProcess process;
    private final EventCounts counts;
    private final Set<Call> open = new LinkedHashSet<>();

    OpenCalls(ProgramProcess process, EventCounts counts) {
        this.process = process;
        this.counts = counts;
    }

    private final class Call {
        private final String what;
        private final Duration limit;
        private Future<?> timer;

        Call(String what, Duration limit) {
            this.what = what;
            this.limit = limit;
        }

        /** The time begins anew after the process has stood still. */
        void expectEnd() {
            long pausedUntil = process.pausedUntil();
            timer = process.after(limit.plus(SLACK), () -> {
                if (process.pausedUntil() == pausedUntil) {
                    throw new Violation("Calls end in time", process.id() + ": " + what + " within " + limit);
                }
                expectEnd();
            });
        }
    }

    /** Passes on the value of a stage, or a failure that the API documents, unless the process has ended. */
    <T> void add(
            String what, Duration limit, CompletionStage<T> stage, Consumer<T> next, Consumer<Throwable> onFailure) {
        Call call = new Call(what, limit);
        open.add(call);
        call.expectEnd();
        stage.whenComplete((value, failure) -> {
            open.remove(call);
            call.timer.cancel(false);
            process.after(0, () -> {
                if (failure == null) {
                    next.accept(value);
                } else {
                    onFailure.accept(ProgramProcess.checkExpected(Waits.causeOf(failure)));
                }
            });
        });
    }

    /** Closes the connection, and ends the process. */
    void close() {
        counts.add("callsCutOff", process.isRunning() ? open.size() : 0);
        process.close(() -> {
            if (!open.isEmpty()) {
                List<String> left = open.stream().map(call -> call.what).toList();
                throw new Violation("A close leaves no stage pending", process.id() + ": " + left);
            }
        });
    }
}
