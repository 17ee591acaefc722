package io.balsa.typed;

import com.fasterxml.jackson.databind.Module;
import java.lang.reflect.Type;
import java.util.List;

/** Gives the {@link Codec} of each type. A machine and its clients must use the same kind. */
public interface Codecs {

    /** What the values are for, which decides how strictly they are read. */
    enum Use {
        /** A command or query. An unknown field is an error, and so is a null, which a handler would fail on. */
        REQUEST,
        /** A state, or a value of a table. An unknown or missing field is an error: other code has written it. */
        STATE,
        /**
         * A reply, an event for a reader, or a value in a map. Unknown fields are left out, because a newer program may
         * have added them. With {@link #jackson()}, Balsa's clients also refuse a value that both has an unknown field
         * and lacks a primitive one. The codec itself does not, so that a handler that calls it replays as before.
         */
        VALUE
    }

    /**
     * Returns the codec of a type. A client calls this for each request, so keep what is costly to make.
     *
     * @param type that of {@code T}: a class, or a parameterized type
     * @throws IllegalArgumentException when its values could not be written, or not be read back
     */
    <T> Codec<T> of(Type type, Use use);

    /**
     * Returns the default codecs, which write JSON with sorted fields, maps and sets.
     *
     * <p>They know records, sealed interfaces of records, enums, texts, numbers, arrays, {@code UUID}, {@code
     * Optional}, the types of {@code java.time}, a Kotlin {@code object} without a {@code var}, and {@code List},
     * {@code Set} and {@code Map} of all these. The collections that they read are unmodifiable. Of Jackson's
     * annotations, requests and states may have {@code JsonProperty}, {@code JsonAlias}, {@code JsonCreator} and {@code
     * JsonValue}.
     *
     * <p>A helper {@code isX()} or {@code getX()} of a class with a {@code JsonCreator} counts as a field. A {@code
     * JsonNode} is judged by its JSON text, so 19.90 comes back as the double 19.9. A null in place of an {@code
     * Optional} comes back as an empty one. An empty {@code Optional} in a collection is written as a null, so a
     * request that has one is refused. No class is loaded by a name in the bytes. A request may nest 100 levels, and
     * its numbers may have 1,000 digits and an exponent of 1,000.
     *
     * <p>A {@code ZonedDateTime} comes back with the offset and the zone that were written, even if this JDK has other
     * rules for that zone, or none. From format level 7 on, a command is refused if it names a time zone, currency or
     * charset that JDK 17.0.15 does not know.
     *
     * <p>These must be wrapped in a record: an {@code Optional} in an {@code Optional}, a sealed interface as a key,
     * and a generic sealed interface that is a whole reply or an element of a set, if its arguments hold maps or sealed
     * interfaces.
     */
    static Codecs jackson() {
        return JacksonCodecs.DEFAULT;
    }

    /** Returns such codecs that also know the types of these modules. Keep the result: it is costly to make. */
    static Codecs jackson(Module... modules) {
        return new JacksonCodecs(List.of(modules));
    }
}
