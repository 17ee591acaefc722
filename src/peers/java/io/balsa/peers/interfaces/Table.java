package io.balsa.peers.interfaces;

import io.balsa.peers.run.Figures;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The times of the suite, each beside the cheapest interface of its line. */
final class Table {
    private static final int WORST_GAPS = 15;
    private static final int WORST_TLS = 5;

    private final List<Way> columns;
    private final Map<Cell, Double> millis = new LinkedHashMap<>();

    record Line(Row row, int size, boolean tls) {
        @Override
        public String toString() {
            return row + ", " + size + " " + row.unit() + (tls ? ", TLS" : "");
        }
    }

    record Cell(Line line, Way way) {}

    Table(List<Way> columns) {
        this.columns = columns;
    }

    void put(Cell cell, double time) {
        millis.put(cell, time);
    }

    void print() {
        System.out.println("\nms per operation, one at a time; in brackets, divided by the cheapest of the line");
        printLine("", columns.stream().map(Way::toString));
        Map<Row, List<Line>> lines =
                millis.keySet().stream().map(Cell::line).distinct().collect(Collectors.groupingBy(Line::row));
        for (Row row : Stream.of(Row.values()).filter(lines::containsKey).toList()) {
            System.out.println(row + ": " + row.operation());
            lines.get(row)
                    .forEach(line -> printLine(
                            line.toString().split(", ", 2)[1], columns.stream().map(way -> text(new Cell(line, way)))));
        }
        printWorst("the worst gaps to the cheapest interface", WORST_GAPS, this::cheapest);
        printWorst("the worst gaps to the same cell without TLS", WORST_TLS, this::withoutTls);
    }

    private static void printLine(String name, Stream<String> cells) {
        String rest =
                cells.map(cell -> String.format(Locale.ROOT, " %-15s", cell)).collect(Collectors.joining());
        System.out.println(String.format(Locale.ROOT, "  %-17s%s", name, rest).stripTrailing());
    }

    private String text(Cell cell) {
        Double time = millis.get(cell);
        return time == null ? "-" : String.format(Locale.ROOT, "%s (%.2f)", Figures.text(time), time / cheapest(cell));
    }

    private double cheapest(Cell cell) {
        return columns.stream()
                .mapToDouble(way -> millis.getOrDefault(new Cell(cell.line(), way), Double.MAX_VALUE))
                .min()
                .orElseThrow();
    }

    private double withoutTls(Cell cell) {
        return millis.get(new Cell(new Line(cell.line().row(), cell.line().size(), false), cell.way()));
    }

    /** Lists only the worst cell of each feature and interface, because its other cells have the same cause. */
    private void printWorst(String title, int count, ToDoubleFunction<Cell> base) {
        System.out.println("\n" + title);
        ToDoubleFunction<Cell> gap = cell -> millis.get(cell) / base.applyAsDouble(cell);
        Set<Map.Entry<Row, Way>> listed = new HashSet<>();
        for (Cell cell : millis.keySet().stream()
                .sorted(Comparator.comparingDouble(gap).reversed())
                .toList()) {
            if (listed.size() < count
                    && gap.applyAsDouble(cell) > 1
                    && listed.add(Map.entry(cell.line().row(), cell.way()))) {
                System.out.printf(
                        Locale.ROOT,
                        "  %6.2f  %-12s %s: %s ms against %s%n",
                        gap.applyAsDouble(cell),
                        cell.way(),
                        cell.line(),
                        Figures.text(millis.get(cell)),
                        Figures.text(base.applyAsDouble(cell)));
            }
        }
    }
}
