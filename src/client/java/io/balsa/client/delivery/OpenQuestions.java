package io.balsa.client.delivery;

import io.balsa.client.link.Endpoint;
import io.balsa.protocol.reply.ClientReply;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** The newest unanswered questions for a server's {@code WaitingList}. */
final class OpenQuestions {
    private static final int MOST = 8;

    private final Deque<Question> open = new ArrayDeque<>();

    record Question(long request, Endpoint server, long sentAt) {}

    void add(Question question) {
        open.addLast(question);
        if (open.size() > MOST) {
            open.removeFirst();
        }
    }

    /** Removes the question that a reply answers, if there is one, and notes that its server was heard. */
    Optional<Question> answeredBy(ClientReply reply, long now) {
        for (Question question : open) {
            if (question.request() == reply.request()) {
                open.remove(question);
                question.server().onHeard(now);
                return Optional.of(question);
            }
        }
        return Optional.empty();
    }
}
