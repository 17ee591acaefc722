package io.balsa.typed.effect;

import io.balsa.model.Holding;
import io.balsa.store.KeyRange;
import io.balsa.store.SortedPairs;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The pairs of the kind {@link Keys#SESSION} on the heap: which sessions are watched, and which commands are stashed.
 * The host asks after each command, and must not wait for a disk.
 */
final class SessionMarks {
    private final Set<Long> watched = new HashSet<>();
    private final Set<Long> stashed = new HashSet<>();

    /** Those of the stashed commands that end with their client. */
    private final Set<Long> leased = new HashSet<>();

    /** The number of marks of each session that has any. */
    private final Map<Long, Integer> counts = new HashMap<>();

    private final Set<Long> holders = Collections.unmodifiableSet(counts.keySet());

    void load(SortedPairs pairs) {

        watched.clear();
        stashed.clear();
        leased.clear();
        counts.clear();
        pairs.iterate(KeyRange.withPrefix(Keys.of(Keys.SESSION)))
                .forEachRemaining(mark -> set(mark.key(), mark.value()));
    }

    void follow(CountedPairs.Change change) {
        if (change.key()[0] == Keys.SESSION) {
            set(change.key(), change.after());
        }
    }

    private void set(byte[] key, byte[] value) {
        boolean present = value != null;
        long session = Keys.firstNumber(key);
        long index = Keys.lastNumber(key);
        if (present && value.length > 0) {
            leased.add(index);
        } else {
            leased.remove(index);
        }
        Set<Long> marks = index == 0 ? watched : stashed;
        long mark = index == 0 ? session : index;

        if ((present ? marks.add(mark) : marks.remove(mark)) && session != 0) {
            counts.merge(session, present ? 1 : -1, (one, other) -> one + other == 0 ? null : one + other);
        }
    }

    Set<Long> holders() {
        return holders;
    }

    boolean isHolder(long session) {
        return !counts.isEmpty() && counts.containsKey(session);
    }

    boolean isWatched(long session) {
        return watched.contains(session);
    }

    Set<Long> leased() {
        return Collections.unmodifiableSet(leased);
    }

    boolean isStashed(long index) {
        return stashed.contains(index);
    }

    /** Returns a line for an operator's list of sessions, if the session is a holder. */
    Stream<Holding> heldBy(long session) {
        int waiting = counts.getOrDefault(session, 0) - (isWatched(session) ? 1 : 0);
        String name = waiting > 0 ? "(" + waiting + " stashed in a typed machine)" : "(watched by a typed machine)";
        return Stream.of(new Holding(Holding.Kind.WAIT, name.getBytes(StandardCharsets.UTF_8), 0, Keys.NO_VALUE))
                .filter(any -> isHolder(session));
    }
}
