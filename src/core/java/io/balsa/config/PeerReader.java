package io.balsa.config;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.balsa.model.NodeId;
import io.balsa.model.PeerAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads {@code raft.peers}. */
final class PeerReader {
    private static final String KEY = "raft.peers";

    private final ConfigReader configReader;

    PeerReader(ConfigReader configReader) {
        this.configReader = configReader;
    }

    /** Returns the addresses of the members by name, in the full form. */
    SortedMap<NodeId, String> read() {
        SortedMap<NodeId, String> peers = new TreeMap<>();
        Map<String, String> taken = new HashMap<>();
        if (configReader.isInBadSection(KEY) || !configReader.usable(KEY)) {
            return peers;
        }
        ConfigObject entries = configReader.config().getObject(KEY);
        if (entries.isEmpty()) {
            configReader.addProblem(KEY, KEY + "  is empty. Name each member: NAME = \"HOST:PORT\"");
        }
        new TreeMap<>(entries).forEach((name, value) -> {
            if (NodeId.isOne(name)) {
                peers.put(NodeId.of(name), PeerAddress.expand(text(value)));
                check(key(name), value, taken);
            } else {
                configReader.addProblem(key(name), key(name) + "  the name of a node " + SettingsReader.NAME_RULE);
            }
        });
        return peers;
    }

    private void check(String key, ConfigValue value, Map<String, String> taken) {
        if (value.valueType() == ConfigValueType.OBJECT) {
            configReader.reject(key, "is a section and no address. A name with a dot in it must stand in quotes");
            return;
        }
        try {
            PeerAddress peer = PeerAddress.parse(text(value));
            String other = taken.putIfAbsent(peer.host() + ":" + peer.port(), key);
            if (other != null) {
                configReader.reject(key, "has the host and port of " + other + ". Each node needs its own");
            }
        } catch (IllegalArgumentException malformed) {
            configReader.reject(key, malformed.getMessage());
        }
    }

    /**
     * Checks members more strictly than {@link #read}, which accepts the peers of existing clusters: every address must
     * be usable, and belong to one member.
     */
    void checkStrictly() {
        PeerList list = new PeerList();
        new TreeMap<>(configReader.config().getObject(KEY)).forEach((name, value) -> {
            String key = key(name);
            list.add(name, text(value)).ifPresent(why -> configReader.reject(key, why));
        });
    }

    private static String key(String name) {
        return KEY + "." + ConfigUtil.joinPath(name);
    }

    private static String text(ConfigValue value) {
        return value.valueType() == ConfigValueType.STRING ? (String) value.unwrapped() : "";
    }
}
