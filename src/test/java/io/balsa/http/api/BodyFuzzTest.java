package io.balsa.http.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.balsa.fuzz.Mutations;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.ProblemType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** Parses any bytes as the body of a request: they are valid, or a problem document says why not. */
final class BodyFuzzTest {
    private static final int DEPTH = 8;
    private static final String[] FIELDS = {"op", "key", "value", "by", "add", "remove", "withoutQuorum"};

    @MethodSource("seeds")
    @FuzzTest
    void read(byte[] bytes) {
        try {
            JsonBody body = JsonBody.parse(JsonBody.mapper(DEPTH), bytes, FIELDS);
            body.optionalText("op");
            body.text("key");
            body.number("by", 1);
            body.textsByName("add");
            body.texts("remove");
            body.flag("withoutQuorum");
        } catch (HttpProblem told) {
            if (told.type() != ProblemType.BAD_REQUEST) {
                throw told;
            }
        }
    }

    /** Java would replace it with a question mark, and so map different keys to one. */
    @Test
    void halfOfASurrogatePairIsNoText() {
        byte[] bytes = "{\"key\":\"a\\ud800b\",\"value\":\"\\ud83d\\ude00\"}".getBytes(StandardCharsets.UTF_8);
        JsonBody body = JsonBody.parse(JsonBody.mapper(DEPTH), bytes, FIELDS);

        assertThat(body.text("value")).isEqualTo("\ud83d\ude00");
        assertThatThrownBy(() -> body.text("key"))
                .isInstanceOf(HttpProblem.class)
                .hasMessageContaining("surrogate");
    }

    @Test
    void aMistakeIsNamedWithItsPlace() {
        byte[] comma = "{\n\"key\":\"k\",\n}".getBytes(StandardCharsets.UTF_8);
        byte[] second = "{\"add\":[{\"key\":\"k\"},{}]}".getBytes(StandardCharsets.UTF_8);

        assertThatThrownBy(() -> JsonBody.parse(JsonBody.mapper(DEPTH), comma, FIELDS))
                .hasMessageContainingAll("the body is not valid JSON: line 3, column 1: ", "'}'");
        assertThatThrownBy(() -> JsonBody.parse(JsonBody.mapper(DEPTH), second, FIELDS)
                        .objects("add", item -> item.text("key"), "key"))
                .hasMessage("add[1]: key is missing");
    }

    static List<byte[]> seeds() {
        return Stream.of(
                        "{\"op\":\"put\",\"key\":\"k\",\"value\":\"v\"}",
                        "{\"op\":\"incr\",\"key\":\"k\",\"by\":-9223372036854775808}",
                        "{\"key\":\"\\ud800\\u0000\",\"add\":{\"n4\":\"pekko://raft@h:1/user/raft\"},\"by\":1e400}",
                        "{\"key\":\"k\",\"remove\":[\"n1\",\"n2\"],\"withoutQuorum\":true}",
                        "[[[[[[[[[[]]]]]]]]]]")
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    @Test
    void nearlyRight() {
        Mutations.feed(getClass(), seeds(), this::read);
    }
}
