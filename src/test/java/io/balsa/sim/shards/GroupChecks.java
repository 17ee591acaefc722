package io.balsa.sim.shards;

import io.balsa.config.Settings;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.role.observer.Observer;
import io.balsa.role.observer.Observer.Inspection;
import io.balsa.role.observer.Observer.Leadership;
import io.balsa.sim.checks.MessageChecks;
import io.balsa.sim.checks.SafetyChecks;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.fixture.CheckedServer;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.runtime.Violation;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.storage.StorageOptions;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Raft's own checks for one group of a {@link ShardedCluster}: those that run in every seed of a single group. */
final class GroupChecks {
    private final String group;
    private final Map<NodeId, Server> servers = new TreeMap<>();
    private final SafetyChecks safety;
    private final MessageChecks messages;
    private final Set<NodeId> emptied = new TreeSet<>();
    private boolean isOn = true;

    GroupChecks(String group, Collection<ShardedNode> nodes) {
        this.group = group;
        nodes.forEach(node -> servers.put(node.id(), new Server(node)));
        this.safety = new SafetyChecks(Configuration.NONE, servers.keySet());
        this.messages = new MessageChecks(servers::get, safety);
    }

    /** A test breaks an assumption of Raft in this group, as by setting a disk back. */
    void turnOff() {
        isOn = false;
    }

    SafetyChecks safety() {
        return safety;
    }

    Server serverOn(NodeId node) {
        return servers.get(node);
    }

    void onSend(SimNetwork.Transmission transmission) {
        if (isOn) {
            messages.onSend(transmission);
        }
    }

    void onArrival(SimNetwork.Transmission transmission) {
        messages.onArrival(transmission);
    }

    /** The group's server on one node, across its processes and folders. */
    final class Server implements CheckedServer, Observer {
        private final ShardedNode node;
        private Optional<Inspection> inspection = Optional.empty();
        private Optional<Leadership> leadership = Optional.empty();
        private boolean hasUsedFolder;
        private long recoveredIndex;

        private Server(ShardedNode node) {
            this.node = node;
        }

        void check() {
            try {
                if (isOn) {
                    safety.check(this);
                }
            } catch (Violation violation) {
                throw new Violation("in " + group, violation);
            }
        }

        /** Returns the index of the last entry that its folder had at the last start. */
        long recoveredIndex() {
            return recoveredIndex;
        }

        void stopped() {
            inspection = Optional.empty();
        }

        void lostFolder() {
            stopped();
            if (hasUsedFolder) {
                safety.lostFolder(this);
            }
            hasUsedFolder = false;
            if (group.equals(SimEnvironment.GROUP) && emptied.add(id()) && 2 * emptied.size() > servers.size()) {
                turnOff(); // these nodes may bootstrap a new main group, which no shard ever does
            }
        }

        @Override
        public void recovered(Inspection now) {
            inspection = Optional.of(now);
            recoveredIndex = now.durable().index();
            hasUsedFolder = true;
            if (isOn) {
                safety.recoveredInNode(this);
            }
        }

        @Override
        public void elected(Leadership now) {
            leadership = Optional.of(now);
        }

        @Override
        public Observer ofShard(String shard) {
            return node.server(shard);
        }

        @Override
        public NodeId id() {
            return node.id();
        }

        @Override
        public Settings settings() {
            return node.shards().settings();
        }

        @Override
        public Optional<Inspection> inspection() {
            return inspection;
        }

        @Override
        public Leadership leadership() {
            return leadership.orElseThrow();
        }

        @Override
        public SimDisk disk() {
            return node.folder(group);
        }

        @Override
        public StorageOptions storageOptions() {
            return node.storageOptions(group);
        }

        @Override
        public boolean hasBeenFull() {
            return disk().hasBeenFull();
        }

        @Override
        public boolean mayHaveDamagedStore() {
            return false;
        }
    }
}
