package io.balsa.sim.load;

import io.balsa.sim.cluster.ApiProgram;
import io.balsa.sim.cluster.ClientProgram;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.coordination.CoordinationLoad;
import io.balsa.sim.plan.FaultKind;
import io.balsa.sim.plan.RunConditions;
import io.balsa.sim.runtime.EventCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** The programs of a run that call the public API. Each seed draws some of them, so that a run stays cheap. */
public final class Programs {
    private final CoordinationLoad coordination;
    private final List<ClientProgram> all = new ArrayList<>();
    private final Optional<OperatorProgram> operator;
    private final PollingProgram latecomer;

    Programs(Cluster cluster, RunConditions conditions) {
        SplittableRandom random = cluster.environment().random().split();
        coordination = new CoordinationLoad(cluster, random);
        all.addAll(coordination.programs());
        if (random.nextBoolean()) {
            all.add(new SubscriberProgram("l1", cluster));
        }
        // A disk is only taken away while no change can begin, and the client may begin one at any time.
        boolean changesMembers = conditions.faults().contains(FaultKind.REFORM)
                && !conditions.faults().contains(FaultKind.LOST_DISK);
        operator = random.nextBoolean() || changesMembers
                ? Optional.of(new OperatorProgram("o1", cluster, changesMembers))
                : Optional.empty();
        operator.ifPresent(all::add);
        latecomer = new PollingProgram("n1", cluster);
    }

    public Optional<OperatorProgram> operator() {
        return operator;
    }

    ClientProgram any(SplittableRandom random) {
        return all.get(random.nextInt(all.size()));
    }

    void start() {
        all.forEach(ClientProgram::start);
    }

    public void afterFaults() {
        withApi().forEach(ApiProgram::afterFaults);
    }

    /** The programs finish their calls, and release what they have. */
    void close() {
        all.forEach(ClientProgram::close);
        all.add(latecomer);
        latecomer.start();
    }

    boolean areDone() {
        return coordination.isDone() && all.stream().allMatch(ClientProgram::isDone);
    }

    /** Ends all processes. */
    public void stop() {
        all.forEach(ClientProgram::stop);
    }

    Map<Long, String> applied() {
        return coordination.applied();
    }

    void count(EventCounts counts) {
        coordination.count(counts);
        withApi().forEach(program -> counts.add(program.counts()));
    }

    private Stream<ApiProgram> withApi() {
        return all.stream().filter(ApiProgram.class::isInstance).map(ApiProgram.class::cast);
    }

    @Override
    public String toString() {
        return "programs that are not done: "
                + all.stream()
                        .filter(program -> !program.isDone())
                        .map(ClientProgram::name)
                        .toList();
    }
}
