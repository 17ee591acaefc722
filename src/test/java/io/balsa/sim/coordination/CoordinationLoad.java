package io.balsa.sim.coordination;

import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KeyValueMachine;
import io.balsa.lock.LockMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.protocol.ClientRequest;
import io.balsa.sim.checks.SafetyChecks;
import io.balsa.sim.cluster.ClientProgram;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.coordination.ObservedMachine.Observer;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.SimProcess;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Programs that use locks, keys that expire, watches and registrations, and the checks of what they see. The servers
 * get the state machines for them beside that of the simulator.
 */
public final class CoordinationLoad {
    private static final int LOCK_PROGRAMS = 3;

    private final SafetyChecks safety;
    private final KeptSessions sessions = new KeptSessions();
    private final LockChecks locks;
    private final KeyChecks keys = new KeyChecks(sessions);
    private final List<ClientProgram> programs = new ArrayList<>();

    /** Must be created before the servers start. */
    public CoordinationLoad(Cluster cluster, SplittableRandom random) {
        safety = cluster.safety();
        locks = new LockChecks(sessions, safety::report);
        safety.alsoCheck(locks::checkHolders);
        cluster.environment().addMachines(this::withMachines);
        cluster.environment().network().addTap(new DuplicateRecorder());
        for (int i = 1; i <= LOCK_PROGRAMS; i++) {
            programs.add(new LockProgram("h" + i, cluster, sessions, locks, keys));
        }
        programs.add(new WatchProgram("v1", cluster, keys, Optional.of("k1").filter(key -> random.nextInt(3) == 0)));
        if (random.nextBoolean()) {
            programs.add(new KeyWatcher("v2", cluster, keys));
        }
        if (random.nextBoolean()) {
            programs.add(new RegisteredProgram("r1", cluster, sessions, keys));
        }
    }

    private final class DuplicateRecorder implements SimNetwork.Tap {
        @Override
        public void onSend(SimNetwork.Transmission transmission) {}

        @Override
        public void onDuplicate(SimNetwork.Transmission transmission) {
            if (transmission.message() instanceof ClientRequest.Submit submit) {
                Arrays.stream(submit.commands()).forEach(keys::recordDuplicate);
            }
        }
    }

    private StateMachine withMachines(SimProcess process, StateMachine main) {
        return NamedMachines.of(main)
                .with(CoordinationMachines.LOCKS, new ObservedMachine<>(new LockMachine(), of(process, locks::check)))
                .with(
                        CoordinationMachines.KEYS,
                        new ObservedMachine.KeyValues(new KeyValueMachine(), of(process, keys::check)));
    }

    /** Reports violations, because an actor would catch them. What a dead process still does is ignored. */
    private Observer of(SimProcess process, Observer checks) {
        return (step, machine) -> {
            if (process.isUp()) {
                safety.reportViolationOf(() -> checks.after(step, machine));
            }
        };
    }

    public List<ClientProgram> programs() {
        return programs;
    }

    /** Whether nothing is left of the programs in the cluster. */
    public boolean isDone() {
        return locks.areAllFree() && keys.areAllGone();
    }

    /** The commands that these machines have applied, by index. */
    public Map<Long, String> applied() {
        Map<Long, String> applied = new TreeMap<>(locks.applied());
        applied.putAll(keys.applied());
        return applied;
    }

    public void count(EventCounts counts) {
        counts.add(locks.counts());
        counts.add("sessionsEnded", sessions.ended());
        counts.add("valuesExpired", keys.expired());
        counts.add("changesWatched", keys.watched());
        counts.add("gaps", keys.gaps());
    }
}
