package io.balsa.typed.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import io.balsa.InternalApi;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reads a value that another release of the program may have written. An unknown field alone was added there, and a
 * missing one alone was added here. Both together may be a renamed field, so a primitive must not read as 0 then.
 *
 * <p>Only clients read in this way. No replica does when it applies the log, so these rules need no format level.
 */
@InternalApi
public final class ValueReader {
    private static final int MOST_NAMED = 5;

    private final ObjectReader reader;
    private final Supplier<ObjectReader> searching;

    /** A field of the JSON of a class. */
    public record Field(Class<?> owner, String name) {
        /** Names the first few fields, for a message. */
        public static String names(List<Field> fields) {
            List<Field> distinct = fields.stream().distinct().toList();
            return distinct.stream()
                    .limit(MOST_NAMED)
                    .map(field -> field.owner().getSimpleName() + "." + field.name())
                    .collect(Collectors.joining(", ", "", distinct.size() > MOST_NAMED ? " and more" : ""));
        }
    }

    /**
     * A value with what its type has not read.
     *
     * @param unknown has a field once for each object in which it occurs
     */
    public record Read<T>(T value, List<Field> unknown) {}

    /**
     * @param reader of {@link Mappers#forValues}
     * @param searching gives a reader of {@link Mappers#forMissingPrimitives}, which only an unknown field needs
     */
    public ValueReader(ObjectReader reader, Supplier<ObjectReader> searching) {
        this.reader = reader;
        this.searching = searching;
    }

    /** @throws IOException when it is no such value, or both lacks a primitive and has an unknown field */
    public <T> Read<T> read(String json) throws IOException {
        String text = SurrogateEscapes.decode(json);
        Unknown unknown = new Unknown();
        T value = reader.withHandler(unknown).readValue(text);
        if (!unknown.fields.isEmpty()) {
            List<Field> missing = MissingPrimitives.in(text, searching.get());
            if (!missing.isEmpty()) {
                throw new IOException("it lacks " + Field.names(missing) + " and has the unknown "
                        + Field.names(unknown.fields) + ": give a renamed field its other name with @JsonAlias, or"
                        + " declare an added one as an Optional");
            }
        }
        return new Read<>(value, unknown.fields);
    }

    /** Returns whether the fields of the value are inside an object that names its record. */
    public boolean isSealed() {
        return SealedTypes.isSealedInterface(reader.getValueType().getRawClass());
    }

    private static final class Unknown extends DeserializationProblemHandler {
        private final List<Field> fields = new ArrayList<>();

        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context, JsonParser parser, JsonDeserializer<?> reader, Object bean, String name)
                throws IOException {
            fields.add(new Field(bean instanceof Class<?> type ? type : bean.getClass(), name));
            parser.skipChildren();
            return true;
        }
    }
}
