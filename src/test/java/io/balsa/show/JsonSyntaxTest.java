package io.balsa.show;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.balsa.model.ByteOrderMark;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonSyntaxTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{\"a\":[1,¶]}          | 2 | ']'",
                "{¶\"a\":\u201c2\u201d} | 2 | '\u201c'",
                "{\"a\":1,¶ \"a\":2}    | 2 | 'a'",
                "{\"a\":1¶¶\"b\":2}     | 3 | comma",
                "{\"a\":1 // one¶}      | 1 | comment",
                "{\"a\":[1              | 1 | end-of-input",
                "{}¶{}                  | 2 | more follows"
            })
    void aMistakeIsNamedWithItsPlace(String json, int line, String cause) {
        assertThat(JsonSyntax.flawIn(json.replace('¶', '\n').getBytes(UTF_8)))
                .get()
                .asString()
                .startsWith("line " + line + ", column ")
                .contains(cause)
                .doesNotContain("Source");
    }

    @Test
    void anotherEncodingIsRefused() {
        String json = "{\r\n\"a\":\"München\"}";

        assertThat(List.of(ISO_8859_1, UTF_16, UTF_16LE))
                .allSatisfy(encoding -> assertThat(JsonSyntax.flawIn(json.getBytes(encoding)))
                        .get()
                        .asString()
                        .contains("UTF-8"));
        assertThat(JsonSyntax.flawIn(ByteOrderMark.strip(("\uFEFF" + json).getBytes(UTF_8))))
                .isEmpty();
    }

    @Test
    void aLongNameDoesNotMakeALongMessage() {
        String name = "\"" + "n".repeat(100_000) + "\":1";

        assertThat(JsonSyntax.flawIn(("{" + name + "," + name + "}").getBytes(UTF_8)))
                .get()
                .asString()
                .hasSizeLessThan(400);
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

            assertThat(JsonSyntax.flawIn(text.toString().getBytes(UTF_8)).isEmpty())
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
