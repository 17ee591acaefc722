package io.balsa.it.longrun;

import io.balsa.coordination.Coordination;
import io.balsa.coordination.SharedMap;
import io.balsa.history.HistoryLine;
import io.balsa.history.HistoryLine.Kind;
import io.balsa.history.HistoryLine.Result;
import io.balsa.history.RegisterCheck;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Contends with the others of its kind for a register, which is replaced when it has had its operations. */
final class RegisterWorker extends Worker {
    private final Turns turns;
    private final List<SharedMap> maps;
    private String believed = "";
    private long written;

    /** After an unknown result it only reads until it is answered: each such write doubles the work of the check. */
    private boolean inDoubt;

    /** What all register workers share. */
    static final class Turns {
        private final AtomicLong next = new AtomicLong();
        private final Map<String, Integer> returned = new ConcurrentHashMap<>();

        private String nextKey() {
            return Long.toString(next.getAndIncrement() / RegisterCheck.OPERATIONS_OF_A_KEY);
        }

        /** Counts an operation that has returned, and returns whether it was the last one on this key. */
        private boolean completes(String key) {
            return returned.merge(key, 1, Integer::sum) == RegisterCheck.OPERATIONS_OF_A_KEY
                    && returned.remove(key) != null;
        }
    }

    /** @param groups each register is in the next of them */
    RegisterWorker(Setting setting, Turns turns, List<Coordination> groups) {
        super(setting, 300);
        this.turns = turns;
        this.maps = groups.stream().map(group -> group.map(RegisterCheck.MAP)).toList();
    }

    private SharedMap mapOf(String key) {
        return maps.get(Integer.parseInt(key) % maps.size());
    }

    @Override
    void step() {
        String key = turns.nextKey();
        HistoryLine line = request(key, RegisterCheck.MAP + "/" + key, name + "-" + ++written);
        inDoubt = line.result() == Result.UNKNOWN || (inDoubt && !line.isDone());
        if (line.isDone() && line.kind() == Kind.GET) {
            believed = line.value();
        }
        if (turns.completes(key)) {
            // No check depends on the removal, and a few keys that stay take little room.
            var _ = mapOf(key).removeAsync(key);
        }
    }

    private HistoryLine request(String key, String fullKey, String value) {
        return switch (inDoubt ? 0 : random.nextInt(5)) {
            case 0, 1, 2 -> call(Kind.GET, fullKey, () -> mapOf(key).get(key).orElse(""));
            case 3 -> put(fullKey, value, () -> mapOf(key).put(key, value));
            default -> call(Kind.COMPARE_AND_SET, fullKey, () -> swap(key, value), believed, value);
        };
    }

    private boolean swap(String key, String value) {
        return believed.isEmpty()
                ? mapOf(key).putIfAbsent(key, value)
                : mapOf(key).replace(key, believed, value);
    }
}
