package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.balsa.model.AddressPattern;
import io.balsa.model.NodeId;
import io.balsa.platform.lookup.ThisHost;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads {@code raft.discovery}, and finds the name of the node if {@code raft.node-id} does not give it. */
final class DiscoveryReader {
    static final String ADDRESS = "raft.discovery.address";
    static final String NODE_ID = "raft.node-id";

    private static final String COUNT = "raft.discovery.count";
    private static final String FIRST = "raft.discovery.first";
    private static final String ALLOW_JOIN = "raft.discovery.allow-join";
    private static final String PEERS = "raft.peers";

    private final ConfigReader configReader;

    DiscoveryReader(ConfigReader configReader) {
        this.configReader = configReader;
    }

    /** Returns whether any key of the section has a value of the user, valid or not. */
    boolean isUsed() {
        return read().isPresent() || !configReader.usable(ADDRESS, COUNT, FIRST, ALLOW_JOIN);
    }

    /** Returns the section; empty when it is not used, or has a problem. */
    Optional<Discovery> read() {
        String address = configReader.read(ADDRESS, ValueType.TEXT);
        int count = (int) (long) configReader.read(COUNT, ValueType.COUNT, 0L, 99L);
        int first = (int) (long) configReader.read(FIRST, ValueType.COUNT, 0L, 1000L);
        boolean allowJoin = configReader.read(ALLOW_JOIN, ValueType.SWITCH);
        boolean unused = address.isEmpty() && count == 0 && first == 0 && !allowJoin;
        if (unused || !configReader.usable(ADDRESS, COUNT, FIRST, ALLOW_JOIN)) {
            return Optional.empty();
        }
        checkCount(count, allowJoin);
        checkNoPeers();
        return pattern(address, first, count)
                .filter(pattern -> configReader.usable(ADDRESS, COUNT, ALLOW_JOIN))
                .map(pattern -> new Discovery(pattern, first, count, allowJoin));
    }

    private void checkCount(int count, boolean allowJoin) {
        if (count == 0) {
            configReader.addProblem(
                    COUNT, COUNT + "  is missing. Set it to the number of nodes that bootstrap the cluster, such as 3");
        } else if (count == 1 && allowJoin) {
            configReader.reject(
                    ALLOW_JOIN,
                    "needs a " + COUNT + " above 1, because a single founder that has lost its data folder would"
                            + " bootstrap a second cluster. To grow from one node, set the count to the new number of"
                            + " nodes");
        }
    }

    private void checkNoPeers() {
        if (configReader.usable(PEERS)
                && !configReader.config().getObject(PEERS).isEmpty()) {
            configReader.addProblem(PEERS, PEERS + "  and raft.discovery both name the members. Remove one of them");
        }
    }

    private Optional<AddressPattern> pattern(String address, int first, int count) {
        if (address.isEmpty()) {
            configReader.addProblem(
                    ADDRESS,
                    ADDRESS + "  is missing. Set it to a pattern such as \"balsa-{n}.balsa:7051\", or remove the other"
                            + " keys of raft.discovery");
            return Optional.empty();
        }
        try {
            AddressPattern pattern = new AddressPattern(address);
            checkFounders(pattern, first, Math.max(1, count));
            return Optional.of(pattern);
        } catch (IllegalArgumentException malformed) {
            configReader.reject(ADDRESS, malformed.getMessage());
            return Optional.empty();
        }
    }

    private void checkFounders(AddressPattern pattern, int first, int count) {
        PeerList list = new PeerList();
        for (int number = first; number < first + count && configReader.usable(ADDRESS); number++) {
            String start = "with the number " + number + " ";
            list.add(pattern.name(number), pattern.address(number))
                    .ifPresent(why -> configReader.reject(ADDRESS, start + why));
        }
    }

    /** Returns the name of this node; empty when there is a problem. */
    Optional<NodeId> nodeId(Discovery discovery, Supplier<ThisHost> host) {
        if (!configReader.config().hasPath(NODE_ID)) {
            ThisHost own = host.get();
            return onlyOne(discovery, own, own.find(discovery.pattern(), discovery.first(), discovery.count()));
        }
        Optional<NodeId> given = Optional.of(configReader.required(NODE_ID, ""))
                .filter(NodeId::isOne)
                .map(NodeId::of)
                .filter(node -> discovery.addressOf(node).isPresent());
        if (given.isEmpty() && configReader.usable(NODE_ID)) {
            configReader.reject(
                    NODE_ID,
                    "is not among the nodes of raft.discovery (" + names(discovery)
                            + "). Set it to one of them, or remove it so that the host name decides");
        }
        return given;
    }

    private Optional<NodeId> onlyOne(Discovery discovery, ThisHost host, ThisHost.Found found) {
        List<NodeId> nodes = found.nodes();
        String problem;
        if (nodes.isEmpty() && !found.unanswered().isEmpty()) {
            problem = "the name server does not say in time whether this host is "
                    + found.unanswered().get(0) + ". Check the name server, or set " + NODE_ID + "; a process that is"
                    + " only a client can name the nodes in " + PEERS + " instead";
        } else if (nodes.isEmpty()) {
            problem = "the host name \"" + host.name() + "\" is none of " + names(discovery) + ", and none of their"
                    + " addresses leads to this host. Correct " + ADDRESS + ", or set " + NODE_ID;
        } else if (nodes.size() > 1) {
            problem = "the addresses of " + nodes + " all lead to this host. Set it to one of them";
        } else if (discovery.addressOf(nodes.get(0)).isEmpty()) {
            problem = "the host " + nodes.get(0) + " has a number below " + FIRST + " = " + discovery.first()
                    + ". Set that to the lowest number, on all nodes";
        } else {
            return Optional.of(nodes.get(0));
        }
        configReader.addProblem(NODE_ID, NODE_ID + "  is not set, and " + problem);
        return Optional.empty();
    }

    private static String names(Discovery discovery) {
        AddressPattern pattern = discovery.pattern();
        return pattern.name(discovery.first()) + ", " + pattern.name(discovery.first() + 1) + " and so on";
    }

    /** See {@link NodeConfig#withOwnName}. */
    static Config withOwnName(Config config, Supplier<ThisHost> host) {
        if (config.hasPath(NODE_ID)) {
            return config;
        }
        ConfigReader configReader = ConfigFiles.reader(ConfigFiles.withDefaults(config), "configuration");
        UnknownKeys.report(configReader);
        DiscoveryReader reader = new DiscoveryReader(configReader);
        Optional<NodeId> node = reader.read().flatMap(discovery -> {
            ThisHost own = host.get();
            ThisHost.Found found = own.find(discovery.pattern(), discovery.first(), discovery.count());
            boolean isClient = found.nodes().isEmpty() && found.unanswered().isEmpty();
            return isClient ? Optional.empty() : reader.onlyOne(discovery, own, found);
        });
        configReader.throwIfInvalid();
        return node.map(found -> named(config, found)).orElse(config);
    }

    /** Returns the configuration with the name that was found, so that nothing looks it up again. */
    static Config named(Config config, NodeId node) {
        return config.hasPath(NODE_ID)
                ? config
                : config.withValue(NODE_ID, ConfigValueFactory.fromAnyRef(node.name(), ADDRESS));
    }
}
