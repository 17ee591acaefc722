package io.balsa.sim.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.kv.KvCommand;
import io.balsa.kv.KvCommand.PutExpiring;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.MalformedException;
import io.balsa.machine.SessionMachine;
import io.balsa.machine.StateMachine;
import io.balsa.sim.coordination.ObservedMachine.Cause;
import io.balsa.sim.coordination.ObservedMachine.Step;
import io.balsa.sim.runtime.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Checks keys that expire, and what watchers learn about them. Works out from the commands and their log times alone
 * which key has which value.
 */
final class KeyChecks {
    /** The map that has all keys. */
    static final String MAP = "m";

    private final KeptSessions sessions;
    private final ReplicaSteps<Map<String, String>> steps = new ReplicaSteps<>();
    private final TreeMap<String, Value> values = new TreeMap<>();
    private final List<Change> changes = new ArrayList<>();
    private final Map<Long, String> applied = new HashMap<>();
    private final Map<String, Integer> timesStored = new HashMap<>();
    private final List<String> duplicates = new ArrayList<>();
    private long expired;
    private long watched;
    private long gaps;

    KeyChecks(KeptSessions sessions) {
        this.sessions = sessions;
    }

    /** A value, and the log time or the session with which it ends. */
    private record Value(String text, long end, long session) {}

    /** A change of a key; without a value, it was removed. */
    record Change(long index, String key, Optional<String> value) {
        static Change of(KvReply.Change change) {
            return new Change(
                    change.index(),
                    new String(change.key(), UTF_8),
                    change.value().map(value -> new String(value, UTF_8)));
        }
    }

    /** Returns the key of the store for a key of {@link #MAP}. */
    static String inMap(String key) {
        return MAP + "/" + key;
    }

    /** Values whose time was over. */
    long expired() {
        return expired;
    }

    /** Changes that watchers have got. */
    long watched() {
        return watched;
    }

    /** How often a watcher asked for changes and got the present state instead. */
    long gaps() {
        return gaps;
    }

    /** The commands that were applied, by index. */
    Map<Long, String> applied() {
        return applied;
    }

    boolean areAllGone() {
        return values.isEmpty();
    }

    Optional<String> valueOf(String key) {
        return Optional.ofNullable(values.get(key)).map(Value::text);
    }

    int timesStored(String value) {
        return timesStored.getOrDefault(value, 0);
    }

    /** The network has made a second copy of a command, which Artery never does. */
    void recordDuplicate(byte[] command) {
        duplicates.add(new String(command, UTF_8));
    }

    /**
     * A program was told whether its write has stored a value that no other write has. A server may refuse one copy of
     * a duplicate and apply the other, and the client then rightly repeats the write in its next session.
     */
    void checkConfirmed(String value, boolean stored) {
        int surplus = timesStored(value) - (stored ? 1 : 0);
        if (surplus < 0 || (surplus > 0 && !isDuplicate(value))) {
            throw new Violation("Writers are told the truth", value + " was stored " + timesStored(value) + " times");
        }
    }

    private boolean isDuplicate(String value) {
        return duplicates.stream().anyMatch(Pattern.compile(value + "(?!\\d)").asPredicate());
    }

    /** Returns how many changes there were up to an index. */
    int changesUpTo(long index) {
        return changesBetween(-1, index).size();
    }

    /** Returns the changes after so many. */
    List<Change> changesFrom(int position) {
        return changes.subList(position, changes.size());
    }

    /** The index of the last change; 0 when there was none. */
    long lastChange() {
        return changes.isEmpty() ? 0 : changes.get(changes.size() - 1).index();
    }

    /**
     * A watcher has asked for the changes after an index. It gets each of them once and in order; after a
     * gap, it gets the state at {@code next}.
     */
    void checkAnswer(long after, KvReply.Changes answer) {
        List<Change> seen = answer.changes().stream().map(Change::of).toList();
        List<Change> expected = answer.gap() ? stateAt(answer.next()) : changesBetween(after, answer.next());
        boolean isComplete = (answer.gap() && answer.more())
                ? expected.subList(0, Math.min(seen.size(), expected.size())).equals(seen)
                : expected.equals(seen);
        if (!isComplete || answer.next() < after) {
            throw new Violation(
                    "Watchers miss nothing", "after " + after + ": " + answer + " " + seen + " instead of " + expected);
        }
        watched += answer.gap() ? 0 : seen.size();
        gaps += answer.gap() && after >= 0 ? 1 : 0;
    }

