package io.balsa.sim.machine;

import io.balsa.Applied;
import io.balsa.client.delivery.Outcome;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.sim.replay.ByteText;
import io.balsa.sim.replay.Observation;
import io.balsa.sim.replay.Step;
import io.balsa.typed.protocol.EffectRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What the clients of a user's machine have asked and were told. The history is linearizable if the order of the log
 * explains it: each answer is the one that the model gives at its index, and no request has an index from before an
 * answer that had arrived when the request began.
 */
final class MachineHistory {
    private final List<Answered> answered = new ArrayList<>();

    /** How often each command was sent and not refused. */
    private final Map<String, Integer> mayBeApplied = new HashMap<>();

    private long newestAnswer;

    /**
     * @param step the request at the index of its answer
     * @param floor the newest index in any answer when the request began
     */
    private record Answered(Step step, long floor, byte[] reply) {}

    /** Records that a client begins a command or a query, and returns what records its outcome. */
    Consumer<Outcome<Applied>> begin(Step.Kind kind, String machine, byte[] bytes) {
        long floor = newestAnswer;
        int commands = kind == Step.Kind.COMMAND ? 1 : 0;
        mayBeApplied.merge(key(machine, bytes), commands, Integer::sum);
        return outcome -> {
            if (outcome instanceof Outcome.Done<Applied> done) {
                Step step = Step.of(kind, machine, new Origin(done.value().index(), 0, 0), bytes);
                answered.add(new Answered(step, floor, done.value().reply()));
                newestAnswer = Math.max(newestAnswer, step.index());
            } else if (!(outcome instanceof Outcome.Unknown)) {
                mayBeApplied.merge(key(machine, bytes), -commands, Integer::sum);
            }
        };
    }

    private static String key(String machine, byte[] command) {
        return machine + ":" + HexFormat.of().formatHex(command);
    }

    /** Returns the steps of the log, and each answered query after the steps that it has seen. */
    List<Step> withQueries(List<Step> applied) {
        List<Step> steps = new ArrayList<>(applied);
        answered.stream()
                .map(Answered::step)
                .filter(step -> step.kind() == Step.Kind.QUERY)
                .forEach(steps::add);
        steps.sort(Comparator.comparingLong(Step::index));
        return steps;
    }

    /**
     * Returns the first thing that the model does not explain.
     *
     * @param steps the result of {@link #withQueries}
     * @param model what one machine shows after each of them
     */
    Optional<String> contradiction(List<Step> steps, List<Observation> model) {
        IdentityHashMap<Step, byte[]> replies = new IdentityHashMap<>();
        Map<Long, Step> commands = new HashMap<>();
        Map<String, Integer> left = new HashMap<>(mayBeApplied);
        for (int at = 0; at < steps.size(); at++) {
            Step step = steps.get(at);
            replies.put(step, model.get(at).reply());
            boolean isOfLeader = EffectRequest.decode(step.bytes())
                    .filter(EffectRequest.Abandon.class::isInstance)
                    .isPresent();
            if (step.kind() != Step.Kind.COMMAND || isOfLeader) {
                continue;
            }
            commands.put(step.index(), step);
            if (left.merge(key(step.machine(), step.bytes()), -1, Integer::sum) < 0) {
                return Optional.of(text(step) + " was applied twice, or although it was refused");
            }
        }
        return answered.stream()
                .map(answer -> contradiction(answer, commands, replies))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** @param commands by index; loses the one that explains this answer, because it can explain no other */
    private static Optional<String> contradiction(
            Answered answer, Map<Long, Step> commands, IdentityHashMap<Step, byte[]> replies) {
        Step asked = answer.step();
        boolean isQuery = asked.kind() == Step.Kind.QUERY;
        Step taken = isQuery ? asked : commands.remove(asked.index());
        if (taken == null || !key(taken.machine(), taken.bytes()).equals(key(asked.machine(), asked.bytes()))) {
            return Optional.of(text(asked) + " was acknowledged, but not applied there");
        }
        if (asked.index() < answer.floor() + (isQuery ? 0 : 1)) {
            return Optional.of(text(asked) + " began after an answer with index " + answer.floor());
        }
        if (!Arrays.equals(replies.get(taken), answer.reply())) {
            return Optional.of(text(asked) + " was answered with " + ByteText.of(answer.reply())
                    + ", but one machine alone answers " + ByteText.of(replies.get(taken)));
        }
        return Optional.empty();
    }

    private static String text(Step step) {
        return "The request " + ByteText.of(step.bytes()) + " at index " + step.index();
    }
}
