package io.balsa.show.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.delivery.Freshness;
import io.balsa.typed.protocol.Explanation;
import io.balsa.typed.protocol.JsonQuestion.Meaning;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Which replica says what a request in JSON means, and how long its answer counts. */
final class JsonMeaningsTest {
    private static final Freshness LEADER = Freshness.of(Consistency.LINEARIZABLE);

    private byte[] ofAnyReplica;
    private byte[] ofLeader;
    private long nanos;

    private final JsonMeanings meanings = new JsonMeanings(
            (question, freshness) -> CompletableFuture.completedFuture(
                    new Applied(1, freshness.equals(LEADER) ? ofLeader : ofAnyReplica)),
            () -> nanos);

    private String sent(String request) {
        return new String(
                meanings.of(request.getBytes(UTF_8), true, LEADER)
                        .toCompletableFuture()
                        .join(),
                UTF_8);
    }

    private static byte[] means(String request, boolean hasDates) {
        return new Meaning(request.getBytes(UTF_8), hasDates).encode();
    }

    @Test
    void aReplicaThatIsBehindRefusesNothing() {
        ofAnyReplica = Explanation.reply("version 1 has no command Open");
        ofLeader = means("Open clear", true);

        assertThat(sent("Open {}")).isEqualTo("Open clear");
    }

    @Test
    void anUnclearRequestIsReplacedByOneThatEveryVersionRefuses() {
        ofAnyReplica = Explanation.reply("the field end must be a time");
        ofLeader = ofAnyReplica;

        assertThat(sent("Open {\"end\":2030}")).isEqualTo("Open null");
    }

    @Test
    void anOlderReleaseGetsTheRequestAsItIs() {
        ofAnyReplica = "-1 is the version of the state machine, and it cannot read this request".getBytes(UTF_8);

        assertThat(sent("Open {}")).isEqualTo("Open {}");
    }

    @Test
    void aRecordWithoutDatesNeedsNoQuestionForASecond() {
        ofAnyReplica = means("Pay first", false);
        sent("Pay {}");
        ofAnyReplica = means("Pay asked", false);

        assertThat(sent("Pay {\"cents\":5,\"rate\":1.05}")).isEqualTo("Pay {\"cents\":5,\"rate\":1.05}");
        assertThat(sent("Pay {\"cents\": 5.0}")).isEqualTo("Pay asked");
        nanos += Duration.ofSeconds(1).toNanos();
        assertThat(sent("Pay {}")).isEqualTo("Pay asked");
    }

    @Test
    void aRecordWithDatesAlwaysNeedsOne() {
        ofAnyReplica = means("Open asked", true);
        sent("Open {}");

        assertThat(sent("Open {}")).isEqualTo("Open asked");
    }
}
