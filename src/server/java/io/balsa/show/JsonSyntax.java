package io.balsa.show;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.JsonEOFException;
import io.balsa.InternalApi;
import io.balsa.typed.json.SurrogateEscapes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Says where and why bytes are not one JSON document. Jackson finds the place. The cause comes from the characters
 * there, because Jackson's messages speak of its own classes and features.
 */
@InternalApi
public final class JsonSyntax {
    /** It builds no tree and converts no number, so it needs no limits of its own. */
    private static final JsonFactory PARSERS = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(Integer.MAX_VALUE)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private static final Pattern VALUE = Pattern.compile("true|false|null|-?(0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d+)?");

    private static final int LONGEST_QUOTE = 40;

    private final String text;
    private final int mostDepth;

    /** The names of the fields so far, for each object and list that is open. */
    private final Deque<Set<String>> open = new ArrayDeque<>();

    private JsonSyntax(String text, int mostDepth) {
        this.text = text;
        this.mostDepth = mostDepth;
    }

    /**
     * Returns the first mistake, as in {@code line 3, column 9: a comma is missing}; empty when there is none.
     *
     * @param mostDepth how many objects and lists may be nested
     */
    public static Optional<String> flawIn(byte[] bytes, int mostDepth) {
        if (bytes.length > 1 && (bytes[0] == 0 || bytes[1] == 0 || (bytes[0] & bytes[1] & 0xFE) == 0xFE)) {
            return Optional.of("it seems to be in UTF-16; save it as UTF-8");
        }
        CharBuffer letters = CharBuffer.allocate(bytes.length);
        boolean isInvalid =
                UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes), letters, true).isError();
        JsonSyntax syntax = new JsonSyntax(letters.flip().toString(), mostDepth);
        return isInvalid
                ? syntax.at(syntax.text.length(), "this byte is not UTF-8; save the text as UTF-8")
                : syntax.flaw().filter(flaw -> syntax.isFlawedForCodecs());
    }

    /** Codecs accept more keys than Jackson does. The place of a flaw must still come from the original text. */
    private boolean isFlawedForCodecs() {
        return new JsonSyntax(SurrogateEscapes.decode(text), mostDepth).flaw().isPresent();
    }

    /** Returns the bytes without the byte order mark of UTF-8, which programs of Windows write first. */
    public static byte[] withoutMark(byte[] bytes) {
        boolean hasMark = bytes.length >= 3 && new String(bytes, 0, 3, UTF_8).equals("\uFEFF");
        return hasMark ? Arrays.copyOfRange(bytes, 3, bytes.length) : bytes;
    }

    private Optional<String> flaw() {
        try (JsonParser parser = PARSERS.createParser(text.toCharArray())) {
            return flaw(parser);
        } catch (JsonProcessingException malformed) {
            return explain((int) malformed.getLocation().getCharOffset(), malformed instanceof JsonEOFException);
        } catch (IOException e) {
            throw new UncheckedIOException("reading a text cannot fail", e);
        }
    }

    private Optional<String> flaw(JsonParser parser) throws IOException {
        if (parser.nextToken() == null) {
            return Optional.of("it is empty");
        }
        Optional<String> flaw = note(parser);
        while (flaw.isEmpty() && !open.isEmpty()) {
            parser.nextToken();
            flaw = note(parser);
        }
        if (flaw.isPresent()) {
            return flaw;
        }
        parser.finishToken();
        int end = Math.min(text.length(), (int) parser.currentLocation().getCharOffset());
        while (end < text.length() && " \t\r\n".indexOf(text.charAt(end)) >= 0) {
            end++;
        }
        return end == text.length() ? Optional.empty() : at(end, "more follows after the end of the document");
    }

    private Optional<String> note(JsonParser parser) throws IOException {
        JsonToken token = parser.currentToken();
        if (token.isStructStart()) {
            open.push(new HashSet<>());
        } else if (token.isStructEnd()) {
            open.pop();
        } else if (token == JsonToken.FIELD_NAME && !open.element().add(parser.currentName())) {
            return at(parser, "the field " + shortened(parser.currentName()) + " is given twice");
        }
        return open.size() > mostDepth
                ? at(parser, "it is nested too deeply; " + mostDepth + " levels are allowed")
                : Optional.empty();
    }

    private Optional<String> explain(int offset, boolean isAtEnd) {
        int found = Math.min(offset, text.length());
        if (!isAtEnd && found < text.length() && isInText(found)) {
            return at(found, causeInText(found));
        }
        int start = startOfMistake(found);
        if (isAtEnd || text.substring(start).isBlank()) {
            return at(text.stripTrailing().length(), "it ends too early; close each quotation mark, bracket and brace");
        }
        int before = text.substring(0, start).stripTrailing().length() - 1;
        if (before >= 0 && text.charAt(before) == ',' && "]}".indexOf(text.charAt(start)) >= 0) {
            return at(before, "remove this comma before " + text.charAt(start));
        }
        return at(start, cause(start, before < 0 ? ' ' : text.charAt(before)));
    }

    /** Jackson names a place within or behind a word that it cannot read. */
    private int startOfMistake(int found) {
        int start = found;
        while (isInWord(start - 1)) {
            start--;
        }
        return !isInWord(found) && VALUE.matcher(text.substring(start, found)).matches() ? found : start;
    }

    private String causeInText(int at) {
        return text.charAt(at) < ' '
                ? "a text has a line break or another control character; close it before, or write \\n or \\t"
                : "a backslash begins no known escape; write \\\\ for a backslash";
    }

    private String cause(int at, char before) {
        int letter = text.codePointAt(at);
        boolean followsValue = "{[,: ".indexOf(before) < 0;
        if (letter == '\'' || (letter >= '\u2018' && letter <= '\u201F')) {
            return "write a straight double quotation mark for " + Character.toString(letter);
        } else if (letter == '/' || letter == '#') {
            return "JSON has no comments";
        } else if (followsValue && (isInWord(at) || "\"{[".indexOf(letter) >= 0)) {
            return "a comma or a colon is missing, or a quotation mark within a text needs a backslash";
        } else if (isInWord(at)) {
            int end = at;
            while (isInWord(end)) {
                end++;
            }
            return shortened(text.substring(at, end)) + " is not allowed here; put a name or a text in double quotes";
        }
        return (letter > ' ' && letter <= '~'
                        ? Character.toString(letter)
                        : String.format(Locale.ROOT, "U+%04X", letter))
                + " is not expected here";
    }

    private boolean isInWord(int at) {
        return at >= 0
                && at < text.length()
                && (Character.isLetterOrDigit(text.charAt(at)) || "_.+-".indexOf(text.charAt(at)) >= 0);
    }

    /** All before the mistake is well formed, so the quotation marks tell. */
    private boolean isInText(int offset) {
        boolean inside = false;
        boolean isEscaped = false;
        for (int at = 0; at < offset; at++) {
            inside ^= text.charAt(at) == '"' && !isEscaped;
            isEscaped = text.charAt(at) == '\\' && !isEscaped;
        }
        return inside;
    }

    private static String shortened(String word) {
        return word.length() > LONGEST_QUOTE ? word.substring(0, LONGEST_QUOTE) + "…" : word;
    }

    private Optional<String> at(JsonParser parser, String cause) {
        return at((int) parser.currentTokenLocation().getCharOffset(), cause);
    }

    private Optional<String> at(int offset, String cause) {
        String before = text.substring(0, offset);
        long line = 1 + before.chars().filter(letter -> letter == '\n').count();
        int column = 1 + before.codePointCount(before.lastIndexOf('\n') + 1, offset);
        return Optional.of("line " + line + ", column " + column + ": " + cause);
    }
}
