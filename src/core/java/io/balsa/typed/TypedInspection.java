package io.balsa.typed;

import io.balsa.InternalApi;
import io.balsa.typed.effect.BoundHandlers;
import io.balsa.typed.effect.EffectState;
import io.balsa.typed.json.TypeTrial;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** What the test kit and a development node must know of a typed machine, beyond what its host knows. */
@InternalApi
public final class TypedInspection {
    private final Typed machine;
    private final IntFunction<HandlerTables<?>> versions;
    private final EffectState effects;
    private final Supplier<Map<String, String>> effectTexts;

    TypedInspection(
            Typed machine,
            IntFunction<HandlerTables<?>> versions,
            EffectState effects,
            Supplier<Map<String, String>> effectTexts) {
        this.machine = machine;
        this.versions = versions;
        this.effects = effects;
        this.effectTexts = effectTexts;
    }

    /**
     * Reads the reply to a command as a client does.
     *
     * @throws UncheckedIOException when no client could
     */
    public <R> R decodeReply(Command<R> command, byte[] reply) {
        return decode(command, newest().<R>formatOf(command), reply);
    }

    /** Does {@link #decodeReply} for a query. */
    public <R> R decodeAnswer(Query<R> query, byte[] answer) {
        return decode(query, newest().<R>formatOf(query), answer);
    }

    /**
     * Makes up a request with a routing key, and returns its name, a blank and its JSON. Empty if there is no such
     * record, its constructor rejects the values, or its codec writes no JSON.
     *
     * @param kind {@link Command} or {@link Query}
     */
    public Optional<String> routedExample(Class<?> kind) {
        return newest().types()
                .filter(type -> kind.isAssignableFrom(type) && RoutingKeys.hasOne(type))
                .sorted(Comparator.comparing(Class::getSimpleName))
                .flatMap(type -> TypeTrial.example(type).flatMap(this::encoded).stream())
                .filter(request -> request.matches("\\S+ \\{\\P{Cntrl}*}"))
                .findFirst();
    }

    private Optional<String> encoded(Object request) {
        try {
            return Optional.of(new String(newest().formatOf(request).encode(request), StandardCharsets.UTF_8));
        } catch (IllegalArgumentException unwritable) {
            return Optional.empty();
        }
    }

    private RequestTable<?> newest() {
        return versions.apply(machine.newestVersion()).requests();
    }

    private static <R> R decode(Object request, RequestFormat<?, R> format, byte[] reply) {
        try {
            return format.decodeReply(reply);
        } catch (IOException e) {
            throw new UncheckedIOException("the reply to " + request + " cannot be read back: " + e.getMessage(), e);
        }
    }

    /** Reads an event with the records of the version that has emitted it. */
    public Object decodeEvent(int version, byte[] event) throws IOException {
        return versions.apply(version).effects().decodeEvent(event);
    }

    /** Returns whether the newest version declares events. */
    public boolean emits() {
        return versions.apply(machine.newestVersion()).effects().emits();
    }

    /** Returns whether any version declares timers, events, or a handler for the end of a session. */
    public boolean declaresEffects() {
        return IntStream.rangeClosed(machine.oldestVersion(), machine.newestVersion())
                .anyMatch(version -> versions.apply(version).effects().declaresAny());
    }

    /** See {@link EffectState#observe}. */
    public void observeHandlers(UnaryOperator<BoundHandlers> wrapper) {
        effects.observe(wrapper);
    }

    /** See {@link io.balsa.typed.effect.EffectText#of}. */
    public Map<String, String> effectsAsText() {
        return effectTexts.get();
    }
}
