package io.balsa.platform;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import com.fasterxml.jackson.databind.util.ByteBufferBackedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets Jackson write and read AppendEntries and pulses in Artery's own buffers. Pekko would copy each through
 * arrays, and look its class up by name. The bytes are the same.
 */
final class FrequentMessages {
    private static final Set<String> NAMES = Set.of(
            "io.balsa.protocol.AppendEntries$Request",
            "io.balsa.protocol.AppendEntries$Response",
            "io.balsa.protocol.Pulse");

    /** The first byte of a record in CBOR. Compressed bytes and JSON begin with another. */
    private static final byte CBOR_MAP = (byte) 0xbf;

    private final ObjectMapper writing;
    private final ObjectMapper reading;
    private final Map<String, ObjectReader> readers = new ConcurrentHashMap<>();

    FrequentMessages(ObjectMapper writing, ObjectMapper reading) {
        this.writing = writing;
        this.reading = reading;
    }

    static boolean isOne(Object message) {
        return NAMES.contains(message.getClass().getName());
    }

    static boolean isOne(ByteBuffer bytes, String manifest) {
        return NAMES.contains(manifest) && bytes.hasRemaining() && bytes.get(bytes.position()) == CBOR_MAP;
    }

    void write(Object message, ByteBuffer bytes) {
        try {
            writing.writeValue(new ByteBufferBackedOutputStream(bytes), message);
        } catch (IOException failure) {
            // Artery knows a message that is too large by this exception.
            throw failure.getCause() instanceof BufferOverflowException tooLarge
                    ? tooLarge
                    : new UncheckedIOException(failure);
        }
    }

    Object read(ByteBuffer bytes, String manifest) {
        try {
            return readers.computeIfAbsent(manifest, this::readerFor).readValue(new ByteBufferBackedInputStream(bytes));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private ObjectReader readerFor(String name) {
        try {
            return reading.readerFor(Class.forName(name));
        } catch (ClassNotFoundException renamed) {
            throw new IllegalStateException(renamed);
        }
    }
}
