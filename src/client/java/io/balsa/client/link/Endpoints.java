package io.balsa.client.link;

import io.balsa.InternalApi;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * All servers that a client knows, and the current leader as far as it knows.
 *
 * <p>A server counts as the leader if it says so itself, or if another server has just named it. While no leader is
 * known, the client asks all servers.
 *
 * @param <E> the kind of server
 */
@InternalApi
public final class Endpoints<E extends Endpoint> {
    /**
     * Largest number of servers to remember. It is more than any cluster has members, and limits memory if servers name
     * wrong addresses. A further one takes the place of the server that has not been named for the longest time.
     */
    public static final int MOST = 64;

    /** How many redirects in a row a client follows before it asks all servers. */
    static final int MOST_REDIRECTS = 3;

    private final Function<String, E> dial;
    private final Map<String, E> known = new LinkedHashMap<>();
    /** The addresses that the client may forget, in the order in which they were last named. */
    private final Set<String> learned = new LinkedHashSet<>();

    private Optional<Endpoint> leader = Optional.empty();
    private long leaderTerm;
    private int redirects;
    private boolean isOfShard;

    public Endpoints(Function<String, E> dial) {
        this.dial = dial;
    }

    /**
     * Remembers the servers that the client was given. The client never forgets them, as long as they take at most half
     * of the table.
     */
    public void configure(List<String> addresses) {
        for (String address : addresses) {
            at(address);
            if (known.size() <= MOST / 2) {
                learned.remove(address);
            }
        }
    }

    /**
     * Notes that only some of the nodes have the group. Each is asked before it gets a query or a subscription.
     */
    public void searchReplicas() {
        isOfShard = true;
        known.values().forEach(endpoint -> endpoint.setAbsent(true));
    }

    /** Records that a server has refused what any replica would answer. A shard may have moved away from it. */
    public void replicaDenied(Endpoint endpoint) {
        endpoint.setAbsent(isOfShard);
    }

    /** Returns the server at an address, and remembers it. */
    public E at(String address) {
        if (!known.containsKey(address)) {
            makeRoom();
            known.put(address, dial.apply(address));
            learned.add(address);
        } else if (learned.remove(address)) {
            learned.add(address);
        }
        return known.get(address);
    }

    /** Remembers a node of the cluster. The client of a shard asks a new one before it counts on a replica there. */
    public void addNode(String address) {
        boolean mayLackGroup = isOfShard && !known.containsKey(address);
        E node = at(address);
        if (mayLackGroup) {
            node.setAbsent(true);
        }
    }

    private void makeRoom() {
        if (known.size() >= MOST) {
            String oldest = learned.stream()
                    .filter(address -> !isLeader(known.get(address)))
                    .findFirst()
                    .orElseThrow();
            learned.remove(oldest);
            known.remove(oldest);
        }
    }

    public Collection<E> all() {
        return Collections.unmodifiableCollection(known.values());
    }

    /** Returns whether every known server belongs to another cluster or group, so that waiting will not help. */
    public boolean areAllForeign() {
        return !known.isEmpty() && known.values().stream().allMatch(Endpoint::isForeign);
    }

    /** Returns whether some servers answer, and all of these belong to another cluster or group. */
    public boolean onlyForeignAnswer(long now) {
        return anyServer(now).isEmpty() && known.values().stream().anyMatch(Endpoint::isForeign);
    }

    /** Describes why there is no server to send a request to. */
    public String describeSilence(long now) {
        if (all().stream().anyMatch(endpoint -> endpoint.isAbsent() && endpoint.answers(now))) {
            return "no node that has the shard answers; client.sh shard list shows them";
        }
        return "none of " + all()
                + (onlyForeignAnswer(now) ? " belongs to the requested cluster and group" : " answers");
    }

    /** Returns the leader, if it is known and answers. */
    public Optional<Endpoint> leader(long now) {
        return leader.filter(endpoint -> endpoint.answers(now));
    }

    /** Returns any server that answers. Prefers one in this process, and the leader only if there is no other. */
    public Optional<Endpoint> anyServer(long now) {
        Optional<Endpoint> found = Optional.empty();
        for (Endpoint endpoint : known.values()) {
            boolean wantsAnother = found.isEmpty() || (!found.get().isLocal() && isLeader(found.get()));
            if (wantsAnother && endpoint.answers(now) && !endpoint.isAbsent()) {
                found = Optional.of(endpoint);
            }
        }
        return found;
    }

    /**
     * Records that a server says that it is the leader.
     *
     * @param quorum whether it hears a majority; if not, another leader may have replaced it without its knowledge
     */
    public void leadershipClaimed(Endpoint endpoint, long term, boolean quorum) {
        if (quorum || term >= leaderTerm) {
            leaderTerm = term;
            leader = Optional.of(endpoint);
        }
    }

    /** Records that a server is not the leader. It may have named the server that is. */
    public void leadershipDenied(Endpoint endpoint, Optional<String> named, long now) {
        if (isLeader(endpoint)) {
            leader = Optional.empty();
        }
        Optional<Endpoint> other = named.<Endpoint>map(this::at).filter(candidate -> candidate != endpoint);
        if (leader(now).isEmpty() && other.isPresent() && redirects < MOST_REDIRECTS) {
            redirects += other.get().answers(now) ? 1 : 0;
            other.get().onNamedAsLeader(now);
            leader = other;
        }
    }

    /** Records that a server follows this leader. The one that the client knows is outdated if its term is older. */
    public void leaderFollowed(String address, long term) {
        if (term > leaderTerm) {
            leaderTerm = term;
            leader = leader.filter(endpoint -> endpoint.address().equals(address));
        }
    }

    /** Records that the leader has carried out a request, and allows redirects again. */
    public void leadershipConfirmed() {
        redirects = 0;
    }

    /** Forgets the leader if it is this server, and allows redirects again. */
    public void forgetLeader(Endpoint endpoint) {
        redirects = 0;
        if (isLeader(endpoint)) {
            leader = Optional.empty();
        }
    }

    private boolean isLeader(Endpoint endpoint) {
        return leader.equals(Optional.of(endpoint));
    }
}
