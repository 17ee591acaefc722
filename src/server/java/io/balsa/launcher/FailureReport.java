package io.balsa.launcher;

import io.balsa.config.Settings;
import io.balsa.machine.replica.PoisonCommandException;
import io.balsa.protocol.RaftMessage;
import io.balsa.shard.ShardFailure;
import io.balsa.threads.QueuedLogger;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;

/** Logs why a part of the process has failed, once for each failure, and sets the exit code. Thread-safe. */
final class FailureReport {
    private static final Logger LOG = QueuedLogger.of(FailureReport.class);

    private final Settings settings;
    private final ExitReason exitReason;
    private final AtomicReference<Throwable> reported = new AtomicReference<>();

    FailureReport(Settings settings, ExitReason exitReason) {
        this.settings = settings;
        this.exitReason = exitReason;
    }

    /**
     * Wraps the raft actor so that its failure is reported at once. Pekko informs the parent of a failed actor only
     * when all of its children have stopped, and a child may block forever: in a disk that does not answer, or in the
     * state machine.
     */
    Behavior<RaftMessage> of(Behavior<RaftMessage> node) {
        return Behaviors.intercept(Interceptor::new, node);
    }

    void report(Throwable failure) {
        if (isReported(failure)) {
            return;
        }
        Optional<PoisonCommandException> poison = FailureHint.poisonIn(failure);
        NodeExitCode exitCode = NodeExitCode.after(failure);
        Path folder = ShardFailure.folderOf(failure, settings).toAbsolutePath();
        if (poison.isPresent()) {
            LOG.error(
                    "{} has stopped: {}",
                    settings.nodeId(),
                    poison.get().getMessage(),
                    poison.get().getCause());
        } else if (exitCode == NodeExitCode.INTERNAL) {
            LOG.error("{} has failed; this is a bug in Balsa or in the state machine", settings.nodeId(), failure);
        } else {
            String next =
                    FailureHint.after(failure, folder).map(step -> "; " + step).orElse("");
            LOG.error(
                    "{} with data in {} has stopped: {}{}", settings.nodeId(), folder, reason(failure, exitCode), next);
        }
        exitReason.because(exitCode);
    }

    /**
     * Returns true if this failure was the last one reported. Compares root causes, because Pekko wraps an exception
     * thrown while an actor starts before it informs the actor's parent.
     */
    private boolean isReported(Throwable failure) {
        Throwable first = rootOf(failure);
        return reported.getAndSet(first) == first;
    }

    static Throwable rootOf(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root;
    }

    /**
     * Returns the message of the innermost failure that leads to this exit code: others may have been wrapped around
     * it.
     */
    private static String reason(Throwable failure, NodeExitCode exitCode) {
        Throwable reason = failure;
        while (reason.getCause() != null && NodeExitCode.after(reason.getCause()) == exitCode) {
            reason = reason.getCause();
        }
        // Pekko says only what it could not create, while Balsa's own messages include their cause.
        boolean hidesCause = reason instanceof ConfigurationException && reason.getCause() != null;
        return reason.getMessage() + (hidesCause ? ": " + rootOf(reason) : "");
    }

    private final class Interceptor extends BehaviorInterceptor<RaftMessage, RaftMessage> {
        private Interceptor() {
            super(RaftMessage.class);
        }

        private Behavior<RaftMessage> watch(Supplier<Behavior<RaftMessage>> step) {
            try {
                return step.get();
            } catch (RuntimeException | Error failure) {
                report(failure);
                throw failure;
            }
        }

        @Override
        public Behavior<RaftMessage> aroundStart(
                TypedActorContext<RaftMessage> context, PreStartTarget<RaftMessage> target) {
            return watch(() -> target.start(context));
        }

        @Override
        public Behavior<RaftMessage> aroundReceive(
                TypedActorContext<RaftMessage> context, RaftMessage message, ReceiveTarget<RaftMessage> target) {
            return watch(() -> target.apply(context, message));
        }

        @Override
        public Behavior<RaftMessage> aroundSignal(
                TypedActorContext<RaftMessage> context, Signal signal, SignalTarget<RaftMessage> target) {
            return watch(() -> target.apply(context, signal));
        }
    }
}
