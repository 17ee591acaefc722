package io.balsa.typed;

import io.balsa.typed.json.NameLookup;
import io.balsa.typed.json.Verdict;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The bytes of the events, or of the timers, of a machine. They are those of a request: the simple name of the record,
 * a blank, and the record. It is immutable.
 */
final class RecordFormats {
    static final RecordFormats NONE = new RecordFormats(Map.of());

    private final Map<String, Known> byName;

    private record Known(Class<?> type, RequestFormat<Object, Void> format) {}

    private RecordFormats(Map<String, Known> byName) {
        this.byName = byName;
    }

    /** Returns the records that a sealed interface permits, or any other type alone. */
    static Stream<Class<?>> recordsOf(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(RecordFormats::recordsOf)
                : Stream.of(type);
    }

    /** @throws IllegalArgumentException when it is no record, two have one name, or the codecs cannot handle one */
    RecordFormats with(Class<?> type, Codecs codecs, Codecs.Use use) {
        Map<String, Known> more = new TreeMap<>(byName);
        recordsOf(type).forEach(record -> {
            if (!record.isRecord()) {
                throw new IllegalArgumentException(
                        record.getName() + " must be a record, or a sealed interface of records");
            }
            String name = record.getSimpleName();
            Known before = more.put(
                    name, new Known(record, new RequestFormat<>(name, codecs.of(record, use), Optional.empty())));
            if (before != null && before.type() != record) {
                throw new IllegalArgumentException(
                        record.getName() + " and " + before.type().getName()
                                + " have the same simple name, by which they are told apart: rename one");
            }
        });
        return new RecordFormats(more);
    }

    /** Adds the records of another table whose names this one lacks. */
    RecordFormats inheriting(RecordFormats old, Codecs codecs) {
        RecordFormats all = this;
        for (Class<?> type : old.types()) {
            all = byName.containsKey(type.getSimpleName()) ? all : all.with(type, codecs, Codecs.Use.STATE);
        }
        return all;
    }

    Set<Class<?>> types() {
        return byName.values().stream().map(Known::type).collect(Collectors.toSet());
    }

    boolean isEmpty() {
        return byName.isEmpty();
    }

    /** Returns nothing for a value of another class. */
    Optional<RequestFormat<Object, Void>> formatOf(Object value) {
        return Optional.ofNullable(byName.get(value.getClass().getSimpleName()))
                .filter(known -> known.type() == value.getClass())
                .map(Known::format);
    }

    /** @throws IOException when the bytes are none of these records */
    Object decode(byte[] bytes) throws IOException {
        return formatIn(bytes).decode(bytes);
    }

    /** @throws IOException when the bytes have the name of none of these records */
    RequestFormat<Object, Void> formatIn(byte[] bytes) throws IOException {
        String name = RequestFormat.nameIn(bytes);
        Known known = byName.get(name);
        if (known == null) {
            throw new IOException("it is a " + name + ", and only " + byName.keySet() + " are known");
        }
        return known.format();
    }

    /**
     * Reads a command of the log as the replicas have. Returns nothing for the bytes of another record.
     *
     * @throws IllegalArgumentException when they have the name of one of these records, but cannot be read
     */
    Optional<Object> decodeIfKnown(byte[] bytes) {
        try {
            Known known = byName.get(RequestFormat.nameIn(bytes));
            return known == null ? Optional.empty() : Optional.of(known.format().decode(bytes, NameLookup.AS_WRITTEN));
        } catch (IOException unreadable) {
            throw new IllegalArgumentException(
                    String.valueOf(unreadable.getMessage()).lines().findFirst().orElse(""), unreadable);
        }
    }

    Stream<Verdict> verdicts() {
        return byName.values().stream().flatMap(known -> known.format().verdicts());
    }
}
