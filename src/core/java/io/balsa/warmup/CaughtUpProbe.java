package io.balsa.warmup;

import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import java.time.Duration;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/**
 * Finds out when a server has time for the warm-up. After a restart with a long log it needs the processor to apply
 * that log, and without a steady leader for elections. Clients wait for both.
 *
 * @param node actor system of the server
 */
record CaughtUpProbe(ActorSystem<?> node, Target target, ActorRef<RaftMessage> server) {
    /** Pause between two requests, and time limit for an answer. A server that does not answer in time is busy. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** Number of entries that may still have to be applied. There are always some while clients send commands. */
    private static final long MAX_LAG = 10_000;

    /**
     * Passes the status to a function when, for this long without a break, the server has known one leader,
     * has applied nearly all of its log, and has answered in time.
     */
    void await(Duration steady, Consumer<AdminReply.Status> then) {
        ask(new Streak(0, 0), steady.dividedBy(PAUSE), then);
    }

    /** The number of good answers in a row, all in this term. */
    private record Streak(long term, long answers) {
        Streak after(AdminReply reply) {
            if (reply instanceof AdminReply.Status status
                    && status.leader().isPresent()
                    && status.last().index() - status.applied() <= MAX_LAG) {
                return new Streak(status.term(), status.term() == term ? answers + 1 : 1);
            }
            return new Streak(term, 0);
        }
    }

    private void ask(Streak streak, long pauses, Consumer<AdminReply.Status> then) {
        AskPattern.<RaftMessage, AdminReply>ask(
                        server, self -> new AdminRequest.GetStatus(target, 1, self), PAUSE, node.scheduler())
                .whenCompleteAsync(
                        (reply, silence) -> decide(streak.after(reply), reply, pauses, then), node.executionContext());
    }

    private void decide(Streak streak, AdminReply reply, long pauses, Consumer<AdminReply.Status> then) {
        if (streak.answers() > pauses && reply instanceof AdminReply.Status status) {
            then.accept(status);
        } else {
            node.scheduler().scheduleOnce(PAUSE, () -> ask(streak, pauses, then), node.executionContext());
        }
    }
}
