package io.balsa.shard;

import io.balsa.protocol.QuotaOffer.Room;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

    /** A resting group renews its ceiling when the free room has changed by this part. */
    private static final int NOTABLE_PART = 8;

    private final long limit;
    private final Map<String, Account> accounts = new HashMap<>();

    /** The groups with a folder here whose sizes are not known yet. They may hold all the room that seems free. */
    private final Set<String> unknown = new HashSet<>();

    /** Empty after each change of an account. */
    private Optional<Totals> totals = Optional.empty();

    /** @param free negative if the groups do not fit */
    private record Totals(long free, long unreserved, double demands) {}

    private static final class Account {

        /** The room above its size that the last offer has named as its ceiling. */
        private long reachable;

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
    synchronized void expect(Map<String, Long> sizes, Set<String> reported) {
        unknown.removeIf(group -> reported.contains(group) || !sizes.containsKey(group));
        totals = Optional.empty();
        accounts.keySet().retainAll(sizes.keySet());
        sizes.forEach((group, size) -> {
            Account account = accounts.computeIfAbsent(group, first -> new Account());
            account.used = account.hasServer ? account.used : size;
        });
    }

    /** Does {@link io.balsa.role.replica.QuotaPool#offer}. */
    synchronized Room offer(String group, long used, long demand, long inForce) {
        Account own = account(group);
        totals = totals.filter(any -> own.used == used && own.inForce == inForce && own.demand == demand);
        own.hasServer = true;
        own.used = used;
        own.inForce = inForce;
        own.demand = demand;
        if (limit == 0) {
            return Room.fixed(0);
        }
        long reserved = own.reserved();
        own.reachable = reachable();
        own.offer(nextOffer(own));
        totals = totals.filter(any -> own.reserved() == reserved);
        return new Room(used, demand, own.offered, counted(used, limit, accounts.size()) + own.reachable);
    }

    private Account account(String group) {
        totals = totals.filter(any -> accounts.containsKey(group));
        return accounts.computeIfAbsent(group, first -> new Account());
    }

    private long nextOffer(Account own) {
        long base = counted(own.used, limit, accounts.size());
        long wanted = base + headroom(own.offered - base, own.demand, Math.max(0, totals().free()));
        long most = Math.max(Math.max(own.inForce, own.offered), own.reserved() + totals().unreserved());
        return Math.max(1, Math.min(wanted, unknown.isEmpty() || own.inForce == 0 ? most : own.inForce));
    }

    /** Notes a folder that the node has found at its start. */
    synchronized void found(String group) {
        unknown.add(group);
    }

    /** Notes that a group runs, and so has made an offer if it uses this quota at all. */
    synchronized void started(String group) {
        unknown.remove(group);
    }

    private long reachable() {
        return Math.max(0, totals().free() - limit / NEGLIGIBLE_PART);
    }

    /** Does {@link io.balsa.role.replica.QuotaPool#isOutdated}. */
    synchronized boolean isOutdated(String group) {
        Account own = accounts.get(group);
        return limit > 0
                && (own == null
                        || own.roundsInTransit > 0
                        || nextOffer(own) != own.offered
                        || Math.abs(reachable() - own.reachable) > own.reachable / NOTABLE_PART);
    }

    private Totals totals() {
        if (totals.isEmpty()) {
            long free = limit;
            long unreserved = limit;
            double demands = 0;
            for (Account account : accounts.values()) {
                free -= counted(account.used, limit, accounts.size());
                unreserved -= account.reserved();
                demands += (double) account.demand;
            }
            totals = Optional.of(new Totals(free, unreserved, Math.max(1, demands)));
        }
        return totals.orElseThrow();
    }

    /** Keeps the present headroom unless it is far from the ideal one, because each change is an entry. */
    private long headroom(long present, long demand, long free) {
        // Shared in proportion, or two groups could each get the half on one node, and neither on all.
        double demands = totals().demands();
        long ideal = free / 2 / accounts.size() + Math.min((long) (free * (demand / demands) / 2), 2 * demand);
        boolean isScarce = present < ideal / 2 || (present <= demand && present < ideal - ideal / 4);
        boolean isLavish = present - ideal > ideal / 4 + limit / NEGLIGIBLE_PART / accounts.size();
        return isScarce || isLavish ? ideal : present;
    }

    synchronized void watch(String group, LongSupplier used) {
        account(group).usedNow = used;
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
        return limit == 0 ? 0 : Math.round(100.0 * (limit - totals().free()) / limit);
    }

    /** Returns the room that groups of these sizes leave on a node; negative if they do not fit. */
    static long free(long limit, Collection<Long> sizes) {
        return limit
                - sizes.stream()
                        .mapToLong(size -> counted(size, limit, sizes.size()))
                        .sum();
    }

    /**
     * Returns the offers that each leader can compute for another node by itself. They leave half of the free room
     * unused, because the sizes are a little old. They are rounded, so that they seldom change.
     *
     * @param withheld the bytes that do not count as free
     */
    static Map<String, Room> estimates(long limit, Map<String, Long> sizes, long withheld) {
        long free = Math.max(0, free(limit, sizes.values()) - withheld);
        long step = Math.max(1, Long.highestOneBit(free / 4 / sizes.size()));
        Map<String, Room> offers = new HashMap<>();
        sizes.forEach((group, used) -> {
            long base = counted(used, limit, sizes.size());
            long offered = free < limit / NEGLIGIBLE_PART ? base : (base / step + 2) * step;
            offers.put(
                    group,
                    limit == 0
                            ? Room.fixed(0)
                            : new Room(used, 0, offered, base + Math.max(0, free - limit / NEGLIGIBLE_PART)));
        });
        return offers;
    }

    private static long counted(long used, long limit, int groups) {
        return Math.max(used, Math.max(1, limit / GUARANTEED_PART / groups));
    }
}
