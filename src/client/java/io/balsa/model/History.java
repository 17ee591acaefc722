package io.balsa.model;

import io.balsa.InternalApi;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;

/**
 * The identity of a log and of all its copies. Raft compares entries by index and term, which proves that they are
 * equal only among logs that have grown from one beginning. A founding, a restore and a forced recovery each make a new
 * beginning, perhaps under the same cluster id, and so each gives its log a new history.
 *
 * @param id unique to this history; 0 for a log that never had one
 * @param settled whether every later leader has this history, because an entry was committed under it. Before that,
 *     the next leader may give another id
 * @param givenUp the ids of the histories that forced recoveries have given up for this one, oldest first
 */
@InternalApi
public record History(long id, Origin origin, boolean settled, List<Long> givenUp) {
    /** The history of a new folder, and of one that a version before format level 5 has written. */
    public static final History NONE = new History(0, Origin.UNNAMED, false, List.of());

    private static final int MAX_GIVEN_UP = 8;

    /** Under one leader a history may lose its id, be given one by the upgrade, and be settled, in this order. */
    private static final Comparator<History> PROGRESS = Comparator.comparing(
                    (History history) -> history.origin == Origin.UPGRADED)
            .thenComparing(history -> history.origin == Origin.UNNAMED)
            .thenComparing(History::settled);

    /** What has given a history its id. The order is part of the format on disk. */
    public enum Origin {
        /** The id does not count, because members of older versions share the log and cannot keep one. */
        UNNAMED,
        /** The log was without an id until its cluster reached format level 5. */
        UPGRADED,
        FOUNDED,
        RESTORED,
        RECOVERED
    }

    public History {
        givenUp = List.copyOf(givenUp.subList(Math.max(0, givenUp.size() - MAX_GIVEN_UP), givenUp.size()));
    }

    public static History founded(long id) {
        return new History(id, Origin.FOUNDED, false, List.of());
    }

    public static History restored(long id) {
        return new History(id, Origin.RESTORED, true, List.of());
    }

    /** Returns the history with which a forced recovery continues this one. */
    public History recovered(long newId) {
        List<Long> before = new ArrayList<>(givenUp);
        before.add(id);
        return new History(newId, Origin.RECOVERED, true, before);
    }

    /** Returns this history with an id that counts from now on. */
    public History upgraded(long newId) {
        return new History(id == 0 ? newId : id, Origin.UPGRADED, false, givenUp);
    }

    /** Returns this history as one that older versions share. The id stays, so that its other holders follow suit. */
    public History unnamed() {
        return new History(id, Origin.UNNAMED, settled, givenUp);
    }

    public History asSettled() {
        return new History(id, origin, true, givenUp);
    }

    /** Whether a log of this history belongs to it for good. */
    public boolean binds() {
        return settled && origin != Origin.UNNAMED;
    }

    /** Returns the id if it {@link #binds}, and otherwise 0. */
    public long bindingId() {
        return binds() ? id : 0;
    }

    /** Whether every copy of the log has had the id from its first entry on, so that a log without it is no copy. */
    public boolean excludesUnnamed() {
        return origin != Origin.UNNAMED && origin != Origin.UPGRADED;
    }

    public boolean hasIdOf(History other) {
        return id != 0 && id == other.id;
    }

    /** Whether a server whose log has this history may follow, or vote for, a server whose log has the other one. */
    public boolean accepts(History other) {
        if (hasIdOf(other)) {
            return true;
        }
        // A founding that is not settled may have failed, and then the next one replaces it.
        boolean foundsAgain = origin == Origin.FOUNDED && other.origin == Origin.FOUNDED;
        return !binds() && (foundsAgain || !other.excludesUnnamed());
    }

    /** Whether a forced recovery has given up the other history for this one. */
    public boolean replaces(History other) {
        return givenUp.contains(other.id);
    }

    /** Returns the later of two states of one history. Messages may overtake each other. */
    public History orLater(History other) {
        return PROGRESS.compare(other, this) > 0 ? other : this;
    }

    /** Returns the id and its origin for people, such as {@code 5be1a0c27d94f310 (founded)}. */
    public String describe() {
        String hex = HexFormat.of().toHexDigits(id);
        return switch (origin) {
            case UNNAMED -> "without an id (below format level 5)";
            case UPGRADED -> hex + " (from an upgrade)";
            case FOUNDED -> hex + " (founded)";
            case RESTORED -> hex + " (restored)";
            case RECOVERED -> hex + " (recovered)";
        };
    }
}
