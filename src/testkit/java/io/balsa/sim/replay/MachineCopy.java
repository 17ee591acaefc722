package io.balsa.sim.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import io.balsa.machine.Digestible;
import io.balsa.machine.FormatLevelAware;
import io.balsa.machine.Freezable;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.SessionMachine;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.machine.Sized;
import io.balsa.machine.StateMachine;
import io.balsa.machine.Versioned;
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
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One copy of the user's machines outside a cluster. It calls them as their host does. */
@InternalApi
public final class MachineCopy {
    private static final byte[] NO_REPLY = new byte[0];

    private final Map<String, StateMachine> machines;
    private final Supplier<String> brokenInvariant;
    private final boolean detailed;
    private final Map<String, Integer> versions = new HashMap<>();

    /** The index at which each machine was last asked to remove what has expired. */
    private final Map<String, Long> expiredAt = new HashMap<>();

    private long index;

    MachineCopy(StateMachine machine, Supplier<String> brokenInvariant, boolean detailed) {
        this.machines = NamedMachines.of(machine).sections();
        this.brokenInvariant = brokenInvariant;
        this.detailed = detailed;
        machines.forEach((name, part) -> versions.put(name, oldestVersion(part)));
        useNewestFormats();
    }

    /** The state of all machines at one moment. It can be written once. */
    record Image(long index, Map<String, Integer> versions, Map<String, Supplier<byte[]>> contents) {}

    public static int oldestVersion(StateMachine machine) {
        return machine instanceof Versioned versioned ? versioned.oldestVersion() : 1;
    }

    public static int newestVersion(StateMachine machine) {
        return machine instanceof Versioned versioned ? versioned.newestVersion() : 1;
    }

    /** Returns the bytes by which members compare these machines: digests where there are some, or snapshots. */
    public static byte[] stateOf(Map<String, StateMachine> machines) throws IOException {
        return capture(machines).get();
    }

    /** Returns a function for {@link #stateOf} this moment. The digests are computed only when it is called. */
    Supplier<byte[]> captureState() throws IOException {
        return capture(machines);
    }

    private static Supplier<byte[]> capture(Map<String, StateMachine> machines) throws IOException {
        List<Supplier<byte[]>> parts = new ArrayList<>();
        for (StateMachine machine : machines.values()) {
            parts.add(machine instanceof Digestible digestible ? digestible.digest() : written(machine));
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

    Observation play(Step step) {
        return guarded(() -> observe(step, perform(step)));
    }

    boolean canPlay(Step step) {
        return step.version() <= newestVersion(machines.get(step.machine()));
    }

    /** Takes a step, and returns a copy of its reply. */
    byte[] perform(Step step) {
        StateMachine machine = machines.get(step.machine());
        index = step.index();
        switch (step.kind()) {
            case COMMAND -> {
                return Objects.requireNonNull(apply(machine, step), "apply has returned null")
                        .clone();
            }
            case QUERY -> {
                return query(machine, step);
            }
            case END_OF_SESSION -> ((SessionMachine) machine).sessionEnded(step.origin());
            case EXPIRY -> expireIfDue((SessionMachine) machine, step);
            case UPGRADE -> upgrade(machine, step);
            case START -> {}
        }
        return NO_REPLY;
    }

    private byte[] apply(StateMachine machine, Step step) {
        if (machine instanceof SessionMachine timed) {
            expireIfDue(timed, step); // with fewer steps, something may expire that did not in the cluster
            return timed.apply(step.origin(), step.bytes().clone());
        }
        return machine.apply(step.index(), step.bytes().clone());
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

    private void upgrade(StateMachine machine, Step step) {
        while (versions.get(step.machine()) < step.version()) {
            ((Versioned) machine).upgrade(versions.merge(step.machine(), 1, Integer::sum));
        }
    }

    Observation observe(Step step, byte[] reply) throws IOException {
        Map<String, String> fields = detailed ? FieldValues.of(machines) : Map.of();
        return new Observation(reply, stateOf(machines), answersToHost(step), "", brokenInvariant.get(), fields);
    }

    private String answersToHost(Step step) {
        StateMachine machine = machines.get(step.machine());
        String answers = "";
        if (machine instanceof SessionMachine timed) {
            answers += " nextExpiry=" + timed.nextExpiry();
            answers += step.session() == 0 ? "" : " isHolder=" + timed.isHolder(step.session());
        }
        if (machine instanceof Sized sized) {
            answers += " usedBytes=" + sized.usedBytes();
            answers +=
                    step.kind() == Step.Kind.COMMAND ? " mayGrow=" + sized.mayGrow(step.session(), step.bytes()) : "";
        }
        return answers.strip();
    }

    boolean has(Class<?> kindOfMachine) {
        return machines.values().stream().anyMatch(kindOfMachine::isInstance);
    }

    /** @param frozen whether machines that can be frozen are written only when the image is restored */
    Image image(boolean frozen) throws IOException {
        Map<String, Supplier<byte[]>> contents = new TreeMap<>();
        for (Map.Entry<String, StateMachine> machine : machines.entrySet()) {
            contents.put(
                    machine.getKey(),
                    frozen && machine.getValue() instanceof Freezable freezable
                            ? later(freezable.freeze())
                            : written(machine.getValue()));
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

    private static Supplier<byte[]> written(StateMachine machine) throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        machine.snapshot(snapshot);
        return snapshot::toByteArray;
    }

    /** Restores the image, and returns this replica. */
    MachineCopy restore(Image image) throws IOException {
        index = image.index();
        versions.putAll(image.versions());
        useNewestFormats();
        for (Map.Entry<String, StateMachine> machine : machines.entrySet()) {
            ByteArrayInputStream in = new ByteArrayInputStream(
                    image.contents().get(machine.getKey()).get());
            if (machine.getValue() instanceof Versioned versioned) {
                versioned.restore(versions.get(machine.getKey()), in);
            } else {
                machine.getValue().restore(in);
            }
        }
        return this;
    }

    /** Restores a snapshot of another replica, and returns this one. */
    MachineCopy continueFrom(MachineCopy other) throws IOException {
        expiredAt.putAll(other.expiredAt);
        return restore(other.image(false));
    }

    private void useNewestFormats() {
        for (StateMachine machine : machines.values()) {
            if (machine instanceof FormatLevelAware aware) {
                aware.formatLevel(FormatLevel.NEWEST, index);
            }
        }
    }
}
