package io.balsa.sim.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import io.balsa.machine.Freezable;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.SessionMachine;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.machine.Sized;
import io.balsa.machine.StateMachine;
import io.balsa.model.FormatLevel;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** One copy of the user's machines outside a cluster. It calls them as their host does. */
@InternalApi
public final class MachineCopy {
    private static final byte[] NO_REPLY = new byte[0];

    private final Map<String, HostedMachine> machines;
    private final Supplier<String> brokenInvariant;
    private final boolean detailed;
    private final Map<String, Integer> versions = new HashMap<>();

    /** The index at which each machine was last asked to remove what has expired. */
    private final Map<String, Long> expiredAt = new HashMap<>();

    private long index;

    MachineCopy(StateMachine machine, Supplier<String> brokenInvariant, boolean detailed) {
        this.machines = HostedMachines.of(machine).sections();
        this.brokenInvariant = brokenInvariant;
        this.detailed = detailed;
        machines.forEach((name, part) -> versions.put(name, part.oldestVersion()));
        useNewestFormats();
    }

    /** The state of all machines at one moment. It can be written once. */
    record Image(long index, Map<String, Integer> versions, Map<String, Supplier<byte[]>> contents) {}

    /** Returns the bytes by which members compare these machines: digests where there are some, or snapshots. */
    public static byte[] stateOf(Map<String, HostedMachine> machines) throws IOException {
        return capture(machines).get();
    }

    /** Returns a function for {@link #stateOf} this moment. The digests are computed only when it is called. */
    Supplier<byte[]> captureState() throws IOException {
        return capture(machines);
    }

    private static Supplier<byte[]> capture(Map<String, HostedMachine> machines) throws IOException {
        List<Supplier<byte[]>> parts = new ArrayList<>();
        for (HostedMachine machine : machines.values()) {
            parts.add(
                    machine.digestible().isPresent()
                            ? machine.digestible().get().digest()
                            : written(machine));
        }
        return () -> {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            parts.forEach(part -> out.writeBytes(part.get()));
            return out.toByteArray();
        };
    }

    /** Runs code of the user, and turns whatever it throws into an observation. */
    static Observation guarded(Callable<Observation> code) {
        try {
            return code.call();
        } catch (OutOfMemoryError ofTheWholeJvm) {
            throw ofTheWholeJvm;
        } catch (Exception | Error failure) {
            return Observation.ofFailure(failure);
        }
    }

    Observation run(Step step) {
        return guarded(() -> observe(step, perform(step)));
    }

    boolean supports(Step step) {
        return step.version() <= machines.get(step.machine()).newestVersion();
    }

    /** Takes a step, and returns a copy of its reply. */
    byte[] perform(Step step) {
        HostedMachine machine = machines.get(step.machine());
        index = step.index();
        switch (step.kind()) {
            case COMMAND -> {
                return Objects.requireNonNull(apply(machine, step), "apply has returned null")
                        .clone();
            }
            case QUERY -> {
                return query(machine.code(), step);
            }
            case END_OF_SESSION -> machine.timed().orElseThrow().sessionEnded(step.origin());
            case EXPIRY -> expireIfDue(machine.timed().orElseThrow(), step);
            case DATE -> machine.withSchemas().orElseThrow().applyDateStamp(step.origin(), step.stamp());
            case UPGRADE -> upgrade(machine, step);
            case START -> {}
        }
        return NO_REPLY;
    }

    private byte[] apply(HostedMachine machine, Step step) {
        // with fewer steps, something may expire that did not in the cluster
        machine.timed().ifPresent(timed -> expireIfDue(timed, step));
        return machine.apply(step.origin(), step.bytes().clone());
    }

    private void expireIfDue(SessionMachine machine, Step step) {
        if (step.time() >= machine.nextExpiry() && expiredAt.getOrDefault(step.machine(), 0L) != step.index()) {
            expiredAt.put(step.machine(), step.index());
            machine.expire(new Origin(step.index(), step.time(), 0));
        }
    }

    /** A query may throw: the host then refuses only that query. */
    private static byte[] query(StateMachine machine, Step step) {
        try {
            return machine.query(step.bytes().clone()).clone();
        } catch (RuntimeException | StackOverflowError refusal) {
            return ("refused by " + refusal.getClass().getName()).getBytes(UTF_8);
        }
    }

    private void upgrade(HostedMachine machine, Step step) {
        while (versions.get(step.machine()) < step.version()) {
            machine.versioned().orElseThrow().upgrade(versions.merge(step.machine(), 1, Integer::sum));
        }
    }

    Observation observe(Step step, byte[] reply) throws IOException {
        Map<String, String> fields = detailed ? FieldValues.of(machines) : Map.of();
        return new Observation(reply, stateOf(machines), answersToHost(step), "", brokenInvariant.get(), fields);
    }

    private String answersToHost(Step step) {
        HostedMachine machine = machines.get(step.machine());
        String answers = "";
        if (machine.timed().isPresent()) {
            answers += " nextExpiry=" + machine.nextExpiry();
            answers += step.session() == 0 ? "" : " isHolder=" + machine.isHolder(step.session());
        }
        if (machine.sized().isPresent()) {
            Sized sized = machine.sized().get();
            answers += " usedBytes=" + sized.usedBytes();
            answers +=
                    step.kind() == Step.Kind.COMMAND ? " mayGrow=" + sized.mayGrow(step.session(), step.bytes()) : "";
        }
        return answers.strip();
    }

    boolean has(Function<HostedMachine, Optional<?>> ability) {
        return machines.values().stream().map(ability).anyMatch(Optional::isPresent);
    }

    /** @param frozen whether machines that can be frozen are written only when the image is restored */
    Image image(boolean frozen) throws IOException {
        Map<String, Supplier<byte[]>> contents = new TreeMap<>();
        for (Map.Entry<String, HostedMachine> machine : machines.entrySet()) {
            Optional<Freezable> freezable = machine.getValue().freezable().filter(any -> frozen);
            contents.put(
                    machine.getKey(),
                    freezable.isPresent() ? later(freezable.get().freeze()) : written(machine.getValue()));
        }
        return new Image(index, Map.copyOf(versions), contents);
    }

    private static Supplier<byte[]> later(Consumer<OutputStream> frozen) {
        return () -> {
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            frozen.accept(snapshot);
            return snapshot.toByteArray();
        };
    }

    private static Supplier<byte[]> written(HostedMachine machine) throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        machine.code().snapshot(snapshot);
        return snapshot::toByteArray;
    }

    /** Restores the image, and returns this replica. */
    MachineCopy restore(Image image) throws IOException {
        index = image.index();
        versions.putAll(image.versions());
        useNewestFormats();
        for (Map.Entry<String, HostedMachine> machine : machines.entrySet()) {
            ByteArrayInputStream in = new ByteArrayInputStream(
                    image.contents().get(machine.getKey()).get());
            machine.getValue().restore(versions.get(machine.getKey()), in);
        }
        return this;
    }

    /** Restores a snapshot of another replica, and returns this one. */
    MachineCopy continueFrom(MachineCopy other) throws IOException {
        expiredAt.putAll(other.expiredAt);
        return restore(other.image(false));
    }

    private void useNewestFormats() {
        machines.values().forEach(machine -> machine.aware().formatLevel(FormatLevel.NEWEST, index));
    }
}