    private List<Change> changesBetween(long after, long last) {
        return changes.stream()
                .filter(change -> change.index() > after && change.index() <= last)
                .toList();
    }

    List<Change> stateAt(long index) {
        TreeMap<String, Change> state = new TreeMap<>();
        for (Change change : changesBetween(-1, index)) {
            if (change.value().isPresent()) {
                state.put(change.key(), new Change(index, change.key(), change.value()));
            } else {
                state.remove(change.key());
            }
        }
        return List.copyOf(state.values());
    }

    /** A server has done a step. */
    void check(Step step, StateMachine machine) {
        Map<String, String> pairs = pairsOf(machine);
        if (steps.isNew(step)) {
            follow(step);
            Map<String, String> expected = new TreeMap<>();
            values.forEach((key, value) -> expected.put(key, value.text()));
            if (!pairs.equals(expected)) {
                throw new Violation("Values end in time", step + ": " + pairs + " instead of " + expected);
            }
        }
        steps.record(step, pairs);
    }

    private static Map<String, String> pairsOf(StateMachine machine) {
        try {
            byte[] all = machine.query(KvQuery.Scan.of(new byte[0]).encode());
            Map<String, String> pairs = new TreeMap<>();
            for (KvReply.Pair pair : KvReply.decode(all).page().pairs()) {
                pairs.put(new String(pair.key(), UTF_8), new String(pair.value(), UTF_8));
            }
            return pairs;
        } catch (MalformedException e) {
            throw new Violation("Queries are answered", e);
        }
    }

    private void follow(Step step) {
        SessionMachine.Origin origin = step.origin();
        if (step.cause() == Cause.END_OF_SESSION) {
            if (removeAll(origin, value -> value.session() == origin.session())) {
                sessions.checkEnd(step);
            }
            return;
        }
        // The host expires values before it applies a command; when it does not, the command still finds them.
        removeAll(origin, value -> value.end() <= origin.time());
        if (step.cause() == Cause.COMMAND) {
            follow(origin, decode(step.command()));
            applied.put(origin.index(), "a command for keys");
        }
    }

    /** Removes values in the order of their ends. Returns whether there were any. */
    private boolean removeAll(SessionMachine.Origin origin, Predicate<Value> ended) {
        List<String> keys = values.entrySet().stream()
                .filter(entry -> ended.test(entry.getValue()))
                .sorted(Map.Entry.comparingByValue((one, other) -> Long.compare(one.end(), other.end())))
                .map(Map.Entry::getKey)
                .toList();
        keys.forEach(key -> remove(origin, key));
        expired += keys.size();
        return !keys.isEmpty();
    }

    private void follow(SessionMachine.Origin origin, KvCommand command) {
        if (command instanceof PutExpiring put) {
            String key = new String(put.key(), UTF_8);
            String text = new String(put.value(), UTF_8);
            boolean ofSession = put.ttlMillis() == 0;
            long end = ofSession ? SessionMachine.NEVER : origin.time() + put.ttlMillis();
            values.put(key, new Value(text, end, ofSession ? origin.session() : 0));
            changes.add(new Change(origin.index(), key, Optional.of(text)));
            timesStored.merge(text, 1, Integer::sum);
        } else if (command instanceof KvCommand.Delete delete) {
            remove(origin, new String(delete.key(), UTF_8));
        } else if (command instanceof KvCommand.Transaction transaction
                && transaction.conditions().stream().allMatch(this::holds)) {
            transaction.writes().forEach(write -> follow(origin, write));
        }
    }

    private boolean holds(KvCommand.Condition condition) {
        Optional<String> present = valueOf(new String(condition.key(), UTF_8));
        return present.equals(condition.expected().map(value -> new String(value, UTF_8)));
    }

    private void remove(SessionMachine.Origin origin, String key) {
        if (values.remove(key) != null) {
            changes.add(new Change(origin.index(), key, Optional.empty()));
        }
    }

    private static KvCommand decode(byte[] command) {
        try {
            return KvCommand.decode(command);
        } catch (MalformedException e) {
            throw new Violation("Commands arrive whole", e);
        }
    }
}
