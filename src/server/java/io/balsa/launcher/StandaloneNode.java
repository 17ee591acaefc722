package io.balsa.launcher;

import io.balsa.config.Settings;
import io.balsa.node.Guardian;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.threads.QueuedLogger;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.slf4j.Logger;

/** Turns what the guardian of {@code bin/node.sh} reports into lines of the log and the exit code. */
final class StandaloneNode implements Guardian.Owner {
    /**
     * The logger name for Pekko's own lines about failed children. {@link FailureReport} logs the same failure with its
     * consequence.
     */
    private static final String SUPERVISION = "io.balsa.supervision";

    /** The name that released versions log under. */
    private static final Logger LOG = QueuedLogger.of("io.balsa.launcher.Guardian");

    private final Settings settings;
    private final ExitReason exitReason;
    private final FailureReport failures;

    StandaloneNode(Settings settings, ExitReason exitReason) {
        this.settings = settings;
        this.exitReason = exitReason;
        this.failures = new FailureReport(settings, exitReason);
    }

    @Override
    public Behavior<RaftMessage> beforeSpawn(ActorContext<?> guardian, Behavior<RaftMessage> server) {
        // Pekko logs a child's failure under the logger name of its parent, before the parent handles it.
        guardian.setLoggerName(SUPERVISION);
        return failures.of(server);
    }

    @Override
    public void recovered(AdminReply reply) {
        if (reply instanceof AdminReply.Status status) {
            LOG.info(
                    "{} is up: {} in term {} at {}, data in {}",
                    settings.nodeId(),
                    status.role(),
                    status.term(),
                    settings.address(),
                    settings.dataDir().toAbsolutePath());
        }
    }

    @Override
    public void failed(ActorPath actor, Throwable cause) {
        failures.report(cause);
    }

    @Override
    public void stoppedUnasked() {
        LOG.error("{} has stopped without being asked", settings.nodeId());
        exitReason.because(NodeExitCode.INTERNAL);
    }
}
