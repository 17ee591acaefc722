package io.balsa.machine.apply;

import io.balsa.machine.query.AnswersInFlight;
import io.balsa.machine.session.CommandResult;
import io.balsa.model.EntryId;
import io.balsa.model.Invariant;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.protocol.reply.ClientReply.Status;
import io.balsa.protocol.reply.RefusedCommand;
import io.balsa.protocol.reply.WithheldReply;
import java.util.Optional;

/**
 * A client request whose entries are being applied. Collects the results for one answer.
 *
 * <p>A reply for which there is no room is replaced by its size at once. If the session keeps all replies, the client
 * is made to ask for them again, later or one by one. If not, it gets the others, and learns that the commands without
 * a reply were applied.
 */
final class PendingReply {
    /** Upper estimate of the bytes that an answer needs for a command besides its reply. */
    private static final int OVERHEAD = 32;

    /**
     * A reply of at most this many bytes is never withheld, so that the large replies of other clients cannot make a
     * client lose a lock.
     */
    private static final int TINY = 256;

    private final AnswersInFlight inFlight;
    private final Applier.Waiting waiting;
    private final long certainUpTo;
    private final Status[] statuses;
    private final long[] indexes;
    private final byte[][] replies;
    private int gathered;
    private long bytes;
    private ClientReply answer;

    /** The bytes of the replies that have found no room, although each fits into a message. */
    private long leftOut;

    private boolean allKept = true;
    private boolean allRepeated = true;

    /**
     * @param certainUpTo entries up to this index are committed; another leader may still replace later ones
     */
    PendingReply(Applier.Waiting waiting, long certainUpTo, AnswersInFlight inFlight) {
        int count = (int) (waiting.last().index() - waiting.first().index()) + 1;
        boolean isOneRun = count > 0 && waiting.first().term() == waiting.last().term();
        Invariant.check(isOneRun, "a client waits for %s to %s", waiting.first(), waiting.last());
        this.inFlight = inFlight;
        this.waiting = waiting;
        this.certainUpTo = certainUpTo;
        this.statuses = new Status[count];
        this.indexes = new long[count];
        this.replies = new byte[count][];
        this.answer = new ClientReply.Submitted(waiting.request(), statuses, indexes, replies);
    }

    EntryId first() {
        return waiting.first();
    }

    /**
     * Returns whether the applied entry belongs to this request. If not, another leader has replaced the request's
     * entries, and it is rejected.
     */
    boolean isFor(EntryId applied) {
        if (applied.term() == waiting.first().term()) {
            return true;
        }
        Invariant.check(applied.index() > certainUpTo, "%s is applied where %s was committed", applied, waiting);
        rejectAsLost();
        return false;
    }

    /** Rejects the request: this server can no longer find out whether its entries were committed. */
    void rejectAsLost() {
        answer = new ClientReply.Rejected(waiting.request(), Reason.LEADERSHIP_LOST, Optional.empty());
        gathered = statuses.length;
        bytes = 0;
        leftOut = 0;
    }

    long bytes() {
        return bytes;
    }

    /**
     * @param kept whether the session keeps the reply
     * @param others the bytes of the replies in other answers that are not sent yet
     */
    void add(EntryId id, CommandResult result, boolean kept, long others) {
        if (result.isOutOfTurn()) {
            // The sequences of a request are consecutive, so it has applied none of its commands.
            answer = new ClientReply.Rejected(waiting.request(), Reason.BUSY, Optional.empty());
        }
        statuses[gathered] = result.status();
        indexes[gathered] = result.index();
        replies[gathered] = waiting.withheldRoom() > 0 && result.status() == Status.SETTLED
                ? RefusedCommand.withholding(result.reply(), waiting.withheldRoom())
                : result.reply();
        allKept &= kept;
        allRepeated &= result.index() < id.index();
        int size = result.reply().length;
        if (size > TINY && !(fits(bytes + size) && inFlight.mayGather(others))) {
            withhold(gathered);
        }
        bytes += OVERHEAD + replies[gathered].length;
        gathered++;
    }

    /** Returns whether an answer may have this size. A client in this process may get a single reply of any size. */
    private boolean fits(long size) {
        long rest = (long) OVERHEAD * (statuses.length - gathered);
        return size + rest <= inFlight.largestFor(waiting.client()) || (statuses.length == 1 && canSend(size));
    }

    private boolean canSend(long size) {
        return inFlight.frame().allows(OVERHEAD + size, waiting.client().bulk());
    }

    void opened(long session, Optional<Long> expireAfterMillis) {
        answerOnly(new ClientReply.SessionOpened(waiting.request(), session, expireAfterMillis));
    }

    void refused() {
        answerOnly(new ClientReply.Rejected(waiting.request(), Reason.BUSY, Optional.empty()));
    }

    void closed() {
        answerOnly(new ClientReply.SessionClosed(waiting.request()));
    }

    boolean isComplete() {
        return gathered == statuses.length;
    }

    /** Sends the answer, or makes the client ask again. */
    void answer() {
        if (!inFlight.hasRoom(waiting.client(), bytes) || !canSend(bytes - OVERHEAD)) {
            withholdAll();
        }
        if (leftOut > 0 && allKept) {
            waiting.client().answer(new ClientReply.Rejected(waiting.request(), whyAgain(), Optional.empty()));
        } else {
            inFlight.send(waiting.client(), answer, bytes);
        }
    }

    /**
     * Returns the rejection that makes the client repeat its commands. If this request has applied any command, it must
     * be {@code LEADERSHIP_LOST}, the only one that admits that. The other rejections say that the request has done
     * nothing, which is true only if all its commands were repetitions.
     */
    private Reason whyAgain() {
        if (!allRepeated) {
            return Reason.LEADERSHIP_LOST;
        }
        boolean divide = statuses.length > 1 && bytes + leftOut > inFlight.largestFor(waiting.client());
        return divide ? Reason.TOO_LARGE : Reason.BUSY;
    }

    private void withholdAll() {
        for (int i = 0; i < replies.length; i++) {
            if (replies[i].length > TINY) {
                bytes -= replies[i].length;
                withhold(i);
                bytes += replies[i].length;
            }
        }
    }

    private void withhold(int position) {
        long size = replies[position].length;
        leftOut += canSend(size) ? size : 0;
        statuses[position] = Status.SETTLED;
        replies[position] = new WithheldReply(size, inFlight.frame().bytes() - OVERHEAD).encode();
    }

    private void answerOnly(ClientReply only) {
        Invariant.check(statuses.length == 1, "%s is for more than %s", waiting, only);
        answer = only;
        gathered = 1;
    }
}
