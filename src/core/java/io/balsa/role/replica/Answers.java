package io.balsa.role.replica;

import io.balsa.InternalApi;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.reply.AdminReply.Begun;
import io.balsa.protocol.reply.AdminReply.Begun.Refusal;
import java.util.Optional;

/** The answers to an operator who asks to verify, skip or refill. */
@InternalApi
public final class Answers {

    private Answers() {}

    static Begun begun(AdminRequest request, long index) {
        return new Begun(request.request(), index, Optional.empty(), "");
    }

    public static Begun refused(AdminRequest request, String reason) {
        return new Begun(request.request(), 0, Optional.of(Refusal.REFUSED), reason);
    }

    public static Begun notReady(AdminRequest request) {
        return new Begun(request.request(), 0, Optional.of(Refusal.NOT_READY), "");
    }

    static Begun notLeader(AdminRequest request) {
        return new Begun(request.request(), 0, Optional.of(Refusal.NOT_LEADER), "");
    }
}
