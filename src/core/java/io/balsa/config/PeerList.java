package io.balsa.config;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.model.PeerAddress;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Checks a list of members one after the other: those of {@code raft.peers}, of a restored backup, or of a change of
 * the members.
 */
@InternalApi
public final class PeerList {
    private final Map<String, String> names = new HashMap<>();
    private final Map<String, String> places = new HashMap<>();

    /**
     * Adds the next member.
     *
     * @return the reason if the member is invalid, or conflicts with an earlier one; completes "ADDRESS …"
     */
    public Optional<String> add(String name, String address) {
        if (!NodeId.isOne(name)) {
            return Optional.of("has the name \"" + name + "\", which " + SettingsReader.NAME_RULE);
        }
        try {
            PeerAddress peer = PeerAddress.parse(address);
            return peer.undialable().or(() -> repeated(name)).or(() -> taken(name, peer));
        } catch (IllegalArgumentException malformed) {
            return Optional.of(malformed.getMessage());
        }
    }

    /**
     * Rejects names that differ only in case, because they would share a folder on many file systems, and people
     * confuse them.
     */
    private Optional<String> repeated(String name) {
        String other = names.putIfAbsent(name.toLowerCase(Locale.ROOT), name);
        if (other == null) {
            return Optional.empty();
        }
        return Optional.of(
                other.equals(name)
                        ? "is the second address of " + name + ". Each node has one"
                        : "belongs to " + name + ", which differs from " + other + " only in upper and lower case");
    }

    private Optional<String> taken(String name, PeerAddress peer) {
        return Optional.ofNullable(places.putIfAbsent(peer.hostAndPort(), name))
                .map(other -> "has the host and port of " + other + ". Each node needs its own");
    }
}
