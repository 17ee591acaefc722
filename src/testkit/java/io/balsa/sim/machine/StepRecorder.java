package io.balsa.sim.machine;

import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.SchemaMachine;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.machine.StateMachine;
import io.balsa.model.DateStamp;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.sim.effects.HandlerSpy;
import io.balsa.sim.effects.ObservedEffects;
import io.balsa.sim.replay.ByteText;
import io.balsa.sim.replay.Step;
import io.balsa.sim.replay.StepProgress;
import io.balsa.typed.Typed;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Records the steps of the user's machines in a cluster, and compares the replies of the replicas. The steps at an
 * index are those of the replica that reaches it first.
 */
final class StepRecorder {
    private final StepProgress progress;
    private final Function<String, ObservedEffects> newEffects;
    private final Map<String, ObservedEffects> effects = new TreeMap<>();
    private final List<Step> steps = new ArrayList<>(List.of(Step.START));
    private final Map<Long, Reply> replies = new HashMap<>();
    private final Map<String, Integer> versions = new HashMap<>();
    private Optional<String> difference = Optional.empty();
    private long newestIndex;
    private int firstAtNewestIndex;
    private int processes;
    private int formatLevel;
    private long snapshots;
    private long installed;

    /** @param newEffects makes the observer for the machine of a name */
    StepRecorder(StepProgress progress, Function<String, ObservedEffects> newEffects) {
        this.progress = progress;
        this.newEffects = newEffects;
    }

    private record Reply(NodeId server, byte[] bytes) {}

    /** Returns what a new process of a server hosts in place of these machines. */
    StateMachine observe(NodeId server, StateMachine machine) {
        HostedMachines group = HostedMachines.of(machine);
        int process = ++processes;
        Map<String, StateMachine> observed = new HashMap<>();
        group.sections()
                .forEach((name, part) ->
                        observed.put(name, MachineProxy.of(part.code(), new Calls(server, process, name, part))));
        NamedMachines hosted = NamedMachines.of(observed.get(""));
        for (String name : group.names()) {
            hosted = name.isEmpty() ? hosted : hosted.with(name, observed.getOrDefault(name, hosted.main()));
        }
        return hosted;
    }

    List<Step> steps() {
        return steps;
    }

    /** What the handlers of each machine have done, by its name. */
    Map<String, ObservedEffects> effects() {
        return effects;
    }

    /** The newest version that any replica of a machine has run. */
    int version(String machine) {
        return versions.get(machine);
    }

    /** The first two replies to one command that differ. */
    Optional<String> difference() {
        return difference;
    }

    /** The highest format level that any replica has reached. */
    int formatLevel() {
        return formatLevel;
    }

    /** How often a server has begun a snapshot. */
    long snapshots() {
        return snapshots;
    }

    /** How often a machine that had a state already has restored a snapshot. */
    long installed() {
        return installed;
    }

    /** Passes the calls of the host on to one machine. */
    private final class Calls implements InvocationHandler {
        private final NodeId server;
        private final int process;
        private final String name;
        private final HostedMachine machine;
        private final ObservedEffects observed;
        private final HandlerSpy spy = new HandlerSpy();
        private boolean hasState;
        private int level;

        /** The index of the last configuration, which is where an upgrade happens. */
        private long configurationIndex;

        Calls(NodeId server, int process, String name, HostedMachine machine) {
            this.server = server;
            this.process = process;
            this.name = name;
            this.machine = machine;
            this.observed = effects.computeIfAbsent(name, newEffects);
            HostedMachine.as(machine.code(), Typed.class)
                    .ifPresent(typed -> typed.inspectForTestKit().observeHandlers(spy::around));
            if (!versions.containsKey(name)) {
                versions.put(name, 1);
                recordVersion(machine.oldestVersion());
            }
        }

        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            if (method.getName().equals("applyDateStamp")) {
                return stamp((Origin) arguments[0], (DateStamp) arguments[1]);
            } else if (arguments != null && arguments[0] instanceof Origin entry) {
                arguments[0] = observed.inMachineTime(entry);
            }
            return switch (method.getName()) {
                case "apply" -> take(Step.Kind.COMMAND, method, arguments);
                case "sessionEnded" -> take(Step.Kind.END_OF_SESSION, method, arguments);
                case "expire" -> take(Step.Kind.EXPIRY, method, arguments);
                case "nextExpiry" -> observed.inClusterTime((Long) MachineProxy.call(machine, method, arguments));
                default -> pass(method, arguments);
            };
        }

