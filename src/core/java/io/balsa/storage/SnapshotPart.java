package io.balsa.storage;

import io.balsa.InternalApi;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** Writes a part of the replicated state: the sessions or the state machine. */
@FunctionalInterface
@InternalApi
public interface SnapshotPart {

    /**
     * Writes the part. Does not close the stream.
     *
     * @throws IOException when the stream fails
     */
    void write(OutputStream out) throws IOException;

    /** Reads a part back. */
    @FunctionalInterface
    interface Reader {
        /**
         * Reads the part up to its last byte.
         *
         * @throws IOException when the stream fails, or when the bytes are not such a part
         */
        void read(InputStream in) throws IOException;
    }
}
