package io.balsa.trace;

import com.fasterxml.jackson.annotation.JsonValue;
import io.balsa.InternalApi;
import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The fields of an event or message: names and values in order. Jackson writes them as a JSON object. */
@InternalApi
public final class Fields {
    /** The JDK would look the components up again for each event. */
    private static final ClassValue<RecordComponent[]> COMPONENTS = new ClassValue<>() {
        @Override
        protected RecordComponent[] computeValue(Class<?> type) {
            return type.getRecordComponents();
        }
    };

    @JsonValue
    private final Map<String, Object> values = new LinkedHashMap<>();

    /** Returns the components of a public record. */
    static Fields of(Record details) {
        Fields fields = new Fields();
        for (RecordComponent part : COMPONENTS.get(details.getClass())) {
            try {
                fields.with(part.getName(), part.getAccessor().invoke(details));
            } catch (ReflectiveOperationException hidden) {
                throw new IllegalArgumentException("cannot read " + part, hidden);
            }
        }
        return fields;
    }

    /** Adds a field. An {@link Optional} adds its value, or nothing. */
    public Fields with(String name, Object value) {
        if (value instanceof Optional<?> maybe) {
            maybe.ifPresent(present -> values.put(name, present));
        } else {
            values.put(name, value);
        }
        return this;
    }

    Fields with(Fields more) {
        values.putAll(more.values);
        return this;
    }

    Object get(String name) {
        return values.get(name);
    }

    /** Returns a copy without one of the fields. */
    Fields without(String name) {
        Fields rest = new Fields().with(this);
        rest.values.remove(name);
        return rest;
    }

    /** Returns a text for people: {@code last=(1@4) granted=true}. */
    @Override
    public String toString() {
        return values.entrySet().stream()
                .map(field -> field.getKey() + "=" + field.getValue())
                .collect(Collectors.joining(" "));
    }
}
