package io.balsa.typed.effect;

import io.balsa.typed.protocol.EffectRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the stashed commands whose clients have gone. A client that waits keeps asking the leader for its answer, and
 * each such query is a lease. So waiting writes nothing to the log, and a client may be killed at any moment.
 *
 * <p>This is not replicated state. Time is counted in the leader's searches, which are at least a second apart, so a
 * pause of this process ends no lease.
 */
final class WaiterLeases {
    /** How long after the end of a query the next one may come. */
    private static final long GRACE = 7;

    /** The same for the first query that this leader gets. The client may still be looking for the leader. */
    private static final long FIRST_GRACE = 10;

    /** For the index of each command, the last search at which it has a client. */
    private final Map<Long, Long> leases = new HashMap<>();

    private long searches;
    private long lastTerm;

    /** @param stashed the indexes of all commands that need a lease */
    void renew(long index, Duration wait, Set<Long> stashed) {
        if (stashed.contains(index)) {
            leases.merge(index, searches + wait.toSeconds() + GRACE, Math::max);
        }
        if (leases.size() > 2 * stashed.size()) {
            leases.keySet().retainAll(stashed);
        }
    }

    /** Returns the commands that end the waits of those whose lease is over. */
    List<byte[]> search(Set<Long> stashed, long term) {
        searches++;
        if (term != lastTerm) { // the clients may have asked another leader in between
            leases.replaceAll((index, end) -> Math.max(end, searches + FIRST_GRACE));
            lastTerm = term;
        }
        leases.keySet().retainAll(stashed);
        List<Long> over = stashed.stream()
                .filter(index -> leases.computeIfAbsent(index, first -> searches + FIRST_GRACE) < searches)
                .sorted()
                .toList();
        List<byte[]> commands = new ArrayList<>();
        for (int from = 0; from < over.size(); from += EffectRequest.MOST_TICKETS) {
            int to = Math.min(over.size(), from + EffectRequest.MOST_TICKETS);
            commands.add(new EffectRequest.Abandon(over.subList(from, to)).encode());
        }
        return commands;
    }
}
