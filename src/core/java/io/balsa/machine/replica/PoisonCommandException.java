package io.balsa.machine.replica;

import io.balsa.InternalApi;
import io.balsa.machine.DueHandlerException;
import io.balsa.model.Advice;
import io.balsa.model.ShardSet;
import io.balsa.model.SkipCause;

/** A state machine has thrown an exception or an error while it applied a committed command. */
@InternalApi
public final class PoisonCommandException extends IllegalStateException {
    private static final int LONGEST_CAUSE = 500;

    private final String problem;

    PoisonCommandException(String group, long index, String machine, Throwable cause) {
        super(message(group, index, problem(index, machine, cause)), cause);
        this.problem = problem(index, machine, cause);
    }

    /** Says which machine has failed at which index, and how. */
    public String problem() {
        return problem;
    }

    /** Returns what has failed, as {@link SkipCause#timer} names it. */
    long timer() {
        return getCause() instanceof DueHandlerException due ? due.timer() : SkipCause.COMMAND;
    }

    private static String problem(long index, String machine, Throwable cause) {
        return "the state machine " + machine + " has failed at index " + index + ": " + oneLine(cause);
    }

    private static String message(String group, long index, String problem) {
        String skip = Advice.command(group, "log skip " + index) + " makes all nodes skip the command";
        return (ShardSet.mayBeShard(group) ? group + ": " : "") + problem
                + ". Start the node again, with fixed code if you have it. If it fails again, the node stays up, and "
                + skip;
    }

    /** Returns the cause as one short line, because its message may contain a client's text of any length. */
    private static String oneLine(Throwable cause) {
        String text = cause instanceof DueHandlerException ? cause.getMessage() : cause.toString();
        return text.substring(0, Math.min(text.length(), LONGEST_CAUSE)).replaceAll("\\p{Cc}", " ");
    }
}
