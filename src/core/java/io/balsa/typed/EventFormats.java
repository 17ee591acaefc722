package io.balsa.typed;

import io.balsa.typed.json.Verdict;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The events of one version of a typed state machine. Its handlers may come from earlier versions and emit the records
 * of those, which no check at the start can see. So such a record is always accepted: as the declared record of its
 * name, or else as it is.
 */
final class EventFormats {
    private final Codecs codecs;
    private final RecordFormats declared;

    /** Those of the earlier versions that this code has, the newest first. */
    private final List<RecordFormats> earlier;

    private final LossReport losses = new LossReport("An event");

    /** For each undeclared record that was emitted, the declared one that has grown out of it. */
    private final Map<Class<?>, Optional<Class<?>>> successors = new ConcurrentHashMap<>();

    EventFormats(Codecs codecs) {
        this(codecs, RecordFormats.NONE, List.of());
    }

    private EventFormats(Codecs codecs, RecordFormats declared, List<RecordFormats> earlier) {
        this.codecs = codecs;
        this.declared = declared;
        this.earlier = earlier;
    }

    EventFormats with(Class<?> type) {
        return new EventFormats(codecs, declared.with(type, codecs, Codecs.Use.STATE), earlier);
    }

    EventFormats inheriting(EventFormats old) {
        return new EventFormats(codecs, declared.inheriting(old.declared, codecs), earlier);
    }

    /** @throws IllegalArgumentException when a reader would take a kept event for one of this version */
    EventFormats after(EventFormats old) {
        List<RecordFormats> all = old.ofAllVersions().toList();
        EffectTable.refuseAny(
                types().stream(),
                event -> all.stream()
                        .flatMap(version -> version.types().stream())
                        .anyMatch(kept -> haveOneName(kept, event) && !hasGrownInto(kept, event)),
                " has the name of an event of an earlier version, which may still be kept, and other fields: give it"
                        + " another name, or only add fields that are Optional");
        return new EventFormats(codecs, declared, all);
    }

    private Stream<RecordFormats> ofAllVersions() {
        return Stream.concat(Stream.of(declared), earlier.stream());
    }

    private static boolean haveOneName(Class<?> one, Class<?> other) {
        return one.getSimpleName().equals(other.getSimpleName());
    }

    /** A reader finds the record by its name, and would get zeros and nulls for the fields that it does not find. */
    private static boolean hasGrownInto(Class<?> old, Class<?> event) {
        Map<String, String> added = fieldsOf(event);
        boolean hasAll = added.entrySet().containsAll(fieldsOf(old).entrySet());
        added.keySet().removeAll(fieldsOf(old).keySet());
        return hasAll && added.values().stream().allMatch(schema -> schema.startsWith("Optional<"));
    }

    private static Map<String, String> fieldsOf(Class<?> record) {
        Map<String, String> fields = new HashMap<>();
        for (RecordComponent field : record.getRecordComponents()) {
            fields.put(field.getName(), Schemas.of(field.getGenericType()));
        }
        return fields;
    }

    boolean declaresAny() {
        return !declared.isEmpty();
    }

    Set<Class<?>> types() {
        return declared.types();
    }

    Stream<Verdict> verdicts() {
        return declared.verdicts();
    }

    /** @throws IllegalStateException when no version declares such a record */
    byte[] encode(Object event) {
        Optional<RequestFormat<Object, Void>> format = declared.formatOf(event);
        return format.isPresent() ? losses.encode(format.get(), event) : encodeUndeclared(event);
    }

    private byte[] encodeUndeclared(Object event) {
        return successors
                .computeIfAbsent(event.getClass(), this::successorOf)
                .map(type -> encode(convert(event, type)))
                .or(() -> earlier.stream()
                        .flatMap(version -> version.formatOf(event).stream())
                        .findFirst()
                        .map(format -> losses.encode(format, event)))
                .orElseThrow(() -> new IllegalStateException(event.getClass().getName()
                        + " is no event of this version: declare it with emits in handlers()"));
    }

    private Optional<Class<?>> successorOf(Class<?> old) {
        return types().stream()
                .filter(type -> old.isRecord() && haveOneName(old, type) && hasGrownInto(old, type))
                .findAny();
    }

    /** Returns an event as a reader would get it that has a later record of its name. */
    Object convert(Object event, Class<?> type) {
        if (type.isInstance(event)) {
            return event;
        }
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            codecs.of(event.getClass(), Codecs.Use.STATE).write(event, bytes);
            return codecs.of(type, Codecs.Use.VALUE).read(new ByteArrayInputStream(bytes.toByteArray()));
        } catch (IOException e) {
            throw new IllegalStateException(event.getClass().getName() + " cannot be read as " + type.getName(), e);
        }
    }

    Object decode(byte[] bytes) throws IOException {
        String name = RequestFormat.nameIn(bytes);
        return ofAllVersions()
                .filter(version ->
                        version.types().stream().map(Class::getSimpleName).anyMatch(name::equals))
                .findFirst()
                .orElse(declared)
                .decode(bytes);
    }
}
