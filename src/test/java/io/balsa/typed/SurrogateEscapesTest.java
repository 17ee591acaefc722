package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.show.JsonSyntax;
import io.balsa.typed.json.SurrogateEscapes;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A key with half of a surrogate pair is read back with every version of Jackson. */
final class SurrogateEscapesTest {
    record Labels(Map<String, String> byName) {}

    record Series(Labels labels, Map<Labels, Integer> counts) {}

    @ParameterizedTest
    @EnumSource(Codecs.Use.class)
    void keysAreReadBackFromAStreamEvenInsideAnotherKey(Codecs.Use use) throws IOException {
        Labels labels = new Labels(Map.of("\ud800", "\udc00", "\udc00x", "😀", "\\ud800", "\\\ud800"));
        Series series = new Series(labels, Map.of(labels, 1));
        Codec<Series> codec = Codecs.jackson().of(Series.class, use);
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        codec.write(series, out);

        assertThat(codec.read(new BufferedInputStream(new ByteArrayInputStream(out.toByteArray()))))
                .isEqualTo(series);
        assertThat(JsonSyntax.flawIn(out.toByteArray()))
                .as("for HTTP and the command line")
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\\", "\\uD80", "\\uD80x", "\\\\uD800", "\\u0022", "\\uD7FF", "\\uE000", "\\nD800"})
    void allElseIsLeftToTheParser(String json) throws IOException {
        assertDecoded(json, json);
    }

    @Test
    void anEscapeMayLieAcrossTheEndOfTheBuffer() throws IOException {
        for (int length = 8160; length < 8200; length++) {
            String start = "x".repeat(length);
            assertDecoded(start + "\\\\uD800\\\\\\uD800\\udfff", start + "\\\\uD800\\\\\ud800\udfff");
        }
    }

    private static void assertDecoded(String json, String expected) throws IOException {
        StringWriter streamed = new StringWriter();
        SurrogateEscapes.decode(new StringReader(json)).transferTo(streamed);

        assertThat(streamed).hasToString(expected);
        assertThat(SurrogateEscapes.decode(json)).isEqualTo(expected);
    }
}
