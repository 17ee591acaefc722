package io.balsa.client.dialer;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.dialer.PendingAdminRequests.Inquiry;
import io.balsa.client.link.Endpoint;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Client;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Questions to a server that has taken four seconds for its first answer, because it was starting. */
final class PendingAdminRequestsTest {
    private static final Duration TICK = Duration.ofMillis(20);

    private final List<Long> sent = new ArrayList<>();
    private final List<Optional<AdminReply>> answers = new ArrayList<>();
    private final ActorEndpoint server = new ActorEndpoint(
            "pekko://raft@s1:1/user/raft",
            message -> sent.add(((AdminRequest) message).request()),
            new Client(null, null));
    private final PendingAdminRequests requests = new PendingAdminRequests(0);
    private long now = Duration.ofDays(1).toNanos();

    @BeforeEach
    void theFirstProbeIsAnsweredLate() {
        requests.probe(inquiry(), now);
        passes(Duration.ofSeconds(4));
        answer(sent.get(0));
        passes(TICK);
        sent.clear();
        answers.clear();
        assertThat(Duration.ofNanos(server.patience())).hasSeconds(8);
    }

    /** If that server leads by now, the client's commands wait for this answer, and by default only five seconds. */
    @Test
    void aLostProbeIsRepeatedWhileCommandsWait() {
        requests.probe(inquiry(), now);

        passes(Duration.ofMillis(1400));
        assertThat(sent).hasSize(1);
        passes(Duration.ofMillis(200));
        assertThat(sent).hasSize(2);
        answer(sent.get(1));
        assertThat(answers).singleElement().matches(Optional::isPresent);
    }

    /** Its answer may be large. */
    @Test
    void anotherRequestGetsNoCopyWhileItsAnswerIsExpected() {
        requests.ask(inquiry(), now);

        passes(Duration.ofSeconds(8));
        assertThat(sent).hasSize(1);
    }

    @Test
    void theRepeatsChangeNothingOfWhenTheServerCountsAsSilent() {
        requests.probe(inquiry(), now);

        passes(Duration.ofMillis(8400));
        assertThat(server.answers(now)).isTrue();
        passes(Duration.ofMillis(200));
        assertThat(server.answers(now)).isFalse();
    }

    @Test
    void onlyASearchDelaysTheNextSearchAtAServerThatAnswers() {
        passes(Duration.ofSeconds(2));

        requests.ask(inquiry(), now);
        requests.probe(inquiry(), now);
        assertThat(server.mayBeProbed(now)).isTrue();
        requests.search(inquiry(), now);
        assertThat(server.mayBeProbed(now)).isFalse();
    }

    @Test
    void anUnansweredRequestOfACallerIsEvidenceOfSilence() {
        requests.ask(inquiry(), now);

        assertThat(server.ignoresProbes(now + Endpoint.SILENCE)).isTrue();
    }

    @Test
    void allRequestsToASilentServerShareItsPauses() {
        server.fellSilent();
        passes(Duration.ofSeconds(2));

        requests.ask(inquiry(), now);
        requests.ask(inquiry(), now);

        assertThat(sent).hasSize(1);
        assertThat(server.mayBeProbed(now)).isFalse();
    }

    private Inquiry inquiry() {
        return new Inquiry(
                server,
                now + Duration.ofSeconds(15).toNanos(),
                number -> new AdminRequest.GetStatus(new Target("test", "main"), number, null),
                answers::add);
    }

    private void answer(long number) {
        requests.answered(new AdminReply.Foreign(number, "other", "main"), now);
    }

    private void passes(Duration span) {
        for (long end = now + span.toNanos(); now < end; ) {
            now += TICK.toNanos();
            requests.tick(now);
        }
    }
}
