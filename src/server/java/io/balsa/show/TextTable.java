package io.balsa.show;

import io.balsa.InternalApi;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A table. For people, columns are as wide as their widest cell, and numbers are aligned to the right. For scripts, it
 * has no headings and tabs between the cells, so that {@code cut} and {@code awk} can read it.
 */
@InternalApi
public final class TextTable {
    private static final String GAP = "  ";

    private static final Pattern NUMBER = Pattern.compile("-|-?[0-9][0-9.,]*( ms)?");

    private final List<String> headings;
    private final List<List<byte[]>> rows = new ArrayList<>();
    private final int[] widths;
    private final boolean[] numeric;

    public TextTable(String... headings) {
        this.headings = List.of(headings);
        this.widths = this.headings.stream().mapToInt(String::length).toArray();
        this.numeric = new boolean[headings.length];
        Arrays.fill(numeric, true);
    }

    /** Adds a row. A cell may be bytes. Null is shown as a dash, and a control character as {@link Escapes} says. */
    public TextTable row(Object... cells) {
        List<byte[]> row = Stream.of(cells).map(TextTable::bytes).toList();
        for (int column = 0; column < cells.length; column++) {
            String text = Escapes.visible(row.get(column));
            widths[column] = Math.max(widths[column], text.length());
            numeric[column] &= NUMBER.matcher(text).matches();
        }
        rows.add(row);
        return this;
    }

    /** Returns cells with tabs between them for scripts, without a line feed. */
    public static String exactLine(Object... cells) {
        return Stream.of(cells).map(TextTable::bytes).map(Escapes::exact).collect(Collectors.joining("\t"));
    }

    /** Does the same for people. */
    public static String visibleLine(Object... cells) {
        return Stream.of(cells).map(TextTable::bytes).map(Escapes::visible).collect(Collectors.joining("\t"));
    }

    private static byte[] bytes(Object cell) {
        return cell instanceof byte[] bytes
                ? bytes
                : Objects.toString(cell, "-").getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the table for people; ends with a line feed. */
    public String aligned() {
        return align(headings) + alignedRows();
    }

    /** Returns the rows for people, without headings. */
    public String alignedRows() {
        return rows.stream()
                .map(row -> align(row.stream().map(Escapes::visible).toList()))
                .collect(Collectors.joining());
    }

    /**
     * Removes the rows and keeps the widths of the columns, so that a long table can be printed in parts. The parts are
     * aligned as long as no later cell is wider than all before it.
     */
    public void clear() {
        rows.clear();
    }

    /** Returns the table for scripts, whose cells can be read back exactly; every row ends with a line feed. */
    public String tabbed() {
        return rows.stream().map(row -> exactLine(row.toArray()) + "\n").collect(Collectors.joining());
    }

    private String align(List<String> cells) {
        StringBuilder line = new StringBuilder();
        for (int column = 0; column < cells.size(); column++) {
            String padding = " ".repeat(widths[column] - cells.get(column).length());
            boolean right = numeric[column];
            line.append(column == 0 ? "" : GAP).append(right ? padding : "").append(cells.get(column));
            line.append(right ? "" : padding);
        }
        return line.toString().stripTrailing() + "\n";
    }
}
