package io.balsa.client.delivery;

import io.balsa.Applied;
import io.balsa.InternalApi;
import io.balsa.protocol.Request;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Status;
import io.balsa.protocol.reply.RefusedCommand;
import io.balsa.protocol.reply.WithheldReply;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A request that is sent alone, never in a batch: opening or closing a session, or a command whose session and sequence
 * the caller has chosen.
 *
 * @param <T> type of the answer
 */
@InternalApi
public final class SingleRequest<T> extends PendingRequest {
    private final long bytes;
    private final Request message;
    private final Lane lane;
    private final Function<ClientReply, Optional<Outcome<T>>> reading;
    private final Consumer<? super Outcome<T>> answer;

    /**
     * The message to send, and how to interpret its answer.
     *
     * @param bytes approximate size of the message
     * @param reading converts a reply into an outcome; empty if the reply does not fit this message
     */
    public record RequestSpec<T>(long bytes, Request message, Function<ClientReply, Optional<Outcome<T>>> reading) {
        /** Returns whether it is a command of a session that one client keeps. Only those acknowledge replies. */
        public boolean isKept() {
            return message instanceof Request.Submit submit && submit.firstUnacknowledged() > 0;
        }
    }

    public SingleRequest(long deadline, RequestSpec<T> spec, Consumer<? super Outcome<T>> answer) {
        super(deadline);
        this.bytes = spec.bytes();
        this.message = spec.message();
        this.lane = Lane.of(message);
        this.reading = spec.reading();
        this.answer = answer;
    }

    /** Opens a new session. If the answer is lost, an unused session remains until the cluster removes it. */
    public static RequestSpec<Long> openSession() {
        return openSession(Optional.empty(), ClientReply.SessionOpened::session);
    }

    /**
     * Opens a session that expires after {@code expireAfter} without a command; if empty, after the time in the
     * settings of the cluster.
     *
     * @param result what the caller wants of the answer
     */
    public static <T> RequestSpec<T> openSession(
            Optional<Duration> expireAfter, Function<ClientReply.SessionOpened, T> result) {
        Optional<Long> millis = expireAfter.map(SingleRequest::millis);
        return new RequestSpec<>(
                0,
                new Request.OpenSession(millis),
                reply -> reply instanceof ClientReply.SessionOpened opened
                        ? Optional.of(new Outcome.Done<>(result.apply(opened)))
                        : Optional.empty());
    }

    public static RequestSpec<Long> closeSession(long session) {
        return new RequestSpec<>(
                0,
                new Request.CloseSession(session),
                reply -> reply instanceof ClientReply.SessionClosed
                        ? Optional.of(new Outcome.Done<>(session))
                        : Optional.empty());
    }

    /**
     * Submits one command in a session that other clients may use too. It acknowledges no replies, because other
     * clients may still request them.
     */
    public static RequestSpec<Applied> submit(long session, long sequence, byte[] command) {
        return submit(session, sequence, 0, command);
    }

    /**
     * Submits one command.
     *
     * @param firstUnacknowledged no client will ask again for a reply below this sequence; 0 when that is not known
     */
    public static RequestSpec<Applied> submit(long session, long sequence, long firstUnacknowledged, byte[] command) {
        byte[][] commands = {command};
        return new RequestSpec<>(
                command.length,
                new Request.Submit(session, sequence, firstUnacknowledged, commands),
                reply -> reply instanceof ClientReply.Submitted submitted && submitted.statuses().length == 1
                        ? Optional.of(outcome(submitted))
                        : Optional.empty());
    }

    @Override
    Request message() {
        return message;
    }

    @Override
    boolean mayRenewSession() {
        return true;
    }

    @Override
    Lane lane() {
        return lane;
    }

    @Override
    boolean isRepeatable() {
        return !(message instanceof Request.Submit submit && submit.session() == 0);
    }

    @Override
    long callersSession() {
        return message instanceof Request.Submit submit ? submit.session() : 0;
    }

    @Override
    long bytes() {
        return bytes;
    }

    @Override
    boolean answered(ClientReply reply) {
        Optional<Outcome<T>> outcome = reading.apply(reply);
        outcome.ifPresent(result -> answer.accept(withDoubt(result)));
        return outcome.isPresent();
    }

    @Override
    void refuse(Outcome.Refusal refusal, String reason) {
        answer.accept(withDoubt(new Outcome.Refused<>(refusal, reason)));
    }

    @Override
    void giveUp(String reason) {
        answer.accept(mayBeApplied() ? new Outcome.Unknown<>(reason) : new Outcome.Unavailable<>(reason));
    }

    /**
     * Turns a refusal into an unknown outcome if an earlier attempt may have been applied while the session was still
     * open.
     */
    private Outcome<T> withDoubt(Outcome<T> outcome) {
        return outcome instanceof Outcome.Refused<T> refused && !refused.isKept() && mayBeApplied()
                ? new Outcome.Unknown<>(refused.reason() + ", but it had been sent before")
                : outcome;
    }

    /** Returns the time in milliseconds, or the largest number when it is longer. */
    private static long millis(Duration time) {
        return time.compareTo(Duration.ofMillis(Long.MAX_VALUE)) < 0 ? time.toMillis() : Long.MAX_VALUE;
    }

    private static Outcome<Applied> outcome(ClientReply.Submitted submitted) {
        Status status = submitted.statuses()[0];
        Optional<WithheldReply> withheld = WithheldReply.in(submitted, 0);
        if (withheld.isPresent()) {
            return Outcome.Unknown.withheld(submitted.indexes()[0], withheld.get());
        }
        Optional<RefusedCommand> refused = RefusedCommand.in(submitted, 0);
        if (refused.isPresent()) {
            return Outcome.Refused.of(refused.get());
        }
        return switch (status) {
            case DONE ->
                new Outcome.Done<>(new Applied(submitted.indexes()[0], submitted.replies()[0]));
            case SESSION_EXPIRED ->
                new Outcome.Refused<>(
                        Outcome.Refusal.SESSION_EXPIRED, "the session was closed, has expired, or was evicted");
            case SETTLED ->
                new Outcome.Refused<>(Outcome.Refusal.SETTLED, "this sequence was settled before; its reply is gone");
            case BEYOND_WINDOW ->
                new Outcome.Refused<>(
                        Outcome.Refusal.BEYOND_WINDOW, "the sequence is too far above the lowest one in use");
        };
    }
}
