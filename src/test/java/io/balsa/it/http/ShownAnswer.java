package io.balsa.it.http;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** Shortens what {@code curl -i} prints for a page, and says which parts of it are the same in every run. */
final class ShownAnswer {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String SHOWN_HEADERS = "(?i)(HTTP/|Content-(Type|Disp)|ETag|Raft-|Location|Upgrade|Sec-).*";
    private static final int MAX_ELEMENTS = 2;
    private static final int MAX_LINES_OF_JSON = 120;
    private static final int FIRST_LINES = 6;

    private ShownAnswer() {}

    static String of(String printed) throws IOException {
        String[] parts = printed.split("\n\n", 2);
        String head =
                parts[0].lines().filter(line -> line.matches(SHOWN_HEADERS)).collect(joining("\n"));
        boolean isJson = head.contains("application/json");
        String body = isJson ? indented(JSON.readTree(parts[1])) : parts[1].strip();
        if (body.lines().count() > (isJson ? MAX_LINES_OF_JSON : FIRST_LINES)) {
            body = body.lines().limit(FIRST_LINES).collect(joining("\n", "", "\n…"));
        }
        return (head + "\n\n" + body).strip();
    }

    /** Returns the answer without its numbers, except the status. */
    static String withoutNumbers(String shown) {
        return shown.replaceAll("(?<!HTTP/1\\.1 |\\d)\\d+", "0");
    }

    /** Returns the status, the type, and the names of the outermost fields, for an answer that shows a moment. */
    static String outline(String shown) {
        return shown.lines()
                .filter(line -> line.matches("(HTTP/|Content-Type|  \"\\w+\":).*"))
                .map(line -> line.replaceFirst("\":.*", ""))
                .sorted()
                .collect(joining("\n"));
    }

    private static String indented(JsonNode value) {
        if (value.isEmpty()) {
            return value.toString();
        }
        if (value.isObject()) {
            return block(
                    "{",
                    value.propertyStream().map(field -> '"' + field.getKey() + "\": " + indented(field.getValue())),
                    "}");
        }
        List<String> cut = value.size() > MAX_ELEMENTS ? List.of("…") : List.of();
        return block(
                "[",
                Stream.concat(value.valueStream().limit(MAX_ELEMENTS).map(ShownAnswer::indented), cut.stream()),
                "]");
    }

    private static String block(String open, Stream<String> parts, String close) {
        return open + "\n" + parts.collect(joining(",\n")).indent(2) + close;
    }
}
