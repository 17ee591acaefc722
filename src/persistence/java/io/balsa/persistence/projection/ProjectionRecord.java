package io.balsa.persistence.projection;

import io.balsa.typed.Codec;
import io.balsa.typed.Codecs;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * What the key-value store has of a projection, as JSON. The dashboard reads it too.
 *
 * @param owner the instance that may write; empty if any may take over
 */
record ProjectionRecord(Optional<Reached> reached, boolean paused, String owner) {
    private static final Codec<ProjectionRecord> CODEC = Codecs.jackson().of(ProjectionRecord.class, Codecs.Use.VALUE);

    /**
     * An offset, as Pekko's own stores have it.
     *
     * @param savedAt in milliseconds since 1970
     * @param lag the milliseconds from the creation of the envelope to that time; empty for an offset that was set
     */
    record Reached(String offset, String manifest, long savedAt, Optional<Long> lag) {}

    static ProjectionRecord of(String key, String json) {
        try {
            return CODEC.read(new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "the key " + key + " holds no offset of a projection: remove it, or name the projection otherwise",
                    e);
        }
    }

    String json() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            CODEC.write(this, out);
        } catch (IOException e) {
            throw new UncheckedIOException("an array cannot fail", e);
        }
        return out.toString(StandardCharsets.UTF_8);
    }
}
