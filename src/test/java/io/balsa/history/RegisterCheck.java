package io.balsa.history;

import io.balsa.history.HistoryLine.Kind;
import io.balsa.history.HistoryLine.Result;
import io.balsa.history.Operation.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The operations on each register are linearizable. A register gets a fixed number of operations; then it is judged and
 * forgotten.
 */
public final class RegisterCheck implements HistoryCheck {
    public static final String MAP = "register";
    public static final int OPERATIONS_OF_A_KEY = 100;

    private final Map<String, List<HistoryLine>> open = new HashMap<>();

    @Override
    public void add(HistoryLine line) {
        if (line.key().startsWith(MAP + "/")) {
            List<HistoryLine> lines = open.computeIfAbsent(line.key(), key -> new ArrayList<>());
            lines.add(line);
            if (lines.size() == OPERATIONS_OF_A_KEY) {
                judge(open.remove(line.key()));
            }
        }
    }

    @Override
    public void finish() {
        open.values().forEach(RegisterCheck::judge);
    }

    int openKeys() {
        return open.size();
    }

    /** A write that was not done is left out, so a client that sees its value sees one without a writer. */
    private static void judge(List<HistoryLine> lines) {
        List<Operation> operations = lines.stream()
                .filter(line -> line.isDone() || (line.result() == Result.UNKNOWN && line.kind() != Kind.GET))
                .map(line ->
                        new Operation(line.invoked(), line.isDone() ? line.returned() : Operation.NEVER, action(line)))
                .toList();
        if (!Linearizability.holds(operations)) {
            String all = lines.stream().map(line -> "\n" + line).collect(Collectors.joining());
            throw new BrokenPromise(
                    "Linearizable", "no order fits " + lines.get(0).key() + all);
        }
    }

    private static Operation.Action action(HistoryLine line) {
        List<String> arguments = line.arguments();
        return switch (line.kind()) {
            case GET -> new Operation.Get(valueOf(line.value()));
            case PUT -> new Operation.Put(arguments.get(0));
            case COMPARE_AND_SET ->
                new Operation.CompareAndSet(valueOf(arguments.get(0)), arguments.get(1), verdict(line));
            default -> throw new IllegalArgumentException("no operation of a register: " + line);
        };
    }

    private static Verdict verdict(HistoryLine line) {
        if (!line.isDone()) {
            return Verdict.UNKNOWN;
        }
        return Boolean.parseBoolean(line.value()) ? Verdict.SWAPPED : Verdict.REFUSED;
    }

    private static Optional<String> valueOf(String text) {
        return Optional.of(text).filter(value -> !value.isEmpty());
    }
}
