package io.balsa.show;

import io.balsa.InternalApi;
import io.balsa.protocol.reply.AdminReply.LogPage;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Prints a log in parts, so that a long log needs no more memory than one part. All parts together are one answer: one
 * JSON document, or one table.
 */
@InternalApi
public final class LogListing {
    private final Answer.Format format;
    private final TextTable table = new TextTable("INDEX", "TERM", "KIND", "COMMITTED", "COMMAND");
    private boolean begun;

    public LogListing(Answer.Format format) {
        this.format = format;
    }

    /** Which member's log is shown, and how far it reaches: the fields of the JSON document besides its entries. */
    public record Extent(String node, long firstIndex, long lastIndex, long commit) {
        public Extent(String node, LogPage page) {
            this(node, page.firstIndex(), page.lastIndex(), page.commitIndex());
        }
    }

    /** Returns the output before the first entry. */
    public byte[] begin(Extent extent) {
        if (format != Answer.Format.JSON) {
            return new byte[0];
        }
        String document = new String(Json.encode(extent), StandardCharsets.UTF_8);
        return utf8(document.substring(0, document.length() - 1) + ",\"entries\":[");
    }

    /** Returns the next entries. */
    public byte[] part(List<EntryLine> lines) {
        boolean first = !begun && !lines.isEmpty();
        begun |= first;
        return utf8(format == Answer.Format.JSON ? documents(lines, first) : rows(lines, first));
    }

    /** Returns the output after the last entry. */
    public byte[] end() {
        return switch (format) {
            case JSON -> utf8("]}\n");
            case TABLE -> utf8(begun ? "" : table.aligned());
            case TEXT -> new byte[0];
        };
    }

    private static String documents(List<EntryLine> lines, boolean first) {
        return lines.stream()
                .map(line -> new String(Json.encode(line.fieldsWithQuotes()), StandardCharsets.UTF_8))
                .collect(Collectors.joining(",", first || lines.isEmpty() ? "" : ",", ""));
    }

    private String rows(List<EntryLine> lines, boolean first) {
        table.clear();
        lines.forEach(line -> line.addTo(table, format));
        if (format == Answer.Format.TEXT) {
            return table.tabbed();
        }
        return first ? table.aligned() : table.alignedRows();
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
