package io.balsa.client.tunnel;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Reads what a {@link FieldWriter} has written. No count makes it allocate much more than the frame has. */
record FieldReader(ByteBuffer buffer) {
    int code() {
        return Byte.toUnsignedInt(buffer.get());
    }

    boolean flag() {
        return code() != 0;
    }

    /** Reads the number of some elements, each of which has at least so many bytes. */
    int count(int leastBytes) {
        int count = buffer.getInt();
        if (count < 0 || count > buffer.remaining() / leastBytes) {
            throw new IllegalArgumentException("a count of " + count + " exceeds its frame");
        }
        return count;
    }

    long number() {
        return buffer.getLong();
    }

    Optional<Long> optionalNumber() {
        return flag() ? Optional.of(number()) : Optional.empty();
    }

    byte[] bytes() {
        byte[] bytes = new byte[count(1)];
        buffer.get(bytes);
        return bytes;
    }

    byte[][] blocks() {
        byte[][] blocks = new byte[count(Integer.BYTES)][];
        for (int i = 0; i < blocks.length; i++) {
            blocks[i] = bytes();
        }
        return blocks;
    }

    String text() {
        return new String(bytes(), UTF_8);
    }

    Optional<String> optionalText() {
        return flag() ? Optional.of(text()) : Optional.empty();
    }

    List<String> texts() {
        return Arrays.stream(blocks()).map(bytes -> new String(bytes, UTF_8)).toList();
    }
}
