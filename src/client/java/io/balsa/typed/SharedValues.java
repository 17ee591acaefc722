package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import io.balsa.typed.json.JsonMerge;
import io.balsa.typed.json.ValueReader;
import io.balsa.typed.json.ValueReader.Field;
import io.balsa.typed.json.ValueReader.Read;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** How a client reads and replaces the values that it shares with other releases of its program. */
@InternalApi
public final class SharedValues {
    private SharedValues() {}

    private record Checked<T>(Codec<T> codec, ValueReader reader) implements Codec<T> {
        @Override
        public void write(T value, OutputStream out) throws IOException {
            codec.write(value, out);
        }

        @Override
        public T read(InputStream in) throws IOException {
            return reader.<T>read(new String(in.readAllBytes(), UTF_8)).value();
        }
    }

    /**
     * Returns a codec that reads as {@link ValueReader} does, or the given one if it is the program's own. Do not use
     * it while an entry is applied, because old entries must replay as they were first applied.
     */
    public static <T> Codec<T> checked(Codec<T> codec) {
        return codec instanceof JacksonCodecs.Json<T> json && json.use() == Codecs.Use.VALUE
                ? new Checked<>(codec, json.variants().values().get())
                : codec;
    }

    /**
     * Returns the text that replaces a stored one: the next, with all that the codec does not know of the stored one.
     *
     * @param known what the codec writes for the stored value
     * @throws IOException naming what would be lost
     */
    public static <T> String replacement(Codec<T> codec, String stored, String known, String next) throws IOException {
        if (stored.equals(known)) {
            return next;
        } else if (checked(codec) instanceof Checked<T> checked) {
            return keepingUnknown(checked, stored, known, next);
        }
        requireNone(without(namesIn(stored), namesIn(known)));
        return next;
    }

    private static <T> String keepingUnknown(Checked<T> checked, String stored, String known, String next)
            throws IOException {
        List<Field> unknown = checked.reader().read(stored).unknown();
        if (unknown.isEmpty()) {
            requireAsManyFields(stored, known);
            return next;
        }
        Set<String> names = unknown.stream().map(Field::name).collect(Collectors.toSet());
        String merged = new JsonMerge(names, checked.reader().isSealed()).merge(stored, known, next);
        Read<T> back = checked.reader().read(merged);
        List<Field> lost = without(unknown, back.unknown());
        if (!lost.isEmpty() || !textOf(checked, back.value()).equals(next)) {
            throw new IOException("it has the unknown " + Field.names(lost.isEmpty() ? unknown : lost)
                    + " in a part that the new value changes or removes");
        }
        return merged;
    }

    private static List<String> namesIn(String text) throws IOException {
        try {
            return JsonMerge.namesIn(text);
        } catch (IOException otherFormat) {
            throw new IOException("the codec writes another text for it, which may lack a part", otherFormat);
        }
    }

    /** A custom deserializer or an ignored field passes over a field unseen. An alias only changes a name. */
    private static void requireAsManyFields(String stored, String known) throws IOException {
        List<String> before = namesIn(stored);
        List<String> after = namesIn(known);
        List.of(before, after).forEach(names -> names.removeIf(JsonMerge.ELEMENT::equals));
        if (before.size() > after.size()) {
            requireNone(without(before, after));
        }
    }

    private static void requireNone(List<String> dropped) throws IOException {
        if (!dropped.isEmpty()) {
            String name = dropped.getFirst();
            throw new IOException("the codec drops "
                    + (name.equals(JsonMerge.ELEMENT) ? "an element of an array" : "its field " + name));
        }
    }

    /** Removes each of the others once. */
    private static <E> List<E> without(List<E> all, List<E> others) {
        Map<E, Integer> counts = new HashMap<>();
        others.forEach(other -> counts.merge(other, 1, Integer::sum));
        List<E> rest = new ArrayList<>();
        for (E one : all) {
            if (counts.merge(one, -1, Integer::sum) < 0) {
                rest.add(one);
            }
        }
        return rest;
    }

    private static <T> String textOf(Codec<T> codec, T value) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        codec.write(value, out);
        return out.toString(UTF_8);
    }
}
