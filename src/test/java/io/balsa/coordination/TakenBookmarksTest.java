package io.balsa.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.balsa.typed.Event;
import io.balsa.typed.protocol.Bookmarks;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How far a reader with a stored bookmark confirms. */
final class TakenBookmarksTest {
    private final AtomicInteger warnings = new AtomicInteger();
    private final TakenBookmarks taken = new TakenBookmarks(warnings::incrementAndGet);

    @Test
    void aBookmarkCountsWhenItIsTakenAndItsEventIsHandled() {
        assertThat(taken.onTaken(at("1,0"), false)).isFalse();
        assertThat(taken.onTaken(at("2,1"), false)).isFalse();

        assertThat(taken.onHandled(at("1,1"))).isTrue();
        assertThat(taken.confirmable()).isEqualTo(at("1,0"));
        assertThat(taken.onHandled(at("3,1"))).isTrue();
        assertThat(taken.confirmable()).isEqualTo(at("2,1"));
        assertThat(taken.holdsEvents()).isTrue();

        assertThat(taken.onTaken(at("3,1"), false)).isTrue();
        assertThat(taken.holdsEvents()).isFalse();
    }

    @Test
    void aBookmarkOfAFailedAttemptDoesNotCount() {
        taken.onTaken(at("1"), false);

        taken.clear();

        assertThat(taken.onHandled(at("1"))).isFalse();
    }

    @Test
    void aPositionCountsOnlyUntilTheProgramHasUsedABookmark() {
        taken.onFetched(at("1"));
        taken.onTaken(at("2"), true);
        assertThat(taken.onHandled(at("2"))).isTrue();

        taken.onFetched(at("2@242674583658282"));
        taken.onTaken(at("3"), true);
        assertThat(taken.onHandled(at("3"))).isFalse();
    }

    @Test
    void aProgramWithoutAnyResultIsAskedOnceAndItsEventsStay() {
        taken.onFetched(at("0"));
        taken.onHandedOut(at("1"));
        taken.onHandled(at("1"));

        assertThat(taken.onIdle()).isTrue();
        taken.onFetched(at("0"));

        assertThat(taken.onHandled(at("1"))).isFalse();
        assertThat(taken.onIdle()).isFalse();
    }

    @Test
    void aProgramThatHasTakenABookmarkIsNeverAsked() {
        taken.onHandedOut(at("1"));
        taken.onTaken(at("1"), false);
        taken.onHandled(at("1"));
        taken.onFetched(at("1"));
        taken.onHandedOut(at("2"));

        assertThat(taken.onHandled(at("2"))).isFalse();
        assertThat(taken.onIdle()).isFalse();
    }

    @Test
    void aBookmarkThatAnotherInstanceHasStoredAfterAFailureConfirmsNoLaterEvent() {
        taken.onFetched(at("0"));
        taken.onHandedOut(at("1@242674583658282"));
        taken.clear();

        taken.onFetching();
        taken.onFetched(at("1@242674583658282"));
        taken.onHandedOut(at("2@242674583658282"));

        assertThat(taken.onHandled(at("2@242674583658282"))).isFalse();
    }

    /** Serializing an event takes its position, and the receiver takes the bookmark of a copy. */
    @Test
    void aProgramThatSendsItsEventsElsewhereHasThemConfirmedAfterARestartToo() {
        taken.onFetched(at("1@242674583658282"));
        taken.onHandedOut(at("2@242674583658282"));
        taken.onTaken(at("2@242674583658282"), true);
        taken.onHandled(at("2@242674583658282"));

        assertThat(taken.onIdle()).isTrue();
        taken.onFetching();
        taken.onFetched(at("2@242674583658282"));

        assertThat(taken.onHandled(at("2@242674583658282"))).isTrue();
    }

    @Test
    void tooManyEventsInARowAreConfirmedWithOneWarning() {
        int most = TakenBookmarks.MOST_HELD;

        assertThat(IntStream.rangeClosed(1, most + 2).filter(position -> taken.onHandled(at("" + position))))
                .containsExactly(most + 1, most + 2);
        assertThat(warnings).hasValue(1);

        taken.onTaken(at("" + (most + 3)), false);
        assertThat(taken.onHandled(at("" + (most + 3)))).isTrue();
        assertThat(taken.onHandled(at("" + (most + 4)))).isFalse();
    }

    @Test
    void largeEventsReachTheLimitSooner() {
        taken.onRead(1_000_000, true);

        assertThat(IntStream.rangeClosed(1, 17).filter(position -> taken.onHandled(at("" + position))))
                .containsExactly(16, 17);
        assertThat(warnings).hasValue(1);
    }

    @Test
    void theObserverOfAnEventIsNeitherPrintedNorSerialized() throws Exception {
        Event<String> event = new Event<>(1, 2, 3, 4, "a").observedBy((same, isPosition) -> {});
        ObjectMapper json = new ObjectMapper();

        String text = json.writeValueAsString(event);

        assertThat(text + event).doesNotContain("observer");
        assertThat(json.readValue(text, Event.class).bookmark()).isEqualTo("1");
    }

    /** Gson and Kryo ignore Jackson's annotations, and copy each field that is not transient. */
    @Test
    void aSerializerThatIgnoresAnnotationsCopiesAnEventWithoutItsReader() throws Exception {
        Event<String> event = new Event<>(1, 2, 3, 4, "a").observedBy((same, isPosition) -> {});
        ObjectMapper json = JsonMapper.builder()
                .disable(MapperFeature.USE_ANNOTATIONS)
                .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .visibility(PropertyAccessor.FIELD, Visibility.ANY)
                .build();

        Event<?> copy = json.readValue(json.writeValueAsString(event), Event.class);

        assertThat(copy.bookmark()).isEqualTo("1");
    }

    private static Bookmarks at(String text) {
        return Bookmarks.parse(text);
    }
}
