package io.balsa.platform;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.GZIPInputStream;

/**
 * Limits the size of a message after decompression. Pekko's Jackson serializers decompress whatever a sender has
 * compressed, with gzip or LZ4, and have no limit before Pekko 1.7.1.
 */
final class CompressedMessages {
    private static final int MOST_BYTES = 16 << 20;

    private static final short GZIP = 0x1f8b;

    /** Pekko writes this number and the length after decompression before an LZ4 block. */
    private static final int LZ4 = 0x87d96df6;

    private CompressedMessages() {}

    /**
     * Returns the bytes in a form that Pekko reads within the limit.
     *
     * @throws IllegalArgumentException when they would exceed it
     */
    static byte[] limited(byte[] sent) {
        byte[] bytes = isGzip(sent) ? gunzip(sent) : sent;
        if (isGzip(bytes)) {
            throw new IllegalArgumentException("a message is compressed twice");
        }
        requireSmall(isLz4(bytes) ? ByteBuffer.wrap(bytes).getInt(Integer.BYTES) : 0);
        return bytes;
    }

    private static byte[] gunzip(byte[] sent) {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(sent))) {
            byte[] bytes = in.readNBytes(MOST_BYTES + 1);
            requireSmall(bytes.length);
            return bytes;
        } catch (IOException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }

    private static void requireSmall(int bytes) {
        if (bytes > MOST_BYTES) {
            throw new IllegalArgumentException("a message has more than 16 MiB after decompression");
        }
    }

    private static boolean isGzip(byte[] bytes) {
        return bytes.length >= Short.BYTES && ByteBuffer.wrap(bytes).getShort() == GZIP;
    }

    private static boolean isLz4(byte[] bytes) {
        return bytes.length >= 2 * Integer.BYTES && ByteBuffer.wrap(bytes).getInt() == LZ4;
    }
}
