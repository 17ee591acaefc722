package io.balsa.http.handler;

import io.balsa.InternalApi;
import java.util.Locale;

/**
 * The kinds of problems, each with its status. Programs depend on the code, which is the name of the constant, and on
 * the status. People read the title.
 */
@InternalApi
public enum ProblemType {
    BAD_REQUEST(400, "the request is malformed"),
    UNSUPPORTED_PRECONDITION(400, "this condition is not supported"),
    UNAUTHENTICATED(401, "the sender is not authenticated"),
    FORBIDDEN(403, "the sender may not do this"),
    FOREIGN_ORIGIN(403, "the page that sends it belongs to another server"),
    NO_SUCH_RESOURCE(404, "there is nothing under this path"),
    NO_SUCH_KEY(404, "the key has no value"),
    NO_SUCH_MEMBER(404, "there is no such member"),
    NO_SUCH_MACHINE(404, "there is no such state machine"),
    NO_SUCH_READER(404, "there is no such reader of events"),
    NOT_HELD(404, "the client does not hold the lock"),
    METHOD_NOT_ALLOWED(405, "the path does not take this method"),
    TIMEOUT(408, "the body arrived too slowly"),
    SESSION_EXPIRED(409, "the session is not open"),
    SETTLED(409, "the sequence was settled before, and its reply is gone"),
    BEYOND_WINDOW(409, "the sequence is too far above the others of its session"),
    NOT_A_NUMBER(409, "the value is not a number that can be added to"),
    TAKEN(409, "another client holds the lock"),
    CONFLICT(409, "the cluster is not in a state to do this"),
    SKIPPED(409, "not done: an operator had the command skipped"),
    OUT_OF_RANGE(410, "the cluster does not hold these entries or events"),
    MISMATCH(412, "the value differs from the expected one"),
    TOO_LARGE(413, "too large"),
    TARGET_TOO_LONG(414, "the target is too long"),
    UNSUPPORTED_MEDIA_TYPE(415, "the type of the body is not supported here"),
    UNSUPPORTED_ENCODING(415, "the encoding of the body is not supported here"),
    KEY_REUSED(422, "the Idempotency-Key was used for another command"),
    UNREADABLE(422, "the state machine cannot read the request"),
    HEAD_TOO_LARGE(431, "a header is too large"),
    INTERNAL(500, "an internal error of the node"),
    OTHER_MACHINE(501, "the state machine of this cluster does not support it"),
    UNSUPPORTED(501, "a node of the cluster does not support it"),
    UNKNOWN_METHOD(501, "the method is not supported"),
    UNAVAILABLE(503, "not done: there is no leader, no quorum, or too many requests are under way"),
    NOT_READY(503, "the node is not ready"),
    OUTCOME_UNKNOWN(504, "sent and not confirmed"),
    UNSUPPORTED_VERSION(505, "this version of HTTP is not supported"),
    QUOTA_EXCEEDED(507, "not done: the state has reached its quota"),
    SESSIONS_FULL(507, "not done: too many sessions hold something");

    private final int status;
    private final String title;

    ProblemType(int status, String title) {
        this.status = status;
        this.title = title;
    }

    public int status() {
        return status;
    }

    String title() {
        return title;
    }

    /** Returns the word by which programs know this kind, such as {@code no-such-key}. */
    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the URI that identifies this kind of problem (RFC 9457 §3.1.1). */
    public String type() {
        return "urn:balsa:problem:" + code();
    }

    /** Returns true if the cluster has committed the command without applying it, so that its sequence is used. */
    public boolean isRefusedCommand() {
        return this == QUOTA_EXCEEDED || this == SESSIONS_FULL || this == SKIPPED;
    }

    /** Returns true if the same request may succeed a moment later. */
    public boolean isPassing() {
        return status == 503 || this == TIMEOUT;
    }

    /**
     * Returns true if the request may have been done nevertheless: now, or by an earlier attempt of which a closed
     * session or a discarded reply leaves no trace.
     */
    boolean isOutcomeUnknown() {
        return this == OUTCOME_UNKNOWN || this == INTERNAL || this == SESSION_EXPIRED || this == SETTLED;
    }
}
