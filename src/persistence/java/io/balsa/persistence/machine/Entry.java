package io.balsa.persistence.machine;

import io.balsa.InternalApi;
import java.util.List;
import java.util.Optional;

/**
 * An event, or one revision of a durable state.
 *
 * @param sequenceNr of an event; the revision of a state
 * @param timestamp by the writer's clock, in milliseconds since 1970
 * @param writer identifies one incarnation of a persistent actor
 * @param manifest that of the event adapter
 * @param value empty for a state that was deleted
 */
@InternalApi
public record Entry(
        String persistenceId,
        long sequenceNr,
        long timestamp,
        String writer,
        String manifest,
        List<String> tags,
        Optional<Payload> value,
        Optional<Payload> metadata) {
    /** Pekko's number of slices. */
    public static final int SLICES = 1024;

    private static final int FIXED_BYTES = 48;
    private static final int MOST_GROWTH = 32;

    /** An object of the application, as one of its Pekko serializers has written it. Data folders store this name. */
    public record Payload(int serializer, String manifest, byte[] bytes) {
        int size() {
            return manifest.length() + bytes.length;
        }
    }

    /** Returns the entry of a deleted state or event. */
    public static Entry deletion(String persistenceId, long number, long timestamp) {
        return new Entry(persistenceId, number, timestamp, "", "", List.of(), Optional.empty(), Optional.empty());
    }

    /** Returns the part of the persistence id before its first bar, as Pekko does; empty if there is no bar. */
    public String entityType() {
        return persistenceId.substring(0, Math.max(0, persistenceId.indexOf('|')));
    }

    /** Returns the slice of the persistence id, as Pekko computes it. */
    public int slice() {
        return sliceOf(persistenceId);
    }

    static int sliceOf(String persistenceId) {
        return Math.abs(persistenceId.hashCode() % SLICES);
    }

    Tables.Position position() {
        return new Tables.Position(persistenceId, sequenceNr);
    }

    /** Estimates the encoded size in bytes. The true size is less than four times as much. */
    public int size() {
        int size = FIXED_BYTES + persistenceId.length() + writer.length() + manifest.length();
        for (String tag : tags) {
            size += 2 + tag.length();
        }
        return size
                + value.map(Payload::size).orElse(0)
                + metadata.map(Payload::size).orElse(0);
    }

    /** The index has the persistence id once for each tag. */
    boolean hasFewTags() {
        return (long) tags.size() * persistenceId.length() <= MOST_GROWTH * (long) size();
    }

    /**
     * Returns this entry.
     *
     * @throws IllegalArgumentException when its id, a tag or a manifest is too long to be stored, or it has too many
     *     tags for its id
     */
    public Entry withFittingTexts() {
        List.of(persistenceId, manifest).forEach(Components::fitting);
        tags.forEach(Components::fitting);
        value.map(Payload::manifest).ifPresent(Components::fitting);
        metadata.map(Payload::manifest).ifPresent(Components::fitting);
        if (!hasFewTags()) {
            throw new IllegalArgumentException("an event has " + tags.size() + " tags and a persistence id of "
                    + persistenceId.length() + " characters, which the index repeats for each: use fewer tags");
        }
        return this;
    }

    /** Returns this entry with another number and other tags. */
    public Entry with(long number, List<String> newTags) {
        return new Entry(persistenceId, number, timestamp, writer, manifest, newTags, value, metadata);
    }
}
