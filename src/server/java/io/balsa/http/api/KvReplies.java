package io.balsa.http.api;

import io.balsa.Applied;
import io.balsa.coordination.Decoding;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.ProblemType;
import io.balsa.kv.KvReply;
import io.balsa.model.OwnKeys;
import java.util.Optional;

/** Reads the replies of the key-value machine, and turns its refusals into problems. */
final class KvReplies {
    private KvReplies() {}

    /**
     * Decodes the reply of the state machine.
     *
     * @throws HttpProblem unless the state machine has applied the request
     */
    static KvReply checked(byte[] bytes) {
        KvReply reply = decoded(() -> KvReply.decode(bytes));
        if (reply.isOfForeignTag()) {
            throw foreignTag();
        }
        return switch (reply.status()) {
            case OK -> reply;
            case NOT_FOUND -> throw HttpProblem.of(ProblemType.NO_SUCH_KEY, "there is no such key");
            case MISMATCH ->
                throw HttpProblem.of(
                        ProblemType.MISMATCH, "a key has another value than expected, so nothing was changed");
            case NOT_A_NUMBER ->
                throw HttpProblem.of(
                        ProblemType.NOT_A_NUMBER,
                        "the value is not a 64-bit integer, or the sum would not fit into one");
            case TOO_LARGE -> throw HttpProblem.badRequest("the key is too long");
            case MALFORMED ->
                throw HttpProblem.of(
                        ProblemType.OTHER_MACHINE, "the node does not know this command; upgrade all nodes");
        };
    }

    /**
     * Decodes the answer to a query. A problem, such as a missing key, has the index of the queried state too.
     *
     * @throws HttpProblem unless the state machine has answered the query
     */
    static KvReply answer(Applied applied) {
        try {
            return checked(applied.reply());
        } catch (HttpProblem problem) {
            throw problem.at(applied.index());
        }
    }

    /**
     * Returns what a command has done; empty when a node of an earlier version has answered.
     *
     * @throws HttpProblem when the reply belongs to another command, which was sent before with the same
     *     {@code Idempotency-Key}
     */
    static Optional<KvReply.Written> written(Applied applied, byte[] sent) {
        KvReply reply = checked(applied.reply());
        Optional<KvReply.Written> written = reply.written();
        boolean another =
                written.isEmpty() ? reply.value().length > 0 : written.get().fingerprint() != KvReply.fingerprint(sent);
        if (another) {
            throw keyReused(applied);
        }
        return written;
    }

    /** Returns the problem of a key or a lock whose tag belongs to another shard. */
    static HttpProblem foreignTag() {
        return HttpProblem.badRequest(OwnKeys.FOREIGN_TAG + "; " + OwnKeys.USE_THE_SET);
    }

    static HttpProblem keyReused(Applied applied) {
        return HttpProblem.of(
                ProblemType.KEY_REUSED,
                "another command was sent with this key before, and applied at index " + applied.index()
                        + "; nothing was done now; use a new sequence for each command");
    }

    static <T> T decoded(Decoding<T> decoding) {
        return Decoding.orThrow(
                decoding,
                invalid -> HttpProblem.of(
                        ProblemType.OTHER_MACHINE, "the answer is not from the key-value state machine"));
    }
}
