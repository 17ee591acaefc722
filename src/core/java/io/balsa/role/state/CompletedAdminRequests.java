package io.balsa.role.state;

import io.balsa.InternalApi;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.reply.AdminReply;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The answers to the last transfer and the last membership change that an operator asked this server for while it was
 * leader. They are kept after it has stepped down: an answer may be lost, and a client of version 1.0.0 or earlier then
 * sends the same request again, with the same number. The last refusals are kept too, because a copy that is still on
 * its way must not be carried out after the operator was told that nothing has happened.
 */
@InternalApi
public final class CompletedAdminRequests {
    private final Map<Class<? extends AdminRequest>, Completed> last = new HashMap<>();
    private final Map<Class<? extends AdminRequest>, Completed> lastRefused = new HashMap<>();

    private record Completed(AdminRequest request, AdminReply answer) {}

    /** Whether the second request repeats the first. */
    public static boolean isSame(AdminRequest one, AdminRequest other) {
        return one.request() == other.request() && one.replyTo().equals(other.replyTo());
    }

    /** Answers the operator and remembers the answer. */
    public void complete(AdminRequest request, AdminReply answer) {
        request.replyTo().tell(answer);
        last.put(request.getClass(), new Completed(request, answer));
    }

    /**
     * Answers the operator, and remembers the answer, for a request that the leader has refused without beginning it.
     */
    public void refuse(AdminRequest request, AdminReply answer) {
        request.replyTo().tell(answer);
        lastRefused.put(request.getClass(), new Completed(request, answer));
    }

    /** The earlier answer, if this repeats the last completed or refused request of its kind. */
    public Optional<AdminReply> repeatedAnswer(AdminRequest request) {
        return Stream.of(last, lastRefused)
                .flatMap(answers -> Stream.ofNullable(answers.get(request.getClass())))
                .filter(completed -> isSame(completed.request(), request))
                .map(Completed::answer)
                .findFirst();
    }
}
