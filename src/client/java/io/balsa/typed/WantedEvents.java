package io.balsa.typed;

import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decodes the events that a reader has asked for. The reader passes over the other records of the sealed interfaces
 * that its type implements. It never passes over a record that its code lacks, because that may be a successor of the
 * one that it wants.
 */
final class WantedEvents<E> {
    private final Class<E> type;
    private final RecordFormats formats;
    private final Set<String> others;
    private final IntConsumer onRead;

    /** @throws IllegalArgumentException as {@link RecordFormats#with} does */
    WantedEvents(Class<E> type, Codecs codecs, IntConsumer onRead) {
        this.onRead = onRead;
        this.type = type;
        this.formats = RecordFormats.NONE.with(type, codecs, Codecs.Use.VALUE);
        this.others = sealedParentsOf(type)
                .flatMap(RecordFormats::recordsOf)
                .map(Class::getSimpleName)
                .collect(Collectors.toCollection(HashSet::new));
        formats.types().forEach(wanted -> others.remove(wanted.getSimpleName()));
    }

    private static Stream<Class<?>> sealedParentsOf(Class<?> type) {
        return Stream.of(type.getInterfaces())
                .filter(Class::isSealed)
                .flatMap(parent -> Stream.concat(Stream.of(parent), sealedParentsOf(parent)));
    }

    boolean includes(byte[] event) {
        return others.isEmpty() || !others.contains(RequestFormat.nameIn(event));
    }

    /**
     * Returns nothing for an event of another kind.
     *
     * @param event the name of its record, a blank, and the record
     */
    Optional<E> decode(byte[] event) throws IOException {
        onRead.accept(event.length);
        return includes(event)
                ? Optional.of(type.cast(formats.formatIn(event).decodeInClient(event)))
                : Optional.empty();
    }
}
