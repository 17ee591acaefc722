package io.balsa.sim.load;

import io.balsa.model.NodeId;
import io.balsa.sim.checks.ClientHistory;
import io.balsa.sim.cluster.ClientProgram;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.plan.FaultProfile;
import io.balsa.sim.plan.RunConditions;
import io.balsa.sim.runtime.EventCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/** All clients of a run. */
public final class ClientPopulation {
    private static final int LARGEST_BURST = 200;

    private final Cluster cluster;
    private final ClientHistory clientHistory;
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final List<RealClientLoad> realClientLoads = new ArrayList<>();
    private final List<LeaseReader> leaseReaders = new ArrayList<>();
    private final List<FloodingClient> floodingClients = new ArrayList<>();
    private final Optional<Programs> programs;

    public ClientPopulation(
            Cluster cluster, ClientHistory clientHistory, RunConditions runConditions, FaultProfile profile) {
        this.cluster = cluster;
        this.clientHistory = clientHistory;
        boolean locks = runConditions.locks();
        boolean few = locks || profile == FaultProfile.STORE; // other programs take their place
        for (int i = 1; i <= (few ? 1 : 3); i++) {
            clients.add(new SimulatedClient("c" + i, cluster, clientHistory, true));
        }
        clients.add(new SimulatedClient("c4", cluster, clientHistory, false));
        programs = locks ? Optional.of(new Programs(cluster, runConditions)) : Optional.empty();
        if (!few) {
            addOthers(runConditions);
        }
        if (runConditions.largeCommands()) {
            clients.forEach(SimulatedClient::sendLarge);
        }
    }

    private void addOthers(RunConditions runConditions) {
        if (runConditions.realClients()) {
            realClientLoads.add(new RealClientLoad("p1", cluster, clientHistory));
            realClientLoads.add(new RealClientLoad("p2", cluster, clientHistory));
        }
        if (runConditions.leaseReader() || runConditions.contestedLeases()) {
            leaseReaders.add(new LeaseReader("w1", cluster));
        }
    }

    public void start() {
        clients.forEach(SimulatedClient::start);
        realClientLoads.forEach(RealClientLoad::start);
        leaseReaders.forEach(LeaseReader::start);
        programs.ifPresent(Programs::start);
    }

    /** Clients begin nothing new from now on. */
    public void close() {
        clients.forEach(SimulatedClient::close);
        realClientLoads.forEach(RealClientLoad::close);
        leaseReaders.forEach(LeaseReader::close);
        programs.ifPresent(Programs::close);
    }

    public boolean isIdle() {
        return clients.stream().allMatch(SimulatedClient::isIdle)
                && realClientLoads.stream().allMatch(RealClientLoad::isIdle)
                && programs.stream().allMatch(Programs::areDone);
    }

    /** The programs with the real client, in a run that has locks. */
    public Optional<Programs> programs() {
        return programs;
    }

    public ClientProgram anyProgram(SplittableRandom random) {
        return programs.orElseThrow().any(random);
    }

    /** The commands of other state machines than that of the simulator, by index. */
    public Map<Long, String> appliedByOtherMachines() {
        return programs.map(Programs::applied).orElse(Map.of());
    }

    /** Sends up to 200 commands and as many queries to a random server at once. */
    public void flood(SplittableRandom random) {
        List<NodeId> servers = List.copyOf(cluster.ids());
        flood(cluster.server(servers.get(random.nextInt(servers.size()))), random);
    }

    public void flood(ClusterServer server, SplittableRandom random) {
        FloodingClient floodingClient = new FloodingClient("f" + (floodingClients.size() + 1), cluster, clientHistory);
        floodingClients.add(floodingClient);
        floodingClient.sendBurst(server, 1 + random.nextInt(LARGEST_BURST));
    }

    /** Crashes one client, and starts another in its place. */
    public void crashOne(SplittableRandom random) {

        int chosen = random.nextInt(clients.size() + realClientLoads.size());
        if (chosen < clients.size()) {
            clients.get(chosen).crash();
        } else {
            realClientLoads.get(chosen - clients.size()).crash();
        }
    }

    public void count(EventCounts counts) {
        counts.add(
                "retries", clients.stream().mapToLong(SimulatedClient::retries).sum());
        counts.add(
                "unknown",
                clients.stream().mapToLong(SimulatedClient::unknown).sum()
                        + realClientLoads.stream()
                                .mapToLong(RealClientLoad::unknown)
                                .sum());
        counts.add(
                "expired", clients.stream().mapToLong(SimulatedClient::expired).sum());
        counts.add("tooOld", clients.stream().mapToLong(SimulatedClient::tooOld).sum());
        counts.add(
                "byRealClients",
                realClientLoads.stream().mapToLong(RealClientLoad::done).sum());
        counts.add(
                "busy", floodingClients.stream().mapToLong(FloodingClient::busy).sum());
        programs.ifPresent(all -> all.count(counts));
    }
}
