package io.balsa.persistence.machine;

import io.balsa.InternalApi;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.typed.Codec;
import io.balsa.typed.Codecs;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * An event as {@link ByEntity} stores it. A recovery gets these bytes, so that no node decodes them.
 *
 * @param group the offset under which the indexes list the event
 */
@InternalApi
public record EventRow(long group, Stored stored) {
    private static final Codec<EventRow> CODEC = JournalMachine.CODECS.of(EventRow.class, Codecs.Use.STATE);

    public static EventRow of(byte[] bytes) {
        try {
            return CODEC.read(new ByteArrayInputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException("the journal has a damaged event", e);
        }
    }

    /** Encodes an event that is stored in another way. */
    public static byte[] bytesOf(Stored stored) {
        return new EventRow(stored.offset(), stored).bytes();
    }

    byte[] bytes() {
        ByteArrayOutputStream out = new ByteArrayOutputStream(stored.entry().size() + 2 * Long.BYTES);
        try {
            CODEC.write(this, out);
        } catch (IOException e) {
            throw new UncheckedIOException("an array cannot fail", e);
        }
        return out.toByteArray();
    }
}
