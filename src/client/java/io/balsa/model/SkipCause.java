package io.balsa.model;

import io.balsa.InternalApi;
import java.nio.ByteBuffer;

/**
 * What has failed at an entry that an operator has skipped. Replicas cannot find that out by running the handlers,
 * because one that applies the log later may have fixed code.
 *
 * @param timer a hash of the timer whose handler has thrown, or {@link #COMMAND}
 */
@InternalApi
public record SkipCause(long index, long timer) {
    /** The handler of a command has thrown: that of the entry, or of a stashed command. */
    public static final long COMMAND = 0;

    void write(ByteBuffer out) {
        out.putLong(index).putLong(timer);
    }

    static SkipCause read(ByteBuffer in) {
        return new SkipCause(in.getLong(), in.getLong());
    }
}
