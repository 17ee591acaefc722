package io.balsa.sim.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.typed.Command;
import io.balsa.typed.Query;
import io.balsa.typed.Typed;
import io.balsa.typed.TypedInspection;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.StashReply;
import io.balsa.typed.protocol.Ticket;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Turns what the user's generators return into bytes, and steps into text. */
@InternalApi
public final class Requests {
    private final HostedMachines group;
    private final Map<String, HostedMachine> machines;
    private final Map<String, Typed> typedMachines = new TreeMap<>();

    /** For each class of the generated commands, whether the machine could read one of them. */
    private final Map<String, Boolean> readable = new TreeMap<>();

    /** The machines that are known to use effects. A stash is not declared, so it shows only in a run. */
    private final Set<String> withEffects = new HashSet<>();

    private final boolean declareEffects;

    /** @param machine lends its codec, and takes no step */
    public Requests(StateMachine machine) {
        this.group = HostedMachines.of(machine);
        this.machines = group.sections();
        machines.forEach((name, part) ->
                HostedMachine.as(part.code(), Typed.class).ifPresent(typed -> typedMachines.put(name, typed)));
        withEffects.addAll(namesOf(TypedInspection::declaresEffects));
        this.declareEffects = !withEffects.isEmpty();
    }

    private List<String> namesOf(Predicate<TypedInspection> condition) {
        return typedMachines.keySet().stream()
                .filter(name -> condition.test(typedMachines.get(name).inspectForTestKit()))
                .toList();
    }

    /** Returns whether any machine has timers, events, or a handler for the end of a session. */
    public boolean declareEffects() {
        return declareEffects;
    }

    public List<String> machinesWithEvents() {
        return namesOf(TypedInspection::emits);
    }

    /** Returns the ticket in the reply to a command that a typed machine has stashed. */
    public Optional<Ticket> ticketIn(String machine, byte[] reply) {
        return StashReply.in(reply)
                .filter(any -> typedMachines.containsKey(machine))
                .map(StashReply::ticket);
    }

    /** Notes that a handler of a machine has returned an effect. */
    public void noteEffects(String machine) {
        withEffects.add(machine);
    }

    /** Reads the reply of a typed machine to one of the user's commands. */
    public <R> R decodeReply(String machine, Command<R> command, byte[] reply) {
        return typedMachines.get(machine).inspectForTestKit().decodeReply(command, reply);
    }

    /** Returns whether a step is a request of a reader or of a waiter, and not one of the user's. */
    public boolean isOfBalsa(Step step) {
        return typedMachines.containsKey(step.machine()) && EffectRequest.isIn(step.bytes());
    }

    Collection<StateMachine> machines() {
        return machines.values().stream().map(HostedMachine::code).toList();
    }

    /**
     * Returns the name that steps have for a machine: the main machine may have a second one.
     *
     * @throws IllegalArgumentException when there is no such machine
     */
    public String sectionOf(String name) {
        if (machines.containsKey(name)) {
            return name;
        }
        if (group.names().contains(name)) {
            return "";
        }
        throw new IllegalArgumentException("a generator is for the machine \"" + name
                + "\", but the factory makes none of that name: add it with NamedMachines.with");
    }

    /**
     * Encodes a command or a query.
     *
     * @throws IllegalArgumentException when the machine takes no such request
     */
    public byte[] encode(Step.Kind kind, String machine, Object request) {
        if (request instanceof byte[] bytes) {
            return bytes.clone();
        }
        if (request instanceof String text) {
            return text.getBytes(UTF_8);
        }
        boolean isCommand = kind == Step.Kind.COMMAND;
        Typed typed = typedMachines.get(machine);
        if (typed == null) {
            throw unusable(isCommand, request, "a byte[] or a String, because the machine is no TypedMachine");
        }
        if (isCommand && request instanceof Command<?> command) {
            byte[] bytes = typed.encode(command);
            if (!readable.getOrDefault(command.getClass().getName(), false)) {
                readable.put(command.getClass().getName(), typed.decode(bytes).isPresent());
            }
            return bytes;
        }
        if (!isCommand && request instanceof Query<?> query) {
            return typed.encode(query);
        }
        throw unusable(isCommand, request, isCommand ? "a Command" : "a Query");
    }

    private static IllegalArgumentException unusable(boolean isCommand, Object request, String wanted) {
        return new IllegalArgumentException("the generator of " + (isCommand ? "commands" : "queries")
                + " has returned " + request + ": return " + wanted);
    }

    /** @throws AssertionError when no version of a typed machine could read any generated command of some class */
    public void checkHandled() {
        readable.forEach((name, read) -> {
            if (!read) {
                throw new AssertionError("The machine has refused every " + name
                        + ". Add a handler for it with onCommand, and generate some without a null.");
            }
        });
    }

    /** Returns whether a typed machine has refused a request because it cannot read it. */
    public boolean isUnreadable(String machine, byte[] reply) {
        return typedMachines.containsKey(machine) && reply.length > 0 && reply[0] == '-';
    }

    /** Returns a step in the user's terms, with its index. */
    public String describe(Step step) {
        String to = step.machine().isEmpty() ? "" : step.machine() + ": ";
        return "index " + step.index() + ": " + to
                + switch (step.kind()) {
                    case START -> "a new machine";
                    case COMMAND -> command(step);
                    case QUERY -> "query " + ByteText.of(step.bytes());
                    case END_OF_SESSION -> "session " + step.session() + " ends";
                    case EXPIRY -> "expire at log time " + step.time();
                    case DATE ->
                        "the date is " + Instant.ofEpochMilli(step.stamp().earliest());
                    case UPGRADE -> "upgrade to version " + step.version();
                };
    }

    private String command(Step step) {
        Typed typed = typedMachines.get(step.machine());
        String origin = " (session " + step.session() + ", log time " + step.time() + ")";
        if (typed != null) {
            Optional<String> text = typed.decode(step.bytes()).map(Object::toString);
            return text.orElseGet(() -> ByteText.of(step.bytes()))
                    + (withEffects.contains(step.machine()) ? origin : "");
        }
        return ByteText.of(step.bytes()) + (machines.get(step.machine()).timed().isPresent() ? origin : "");
    }
}
