package io.balsa.client.tunnel;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Optional;

/** Writes the fields of frames into a buffer that grows. {@link FrameCodec} describes their format. */
final class FieldWriter {
    private ByteBuffer buffer = ByteBuffer.allocate(512);

    FieldWriter code(int code) {
        room(1).put((byte) code);
        return this;
    }

    FieldWriter flag(boolean flag) {
        return code(flag ? 1 : 0);
    }

    FieldWriter count(int count) {
        room(Integer.BYTES).putInt(count);
        return this;
    }

    FieldWriter number(long number) {
        room(Long.BYTES).putLong(number);
        return this;
    }

    FieldWriter optionalNumber(Optional<Long> number) {
        flag(number.isPresent());
        number.ifPresent(this::number);
        return this;
    }

    FieldWriter bytes(byte[] bytes) {
        room(Integer.BYTES + bytes.length).putInt(bytes.length).put(bytes);
        return this;
    }

    FieldWriter blocks(byte[][] blocks) {
        count(blocks.length);
        for (byte[] block : blocks) {
            bytes(block);
        }
        return this;
    }

    FieldWriter text(String text) {
        return bytes(text.getBytes(UTF_8));
    }

    FieldWriter optionalText(Optional<String> text) {
        flag(text.isPresent());
        text.ifPresent(this::text);
        return this;
    }

    FieldWriter texts(Collection<String> texts) {
        count(texts.size());
        texts.forEach(this::text);
        return this;
    }

    /** Returns the buffer. Its position is the number of written bytes. */
    ByteBuffer written() {
        return buffer;
    }

    private ByteBuffer room(int bytes) {
        if (buffer.remaining() < bytes) {
            int needed = Math.addExact(buffer.position(), bytes);
            buffer =
                    ByteBuffer.allocate(Math.max(needed, 2 * buffer.position())).put(buffer.flip());
        }
        return buffer;
    }
}
