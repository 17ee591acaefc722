package io.balsa.shard;

import io.balsa.protocol.QuotaOffer.Room;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Divides one quota of a node among its groups, by their sizes. Half of the free room is spread evenly, and the other
 * half waits for the groups that grow. Room goes to another group only when the log of the first one has given it up,
 * so the sum of all limits stays within the quota. Thread-safe.
 */
final class QuotaLedger {
    /** This part of the quota is spread evenly for good, so that a group that fills the node stops no small one. */
    private static final int GUARANTEED_PART = 16;

    /** This part of the quota is not worth an entry in a log. */
    private static final int NEGLIGIBLE_PART = 256;

    /** For so many rounds an offer stays reserved after it was lowered, because a leader may still act on it. */
    private static final int ROUNDS_IN_TRANSIT = 3;

    private final long limit;
    private final Map<String, Account> accounts = new HashMap<>();

    private static final class Account {
        private long used;
        private long inForce;
        private long demand;
        private long offered;
        private long withdrawn;
        private int roundsInTransit;
        private boolean hasServer;
        private LongSupplier usedNow = () -> used;

        long reserved() {
            return Math.max(Math.max(used, inForce), Math.max(offered, withdrawn));
        }

        void offer(long next) {
            if (next < offered) {
                withdrawn = Math.max(withdrawn, offered);
                roundsInTransit = ROUNDS_IN_TRANSIT;
            } else if (roundsInTransit > 0 && --roundsInTransit == 0) {
                withdrawn = 0;
            }
            offered = next;
        }
    }

    /** @param limit in bytes; 0 for none */
    QuotaLedger(long limit) {
        this.limit = limit;
    }

    /** Names all groups that this node has or is to get. Their sizes count until their servers here give theirs. */
    synchronized void expect(Map<String, Long> sizes) {
        accounts.keySet().retainAll(sizes.keySet());
        sizes.forEach((group, size) -> {
            Account account = accounts.computeIfAbsent(group, first -> new Account());
            account.used = account.hasServer ? account.used : size;
        });
    }

    /** Does {@link io.balsa.role.replica.QuotaPool#offer}. */
    synchronized Room offer(String group, long used, long demand, long inForce) {
        Account own = accounts.computeIfAbsent(group, first -> new Account());
        own.hasServer = true;
        own.used = used;
        own.inForce = inForce;
        own.demand = demand;
        if (limit == 0) {
            return Room.fixed(0);
        }
        long base = counted(used, limit, accounts.size());
        long free = Math.max(0, free(limit, sizes()));
        long wanted = base + headroom(own.offered - base, demand, free);
        long unreserved =
                limit - accounts.values().stream().mapToLong(Account::reserved).sum();
        long most = Math.max(Math.max(inForce, own.offered), own.reserved() + unreserved);
        own.offer(Math.max(1, Math.min(wanted, most)));
        return new Room(used, demand, own.offered, base + Math.max(0, free - limit / NEGLIGIBLE_PART));
    }

    /** Keeps the present headroom unless it is far from the ideal one, because each change is an entry. */
    private long headroom(long present, long demand, long free) {
        // Shared in proportion, or two groups could each get the half on one node, and neither on all.
        double demands = Math.max(
                1,
                accounts.values().stream()
                        .mapToDouble(account -> account.demand)
                        .sum());
        long ideal = free / 2 / accounts.size() + Math.min((long) (free * (demand / demands) / 2), 2 * demand);
        boolean isScarce = present < ideal / 2 || (present <= demand && present < ideal - ideal / 4);
        boolean isLavish = present - ideal > ideal / 4 + limit / NEGLIGIBLE_PART / accounts.size();
        return isScarce || isLavish ? ideal : present;
    }

    synchronized void watch(String group, LongSupplier used) {
        accounts.computeIfAbsent(group, first -> new Account()).usedNow = used;
    }

    synchronized boolean hasRoom() {
        return free(
                        limit,
                        accounts.values().stream()
                                .map(account -> account.usedNow.getAsLong())
                                .toList())
                > limit / NEGLIGIBLE_PART;
    }

    synchronized long usedBy(String group) {
        return accounts.containsKey(group) ? accounts.get(group).used : 0;
    }

    /** Returns how much of the quota is no longer free, in percent. */
    synchronized long percent() {
        return limit == 0 ? 0 : Math.round(100.0 * (limit - free(limit, sizes())) / limit);
    }

    private List<Long> sizes() {
        return accounts.values().stream().map(account -> account.used).toList();
    }

    /** Returns the room that groups of these sizes leave on a node; negative if they do not fit. */
    static long free(long limit, Collection<Long> sizes) {
        return limit
                - sizes.stream()
                        .mapToLong(size -> counted(size, limit, sizes.size()))
                        .sum();
    }

    /**
     * Returns an offer that each leader can compute for another node by itself. It leaves half of the free room
     * unused, because the sizes are a little old. It is rounded, so that it seldom changes.
     */
    static Room standIn(long limit, long used, Collection<Long> sizes) {
        if (limit == 0) {
            return Room.fixed(0);
        }
        long base = counted(used, limit, sizes.size());
        long free = Math.max(0, free(limit, sizes));
        long step = Math.max(1, Long.highestOneBit(free / 4 / sizes.size()));
        long offered = free < limit / NEGLIGIBLE_PART ? base : (base / step + 2) * step;
        return new Room(used, 0, offered, base + Math.max(0, free - limit / NEGLIGIBLE_PART));
    }

    private static long counted(long used, long limit, int groups) {
        return Math.max(used, Math.max(1, limit / GUARANTEED_PART / groups));
    }
}
