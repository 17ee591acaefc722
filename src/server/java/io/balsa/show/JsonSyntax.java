package io.balsa.show;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.balsa.InternalApi;
import io.balsa.typed.json.SurrogateEscapes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Optional;

/** Says where and why bytes are not one JSON document, in Jackson's words. */
@InternalApi
public final class JsonSyntax {
    /** It builds no tree and converts no number, so it needs no limits of length. */
    private static final JsonFactory PARSERS = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private static final int LONGEST_CAUSE = 300;

    private JsonSyntax() {}

    /** Returns the first mistake in a document that is passed on as it is; empty when there is none. */
    public static Optional<String> flawIn(byte[] bytes) {
        try (JsonParser parser = PARSERS.createParser(SurrogateEscapes.decode(
                UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString()))) {
            if (parser.nextToken() == null) {
                return Optional.of("it is empty");
            } else if (parser.skipChildren().nextToken() != null) {
                throw new JsonParseException(parser, "more follows after the end of the document");
            }
            return Optional.empty();
        } catch (CharacterCodingException otherEncoding) {
            return Optional.of("it is not in UTF-8; save it in that encoding");
        } catch (IOException malformed) {
            return Optional.of(describe(malformed));
        }
    }

    /** Returns the place, if the parser knows it, and the cause: {@code line 3, column 9: Unexpected character…}. */
    public static String describe(IOException failure) {
        return failure instanceof JsonProcessingException json && json.getLocation() != null
                ? "line " + json.getLocation().getLineNr() + ", column "
                        + json.getLocation().getColumnNr() + ": " + causeOf(failure)
                : causeOf(failure);
    }

    /** Returns the cause without the place. It may quote a name of any length, so it is cut short. */
    public static String causeOf(IOException failure) {
        String message =
                failure instanceof JsonProcessingException json ? json.getOriginalMessage() : failure.getMessage();
        String cause = String.valueOf(message).replaceAll("\\[Source: [^;]*; ", "[");
        return cause.length() > LONGEST_CAUSE ? cause.substring(0, LONGEST_CAUSE) + "…" : cause;
    }
}
