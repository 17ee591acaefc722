package io.balsa.typed;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.UUID;

/**
 * Writes values so that their bytes, compared without a sign, have the order of the values, and show where they end.
 * Stores keep these bytes, so they must not change:
 *
 * <pre>
 * int, long   big-endian, with the sign bit flipped
 * UUID        its two halves as longs
 * Instant     its seconds as a long, and its nanoseconds as an int
 * byte[]      the bytes and a 0; the bytes 0 and 1 are written as 1 1 and 1 2
 * String      as a byte[] that has each char by itself in the bits of UTF-8
 * </pre>
 *
 * <p>Proper UTF-8 would sort surrogates otherwise than {@link String#compareTo}, and would give one key to texts that
 * differ in an unpaired one.
 */
final class OrderedBytes {
    private static final int END = 0;
    private static final int ESCAPE = 1;

    private OrderedBytes() {}

    static void writeInt(int value, ByteArrayOutputStream out) {
        out.writeBytes(ByteBuffer.allocate(Integer.BYTES)
                .putInt(value ^ Integer.MIN_VALUE)
                .array());
    }

    static int readInt(ByteBuffer in) {
        return in.getInt() ^ Integer.MIN_VALUE;
    }

    static void writeLong(long value, ByteArrayOutputStream out) {
        out.writeBytes(
                ByteBuffer.allocate(Long.BYTES).putLong(value ^ Long.MIN_VALUE).array());
    }

    static long readLong(ByteBuffer in) {
        return in.getLong() ^ Long.MIN_VALUE;
    }

    static void writeUuid(UUID value, ByteArrayOutputStream out) {
        writeLong(value.getMostSignificantBits(), out);
        writeLong(value.getLeastSignificantBits(), out);
    }

    static UUID readUuid(ByteBuffer in) {
        return new UUID(readLong(in), readLong(in));
    }

    static void writeInstant(Instant value, ByteArrayOutputStream out) {
        writeLong(value.getEpochSecond(), out);
        writeInt(value.getNano(), out);
    }

    static Instant readInstant(ByteBuffer in) {
        return Instant.ofEpochSecond(readLong(in), readInt(in));
    }

    static void writeBytes(byte[] value, ByteArrayOutputStream out) {
        for (byte next : value) {
            writeEscaped(Byte.toUnsignedInt(next), out);
        }
        out.write(END);
    }

    static byte[] readBytes(ByteBuffer in) {
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        for (int next = readEscaped(in); next >= 0; next = readEscaped(in)) {
            value.write(next);
        }
        return value.toByteArray();
    }

    static void writeText(String value, ByteArrayOutputStream out) {
        for (int at = 0; at < value.length(); at++) {
            char next = value.charAt(at);
            if (next < 0x80) {
                writeEscaped(next, out);
            } else if (next < 0x800) {
                out.write(0xC0 | (next >> 6));
                out.write(0x80 | (next & 0x3F));
            } else {
                out.write(0xE0 | (next >> 12));
                out.write(0x80 | ((next >> 6) & 0x3F));
                out.write(0x80 | (next & 0x3F));
            }
        }
        out.write(END);
    }

    static String readText(ByteBuffer in) {
        StringBuilder value = new StringBuilder();
        for (int first = readEscaped(in); first >= 0; first = readEscaped(in)) {
            if (first < 0x80) {
                value.append((char) first);
            } else if (first < 0xE0) {
                value.append((char) (((first & 0x1F) << 6) | (in.get() & 0x3F)));
            } else {
                value.append((char) (((first & 0x0F) << 12) | ((in.get() & 0x3F) << 6) | (in.get() & 0x3F)));
            }
        }
        return value.toString();
    }

    private static void writeEscaped(int unsigned, ByteArrayOutputStream out) {
        if (unsigned <= ESCAPE) {
            out.write(ESCAPE);
            out.write(unsigned + 1);
        } else {
            out.write(unsigned);
        }
    }

    /** Returns the next byte without a sign, or -1 at the end of the value. */
    private static int readEscaped(ByteBuffer in) {
        int next = Byte.toUnsignedInt(in.get());
        if (next == END) {
            return -1;
        }
        return next == ESCAPE ? in.get() - 1 : next;
    }
}
