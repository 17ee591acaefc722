package io.balsa.client.delivery;

import io.balsa.Applied;
import io.balsa.protocol.Request;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Status;
import io.balsa.protocol.reply.RefusedCommand;
import io.balsa.protocol.reply.WithheldReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Consecutive commands of the client's session. Every attempt sends the same sequence numbers. */
final class CommandBatch extends PendingRequest {
    private final ClientSession session;
    private final long firstSequence;
    private final List<Call> calls;
    private final Origin origin;

    /** The owner of the session and the queue. */
    interface Origin {
        /** The cluster no longer has the session. */
        void expired(ClientSession session);

        /** These calls must be sent in another session. They were not applied, and never will be in the old one. */
        void sendAgain(List<Call> calls);

        /** The last commands of a batch must be sent again, with their sequences. */
        void resend(CommandBatch rest);

        /** Releases the bytes of answered calls. */
        void release(long bytes);
    }

    private CommandBatch(ClientSession session, long firstSequence, List<Call> calls, Origin origin) {
        super(calls.get(0).deadline());
        this.session = session;
        this.firstSequence = firstSequence;
        this.calls = calls;
        this.origin = origin;
    }

    static CommandBatch of(ClientSession session, List<Call> calls, Origin origin) {
        return new CommandBatch(session, session.reserve(calls.size()), calls, origin);
    }

    @Override
    Request message() {
        byte[][] commands = new byte[calls.size()][];
        for (int i = 0; i < commands.length; i++) {
            commands[i] = calls.get(i).bytes();
        }
        return new Request.Submit(session.id(), firstSequence, session.firstUnacknowledged(), commands);
    }

    @Override
    long session() {
        return session.id();
    }

    @Override
    long firstSequence() {
        return firstSequence;
    }

    @Override
    boolean isTooEarly() {
        return session.isBeyondWindow(firstSequence);
    }

    boolean isLarge() {
        return calls.size() == 1 && bytes() > Request.SMALL;
    }

    @Override
    Lane lane() {
        return calls.get(0).kind() == Call.Kind.RELEASE ? Lane.URGENT : Lane.COMMAND;
    }

    @Override
    int commands() {
        return calls.size();
    }

    @Override
    long bytes() {
        long bytes = 0;
        for (Call call : calls) {
            bytes += call.bytes().length + SendQueue.ENCODING;
        }
        return bytes;
    }

    @Override
    boolean answered(ClientReply reply) {
        if (!(reply instanceof ClientReply.Submitted submitted) || !fits(submitted)) {
            return false;
        }
        int answered = 0;
        while (answered < calls.size() && !isRefused(submitted.statuses()[answered])) {
            answered++;
        }
        if (answered < calls.size() && submitted.statuses()[answered] == Status.BEYOND_WINDOW) {
            session.narrowFor(firstSequence + answered);
        }
        session.settle(firstSequence);
        boolean isRestOpen =
                answered < calls.size() && sendRestAgain(answered, submitted.statuses()[answered]);
        int ended = isRestOpen ? answered : calls.size();
        release(ended);
        for (int i = 0; i < ended; i++) {
            answer(calls.get(i), submitted, i);
        }
        return true;
    }

    @Override
    void refuse(Outcome.Refusal refusal, String reason) {
        boolean unknown = mayBeApplied();
        String doubt = reason + ", but it had been sent before";
        end(call -> unknown ? new Outcome.Unknown<>(doubt) : new Outcome.Refused<>(refusal, reason));
    }

    @Override
    void giveUp(String reason) {
        boolean unknown = mayBeApplied();
        end(call -> unknown ? new Outcome.Unknown<>(reason) : new Outcome.Unavailable<>(reason));
    }

    /**
     * Returns one request for each command, with the same sequence. If the batch may have been applied, so may each of
     * them.
     */
    @Override
    List<PendingRequest> split() {
        if (calls.size() == 1) {
            return List.of();
        }
        session.settle(firstSequence);
        List<PendingRequest> parts = new ArrayList<>(calls.size());
        for (int i = 0; i < calls.size(); i++) {
            parts.add(part(i, i + 1));
        }
        return parts;
    }

    private CommandBatch part(int from, int to) {
        session.keepOpen(firstSequence + from);
        CommandBatch part = new CommandBatch(session, firstSequence + from, calls.subList(from, to), origin);
        part.copyDoubtFrom(this);
        return part;
    }

    private boolean fits(ClientReply.Submitted submitted) {
        int count = calls.size();
        return submitted.statuses().length == count
                && submitted.indexes().length == count
                && submitted.replies().length == count;
    }

    /**
     * Sends the commands from this position on again; a session that refuses one command refuses all later ones too.
     * Returns false, and sends nothing, if the session has ended and an earlier attempt may have been applied.
     */
    private boolean sendRestAgain(int from, Status refusal) {
        if (refusal == Status.BEYOND_WINDOW) {
            origin.resend(part(from, calls.size()));
            return true;
        }
        origin.expired(session);
        if (!mayBeApplied()) {
            origin.sendAgain(calls.subList(from, calls.size()));
        }
        return !mayBeApplied();
    }

    private void answer(Call call, ClientReply.Submitted submitted, int i) {
        Status status = submitted.statuses()[i];
        Optional<WithheldReply> withheld = WithheldReply.in(submitted, i);
        if (withheld.isPresent()) {
            call.answer(Outcome.Unknown.withheld(submitted.indexes()[i], withheld.get()));
        } else if (status == Status.DONE) {
            call.answer(new Outcome.Done<>(
                    new Applied(submitted.indexes()[i], submitted.replies()[i])));
        } else if (!isRefused(status)) {
            call.answer(RefusedCommand.in(submitted, i)
                    .<Outcome<Applied>>map(Outcome.Refused::of)
                    .orElseGet(() -> new Outcome.Unknown<>("the reply is no longer kept")));
        } else {
            call.answer(new Outcome.Unknown<>("its session has expired, and it had been sent before"));
        }
    }

    private static boolean isRefused(Status status) {
        return status == Status.SESSION_EXPIRED || status == Status.BEYOND_WINDOW;
    }

    private void end(Function<Call, Outcome<Applied>> outcome) {
        session.abandon(firstSequence);
        release(calls.size());
        calls.forEach(call -> call.answer(outcome.apply(call)));
    }

    /** Releases the bytes of the first so many calls. */
    private void release(int count) {
        long cost = 0;
        for (int i = 0; i < count; i++) {
            cost += calls.get(i).cost();
        }
        origin.release(cost);
    }
}
