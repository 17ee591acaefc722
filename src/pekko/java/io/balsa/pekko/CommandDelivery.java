package io.balsa.pekko;

import io.balsa.client.LogGapException;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.pattern.StatusReply;

/**
 * The message that a {@linkplain SubscribeToCommands subscriber} gets for each command, and must {@link #confirm}. The
 * last one of a subscription may be its {@link #failure} instead, which the other methods then throw.
 *
 * @param <C> the type of the commands
 */
public final class CommandDelivery<C> {
    private final StatusReply<CommittedCommand<C>> status;
    private final Runnable onConfirm;

    private CommandDelivery(StatusReply<CommittedCommand<C>> status, Runnable onConfirm) {
        this.status = status;
        this.onConfirm = Objects.requireNonNull(onConfirm, "onConfirm");
    }

    /** Returns a delivery of a command, for example to test a subscriber without a cluster. */
    public static <C> CommandDelivery<C> of(CommittedCommand<C> committed, Runnable onConfirm) {
        return new CommandDelivery<>(StatusReply.success(Objects.requireNonNull(committed, "committed")), onConfirm);
    }

    /** Returns the last delivery of a subscription that has failed. */
    public static <C> CommandDelivery<C> failed(Throwable failure) {
        return new CommandDelivery<>(StatusReply.error(Objects.requireNonNull(failure, "failure")), () -> {});
    }

    /** Returns the command together with its place in the log. */
    public CommittedCommand<C> committed() {
        return status.getValue();
    }

    /** Returns the record that a client has sent. */
    public C command() {
        return committed().command();
    }

    /** Returns the index of the command in the log. */
    public long index() {
        return committed().index();
    }

    /** Returns the term of the leader that appended the command. */
    public long term() {
        return committed().term();
    }

    /**
     * Returns why the subscription has ended; empty when this is a command. A {@link LogGapException} says which
     * commands are missing, and how to continue.
     */
    public Optional<Throwable> failure() {
        return status.isError() ? Optional.of(status.getError()) : Optional.empty();
    }

    /** Asks for the next command. Any thread may call it, even repeatedly. The cluster stores nothing about it. */
    public void confirm() {
        onConfirm.run();
    }

    @Override
    public String toString() {
        return "CommandDelivery[" + (status.isError() ? status.getError() : committed()) + "]";
    }
}