        /** A replay knows only the newest format level, so the machine gets no stamp below it. */
        private Object stamp(Origin entry, DateStamp ofCluster) {
            if (level == FormatLevel.NEWEST) {
                Origin origin = observed.inMachineTime(entry);
                long leaps = origin.time() - entry.time();
                DateStamp stamp = new DateStamp(
                        ofCluster.earliest() + leaps,
                        ofCluster.latest() + leaps,
                        DateStamp.LAST_DATE,
                        ofCluster.nonce());
                SchemaMachine typed = machine.withSchemas().orElseThrow();
                typed.applyDateStamp(origin, stamp);
                typed.reportOnEffects(origin)
                        .filter(report -> report.date().isPresent())
                        .ifPresent(taken -> record(Step.of(Step.Kind.DATE, name, origin, stamp.encode())));
            }
            return null;
        }

        private Object take(Step.Kind kind, Method method, Object[] arguments) throws Throwable {
            boolean isCommand = kind == Step.Kind.COMMAND;
            Origin origin = arguments[0] instanceof Origin given ? given : new Origin((Long) arguments[0], 0, 0);
            Step step = Step.of(kind, name, origin, isCommand ? ((byte[]) arguments[1]).clone() : new byte[0]);
            boolean isFirst = record(step);
            Object reply = MachineProxy.call(machine, method, arguments);
            observed.afterStep(server, step, spy, isFirst);
            return isCommand ? compared(origin.index(), (byte[]) reply) : reply;
        }

        private Object pass(Method method, Object[] arguments) throws Throwable {
            switch (method.getName()) {
                case "formatLevel" -> {
                    level = (Integer) arguments[0];
                    formatLevel = Math.max(formatLevel, level);
                    configurationIndex = (Long) arguments[1];
                }
                case "query", "queryInBackground" ->
                    progress.begin(
                            Step.of(Step.Kind.QUERY, name, new Origin(newestIndex, 0, 0), (byte[]) arguments[0]));
                case "upgrade" -> recordVersion((Integer) arguments[0]);
                case "snapshot", "freeze" -> snapshots += name.isEmpty() ? 1 : 0;
                case "restore" -> countRestore();
                default -> {}
            }
            return MachineProxy.call(machine, method, arguments);
        }

        private void countRestore() {
            installed += hasState && name.isEmpty() ? 1 : 0;
            hasState = true;
        }

        /** Returns whether no other replica has taken the step before. */
        private boolean record(Step step) {
            progress.begin(step);
            hasState = true;
            if (step.index() > newestIndex) {
                newestIndex = step.index();
                firstAtNewestIndex = process;
            }
            return step.index() == newestIndex && firstAtNewestIndex == process && steps.add(step);
        }

        private void recordVersion(int version) {
            if (version > versions.get(name)) {
                Step step = Step.upgrade(name, configurationIndex, version);
                progress.begin(step);
                versions.put(name, version);
                steps.add(step);
            }
        }

        private byte[] compared(long index, byte[] reply) {
            Reply first = reply == null ? null : replies.putIfAbsent(index, new Reply(server, reply.clone()));
            if (first != null && difference.isEmpty() && !Arrays.equals(first.bytes(), reply)) {
                difference = Optional.of("At index " + index + ", " + first.server() + " replied "
                        + ByteText.of(first.bytes()) + " and " + server + " replied " + ByteText.of(reply));
            }
            return reply;
        }
    }
}
