package io.balsa.http.handler;

import io.balsa.InternalApi;
import io.balsa.client.AdminFailure;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.show.machine.MachineRefusal;
import io.balsa.threads.Waits;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.model.EntityStreamException;
import org.apache.pekko.http.scaladsl.model.EntityStreamSizeException;
import org.apache.pekko.http.scaladsl.model.IllegalUriException;

/** Why a request was not done, or why its outcome is unknown. Answered as a problem document (RFC 9457). */
@InternalApi
public final class HttpProblem extends RuntimeException {
    private static final String RETRY_AFTER_SECONDS = "1";

    private final ProblemType type;
    private final boolean unknown;
    private final boolean repeatable;
    private final OptionalLong index;

    private HttpProblem(ProblemType type, String detail, boolean unknown, boolean repeatable, OptionalLong index) {
        super(detail, null, false, false);
        this.type = type;
        this.unknown = unknown;
        this.repeatable = repeatable;
        this.index = index;
    }

    /**
     * @param detail one line for people, without a full stop
     */
    public static HttpProblem of(ProblemType type, String detail) {
        return new HttpProblem(type, detail, type.isOutcomeUnknown(), type.isPassing(), OptionalLong.empty());
    }

    public static HttpProblem badRequest(String detail) {
        return of(ProblemType.BAD_REQUEST, detail);
    }

    public static HttpProblem unavailable(String detail) {
        return of(ProblemType.UNAVAILABLE, detail);
    }

    /** Creates a command or query that checks its parts, and reports invalid ones as a bad request. */
    public static <T> T checked(Supplier<T> constructor) {
        try {
            return constructor.get();
        } catch (IllegalArgumentException invalid) {
            throw badRequest(invalid.getMessage());
        }
    }

    /** Turns an exception into the problem for the client. */
    public static HttpProblem of(Throwable failure) {
        Throwable cause = Waits.causeOf(failure);
        if (cause instanceof HttpProblem problem) {
            return problem;
        }
        if (cause instanceof RefusedException refused) {
            return of(refused);
        }
        if (cause instanceof AdminFailure refusal) {
            return of(refusal);
        }
        if (cause instanceof MachineRefusal refusal) {
            return of(refusal);
        }
        if (cause instanceof UnavailableException) {
            return unavailable(cause.getMessage());
        }
        return cause instanceof OutcomeUnknownException
                ? of(ProblemType.OUTCOME_UNKNOWN, cause.getMessage())
                : ofTransport(cause);
    }

    private static HttpProblem ofTransport(Throwable cause) {
        if (cause instanceof EntityStreamSizeException) {
            return of(ProblemType.TOO_LARGE, "the body is larger than raft.http.max-body-size");
        }
        if (cause instanceof TimeoutException) {
            return of(ProblemType.TIMEOUT, "the body did not come within raft.http.body-timeout");
        }
        boolean malformed = cause instanceof EntityStreamException || cause instanceof IllegalUriException;
        return malformed ? badRequest(cause.getMessage()) : of(ProblemType.INTERNAL, cause.toString());
    }

    private static HttpProblem of(RefusedException refused) {
        ProblemType type = switch (refused.refusal()) {
            case SESSION_EXPIRED -> ProblemType.SESSION_EXPIRED;
            case SETTLED -> ProblemType.SETTLED;
            case BEYOND_WINDOW -> ProblemType.BEYOND_WINDOW;
            case TOO_LARGE -> ProblemType.TOO_LARGE;
            case FAILED_QUERY, UNSUPPORTED -> ProblemType.OTHER_MACHINE;
            case OUT_OF_RANGE -> ProblemType.OUT_OF_RANGE;
            case NO_READER -> ProblemType.NO_SUCH_READER;
            case SET_REMOVED -> ProblemType.NO_SUCH_RESOURCE;
            case FOREIGN -> ProblemType.CONFLICT;
            case DENIED -> ProblemType.FORBIDDEN;
            case QUOTA -> ProblemType.QUOTA_EXCEEDED;
            case SKIPPED -> ProblemType.SKIPPED;
            case SESSIONS_FULL -> ProblemType.SESSIONS_FULL;
        };
        return of(type, refused.getMessage());
    }

    private static HttpProblem of(AdminFailure failure) {
        return switch (failure.kind()) {
            case UNAVAILABLE -> unavailable(failure.describe());
            case UNKNOWN -> of(ProblemType.OUTCOME_UNKNOWN, failure.describe()).repeatable();
            case BUSY -> unavailable(failure.describe()).repeatable();
            case REFUSED, REFUSED_FOR_NOW -> of(ProblemType.CONFLICT, failure.describe());
            case NO_SUCH_MEMBER -> of(ProblemType.NO_SUCH_MEMBER, failure.describe());
        };
    }

    private static HttpProblem of(MachineRefusal refusal) {
        String why = refusal.getMessage();
        String naming = "; machine=NAME names one of raft.machines";
        return switch (refusal.kind()) {
            case MALFORMED -> badRequest(why);
            case UNREADABLE -> of(ProblemType.UNREADABLE, why);
            case NO_MACHINE -> of(ProblemType.NO_SUCH_MACHINE, why + naming + ", and without it the main one is meant");
            case NOT_TYPED -> of(ProblemType.OTHER_MACHINE, why + naming);
            case SEQUENCE_REUSED -> of(ProblemType.KEY_REUSED, why + "; use a new sequence for each command");
            case TOO_MANY_READERS -> of(ProblemType.CONFLICT, why);
        };
    }

    /**
     * Returns the same problem for a request that is done once, however often it is sent. Repeating it is safe, so an
     * unknown outcome is retryable. An unavailable cluster leaves the outcome unknown, because an earlier attempt may
     * still be done.
     */
    public HttpProblem repeatable() {
        return new HttpProblem(
                type,
                getMessage(),
                unknown || type == ProblemType.UNAVAILABLE,
                repeatable || type == ProblemType.OUTCOME_UNKNOWN,
                index);
    }

    /** Returns the same problem for a read, with the last index that was applied to the state that was read. */
    public HttpProblem at(long appliedIndex) {
        return new HttpProblem(type, getMessage(), unknown, repeatable, OptionalLong.of(appliedIndex));
    }

    /** Returns the same problem for a part of the body, such as {@code then[0]}. */
    public HttpProblem within(String place) {
        return new HttpProblem(type, place + ": " + getMessage(), unknown, repeatable, index);
    }

    public ProblemType type() {
        return type;
    }

    /**
     * @param leader the leader that this node follows
     */
    public HttpResponse toResponse(Optional<String> leader) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("type", type.type());
        json.put("title", type.title());
        json.put("status", type.status());
        json.put("detail", getMessage());
        json.put("code", type.code());
        json.put("leader", leader.orElse(null));
        json.put("retryable", repeatable);
        json.put("outcome", unknown ? "unknown" : "none");
        HttpResponse problem = Responses.problem(type.status(), json);
        HttpResponse response = index.isPresent() ? Responses.at(index.getAsLong(), problem) : problem;
        return type.isPassing() ? Responses.with(response, "Retry-After", RETRY_AFTER_SECONDS) : response;
    }

    /** Returns the same problem with more text. */
    public HttpProblem adding(String text) {
        return new HttpProblem(type, getMessage() + text, unknown, repeatable, index);
    }
}
