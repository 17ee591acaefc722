package io.balsa.show;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonSyntaxTest {
    private static final int DEPTH = 3;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{\"a\":[1,¶]}          | line 1, column 8: remove this comma before ]",
                "{\"a\":1, }            | line 1, column 7: remove this comma before }",
                "{¶\"a\":\u201c2\u201d} | line 2, column 5: write a straight double quotation mark for \u201c",
                "{'a':1}                | line 1, column 2: write a straight double quotation mark for '",
                "{\"a\":1,¶ \"a\":2}    | line 2, column 2: the field a is given twice",
                "{\"a\":1¶\"b\":2}      | line 2, column 1: a comma or a colon is missing",
                "{\"a\" 1}              | line 1, column 6: a comma or a colon is missing",
                "{\"a\":\"say \"hi\"\"} | line 1, column 12: a comma or a colon is missing, or a quotation mark",
                "{op:1}                 | line 1, column 2: op is not allowed here",
                "{\"a\":True}           | line 1, column 6: True is not allowed here",
                "{\"a\":007}            | line 1, column 6: 007 is not allowed here",
                "{\"a\":\"C:\\data\"}   | line 1, column 10: a backslash begins no known escape",
                "{\"a\":\"x¶y\"}        | line 1, column 8: a text has a line break",
                "{\"a\":1 // one¶}      | line 1, column 8: JSON has no comments",
                "{\"a\":\u00a01}        | line 1, column 6: U+00A0 is not expected here",
                "{\"a\":[1}             | line 1, column 8: } is not expected here",
                "{\"a\":[1¶             | line 1, column 8: it ends too early",
                "{\"a\":\"x             | line 1, column 8: it ends too early",
                "{}¶{}                  | line 2, column 1: more follows",
                "[[[[1]]]]              | line 1, column 4: it is nested too deeply; 3 levels",
                "¶                      | it is empty"
            })
    void aMistakeIsNamedWithItsPlace(String json, String expected) {
        assertThat(JsonSyntax.flawIn(json.replace('¶', '\n').getBytes(UTF_8), DEPTH))
                .get()
                .asString()
                .startsWith(expected);
    }

    @Test
    void anotherEncodingIsNamed() {
        String json = "{\r\n\"a\":\"München\"}";

        assertThat(JsonSyntax.flawIn(json.getBytes(ISO_8859_1), DEPTH))
                .get()
                .asString()
                .startsWith("line 2, column 7: this byte");
        assertThat(JsonSyntax.flawIn(json.getBytes(UTF_16), DEPTH))
                .get()
                .asString()
                .contains("UTF-16");
        assertThat(JsonSyntax.flawIn(json.getBytes(UTF_16LE), DEPTH))
                .get()
                .asString()
                .contains("UTF-16");
        assertThat(JsonSyntax.flawIn(JsonSyntax.withoutMark(("\uFEFF" + json).getBytes(UTF_8)), DEPTH))
                .isEmpty();
    }

    @Test
    void aTextHasAFlawExactlyIfJacksonRefusesIt() {
        String[] pieces = "{ } [ ] , : \" \"a\" \\ 1 - . e true x \n ' \uD83D\uDE00".split(" ", -1);
        ObjectMapper strict = new ObjectMapper()
                .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
        Random random = new Random(1);
        for (int round = 0; round < 20_000; round++) {
            StringBuilder text = new StringBuilder();
            random.ints(1 + random.nextInt(6), 0, pieces.length).forEach(piece -> text.append(pieces[piece]));

            assertThat(JsonSyntax.flawIn(text.toString().getBytes(UTF_8), 100).isEmpty())
                    .as("%s", text)
                    .isEqualTo(isRead(strict, text.toString()));
        }
    }

    private static boolean isRead(ObjectMapper mapper, String text) {
        try {
            return !mapper.readTree(text).isMissingNode();
        } catch (IOException malformed) {
            return false;
        }
    }
}
