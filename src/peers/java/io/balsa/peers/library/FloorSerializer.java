package io.balsa.peers.library;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import com.fasterxml.jackson.databind.util.ByteBufferBackedOutputStream;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.apache.pekko.serialization.ByteBufferSerializer;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/** Jackson for the messages of the {@link Floor}. It works in Artery's buffers, as it does for Balsa's entries. */
public final class FloorSerializer extends SerializerWithStringManifest implements ByteBufferSerializer {
    private static final String BATCH = "batch";

    private final ObjectMapper cbor = new CBORMapper();

    @Override
    public int identifier() {
        return 1000;
    }

    @Override
    public String manifest(Object message) {
        return message instanceof Floor.Batch ? BATCH : "synced";
    }

    @Override
    public void toBinary(Object message, ByteBuffer buffer) {
        try {
            cbor.writeValue(new ByteBufferBackedOutputStream(buffer), message);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public byte[] toBinary(Object message) {
        throw new UnsupportedOperationException("Artery always passes a buffer");
    }

    @Override
    public Object fromBinary(ByteBuffer buffer, String manifest) {
        Class<?> type = manifest.equals(BATCH) ? Floor.Batch.class : Floor.Synced.class;
        try {
            return cbor.readValue(new ByteBufferBackedInputStream(buffer), type);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
        return fromBinary(ByteBuffer.wrap(bytes), manifest);
    }
}
