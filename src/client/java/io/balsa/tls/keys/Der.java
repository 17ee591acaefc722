package io.balsa.tls.keys;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Splits and joins values in DER (X.690): each is a tag, a length and that many bytes. */
final class Der {
    static final int OCTETS = 0x04;
    static final int SEQUENCE = 0x30;

    /** In the first byte of a length, this bit says that the other bits count the bytes of the length. */
    private static final int LONG_FORM = 0x80;

    private static final int MOST_LENGTH_BYTES = 3;

    private Der() {}

    /**
     * Returns the values that follow each other in these bytes.
     *
     * @throws IllegalArgumentException when one is cut off or malformed
     */
    static List<byte[]> values(byte[] bytes) {
        ByteBuffer rest = ByteBuffer.wrap(bytes);
        List<byte[]> values = new ArrayList<>();
        while (rest.hasRemaining()) {
            int start = rest.position();
            int length = header(rest);
            rest.position(rest.position() + length);
            values.add(Arrays.copyOfRange(bytes, start, rest.position()));
        }
        return values;
    }

    /** Returns the values within a sequence, and fails as {@link #values} does. */
    static List<byte[]> parts(byte[] sequence) {
        ByteBuffer rest = ByteBuffer.wrap(sequence);
        if (header(rest) != rest.remaining()) {
            throw new IllegalArgumentException("a value has another length than it says");
        }
        return values(Arrays.copyOfRange(sequence, rest.position(), sequence.length));
    }

    static byte[] value(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        int lengthBytes = length < LONG_FORM ? 0 : Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        out.write(lengthBytes == 0 ? length : LONG_FORM | lengthBytes);
        out.write(ByteBuffer.allocate(Integer.BYTES).putInt(length).array(), Integer.BYTES - lengthBytes, lengthBytes);
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    /** Reads a tag and a length, and returns the length. */
    private static int header(ByteBuffer rest) {
        try {
            rest.get();
            int first = Byte.toUnsignedInt(rest.get());
            if (first > LONG_FORM + MOST_LENGTH_BYTES) {
                throw new IllegalArgumentException("a value is too long");
            }
            int length = first < LONG_FORM ? first : 0;
            for (int count = LONG_FORM; count < first; count++) {
                length = length << Byte.SIZE | Byte.toUnsignedInt(rest.get());
            }
            return length;
        } catch (BufferUnderflowException cutOff) {
            throw new IllegalArgumentException("a value is cut off", cutOff);
        }
    }
}
