package io.balsa.sim.checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.sim.fixture.Fingerprint;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@link ClientHistory} accepts what can happen, and finds each kind of violation. */
final class ClientHistoryTest {
    private static final List<String> AB = List.of("a", "b");

    private final ClientHistory clientHistory = new ClientHistory();

    @BeforeEach
    void requestTwoWords() {
        clientHistory.recordInvocation("a");
        clientHistory.recordInvocation("b");
    }

    @Test
    void acceptsWhatCanHappen() {
        clientHistory.recordAcknowledgement("a", 4);
        clientHistory.endRead(clientHistory.beginRead(), fingerprint("a"));
        clientHistory.recordAcknowledgement("b", 5);
        clientHistory.recordAcknowledgement("b", 5);
        clientHistory.endRead(clientHistory.beginRead(), fingerprint("a", "b"));

        clientHistory.check(AB);
    }

    @Test
    void findsAWordBehindALaterOneOfItsClient() {
        clientHistory.recordInvocation("first", "one");
        clientHistory.recordInvocation("other", "two");
        clientHistory.recordInvocation("second", "one");

        assertThat(clientHistory.checkOrderOfClients(List.of("b", "a", "first", "second", "other")))
                .isOne();
        assertThatThrownBy(() -> clientHistory.checkOrderOfClients(List.of("second", "first")))
                .hasMessageContaining("first is behind second");
    }

    @Test
    void findsAWordThatWasAppliedTwice() {
        assertWrong("Exactly once", List.of("a", "b", "a"));
    }

    @Test
    void findsAWordThatWasAcknowledgedAtTwoIndexes() {
        clientHistory.recordAcknowledgement("a", 4);

        assertThatThrownBy(() -> clientHistory.recordAcknowledgement("a", 5)).hasMessageStartingWith("Exactly once");
    }

    @Test
    void findsAWordThatWasNeverRequested() {
        assertWrong("Every command was requested", List.of("a", "c"));
    }

    @Test
    void findsAWordThatWasRefusedAndApplied() {
        clientHistory.recordRefusal("b");

        assertWrong("Refused commands are not applied", AB);
    }

    /** A server may have refused one copy of the request and taken the other. */
    @Test
    void acceptsARefusedWordThatWasSentTwice() {
        clientHistory.recordDuplicate("b");
        clientHistory.recordRefusal("b");

        clientHistory.check(AB);
    }

    @Test
    void findsAnAcknowledgedWordThatIsGone() {
        clientHistory.recordAcknowledgement("b", 5);

        assertWrong("Acknowledged commands stay", List.of("a"));
    }

    @Test
    void findsWordsThatAreNotInTheOrderOfTheirIndexes() {
        clientHistory.recordAcknowledgement("a", 5);
        clientHistory.recordAcknowledgement("b", 4);

        assertWrong("Indexes follow the order of the log", AB);
    }

    @Test
    void findsAWordAfterOneThatWasRequestedLater() {
        clientHistory.recordAcknowledgement("b", 5);
        clientHistory.recordInvocation("c");

        assertWrong("Writes keep their order", List.of("a", "c", "b"));
    }

    @Test
    void findsAReadOfAnotherList() {
        clientHistory.endRead(clientHistory.beginRead(), fingerprint("b"));

        assertWrong("Reads see a beginning of the list", AB);
    }

    @Test
    void findsAReadThatGoesBack() {
        clientHistory.endRead(clientHistory.beginRead(), fingerprint("a", "b"));
        clientHistory.endRead(clientHistory.beginRead(), fingerprint("a"));

        assertWrong("Reads never go back", AB);
    }

    @Test
    void findsAReadWithoutAnAcknowledgedWord() {
        clientHistory.recordAcknowledgement("b", 5);
        clientHistory.endRead(clientHistory.beginRead(), fingerprint("a"));

        assertWrong("Reads see what was acknowledged before", AB);
    }

    @Test
    void findsAReadOfTheFuture() {
        clientHistory.endRead(clientHistory.beginRead(), fingerprint("a", "b", "c"));
        clientHistory.recordInvocation("c");

        assertWrong("Reads see no future", List.of("a", "b", "c"));
    }

    private void assertWrong(String rule, List<String> words) {
        assertThatThrownBy(() -> clientHistory.check(words)).hasMessageStartingWith(rule + ":");
    }

    private static Fingerprint fingerprint(String... words) {
        Fingerprint all = Fingerprint.EMPTY;
        for (String word : words) {
            all = all.and(word);
        }
        return all;
    }
}
