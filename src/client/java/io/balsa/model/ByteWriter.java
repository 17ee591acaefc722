package io.balsa.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Encodes a command, query, reply or frame. {@link ByteReader} has a method of the same name for each part. */
@InternalApi
public final class ByteWriter {
    /** The version of the format of commands and queries. */
    static final byte VERSION = 1;

    /** The length of bytes that are not there. */
    static final int ABSENT = -1;

    private ByteBuffer out = ByteBuffer.allocate(64);

    /** Begins a command or query, with the version of the format and the kind. */
    public static ByteWriter ofKind(int kind) {
        return new ByteWriter().octet(VERSION).octet(kind);
    }

    public ByteWriter octet(int value) {
        room(Byte.BYTES).put((byte) value);
        return this;
    }

    public ByteWriter flag(boolean value) {
        return octet(value ? 1 : 0);
    }

    public ByteWriter integer(int value) {
        room(Integer.BYTES).putInt(value);
        return this;
    }

    public ByteWriter number(long value) {
        room(Long.BYTES).putLong(value);
        return this;
    }

    public ByteWriter bytes(byte[] bytes) {
        room(Integer.BYTES + bytes.length).putInt(bytes.length).put(bytes);
        return this;
    }

    public ByteWriter optionalBytes(Optional<byte[]> bytes) {
        return bytes.isPresent() ? bytes(bytes.get()) : integer(ABSENT);
    }

    public ByteWriter text(String text) {
        return bytes(text.getBytes(UTF_8));
    }

    public ByteWriter optionalText(Optional<String> text) {
        return text.isPresent() ? text(text.get()) : integer(ABSENT);
    }

    /** Writes whether there is a value, and then the value. */
    public <T> ByteWriter flagged(Optional<T> value, BiConsumer<ByteWriter, T> part) {
        flag(value.isPresent());
        value.ifPresent(present -> part.accept(this, present));
        return this;
    }

    public <T> ByteWriter list(Collection<T> elements, BiConsumer<ByteWriter, T> element) {
        integer(elements.size());
        elements.forEach(one -> element.accept(this, one));
        return this;
    }

    /** Returns the message with these bytes as its last part. They have no length, and are copied only once. */
    public byte[] rest(byte[] bytes) {
        byte[] message = Arrays.copyOf(out.array(), out.position() + bytes.length);
        System.arraycopy(bytes, 0, message, out.position(), bytes.length);
        return message;
    }

    /** Returns the message. */
    public byte[] end() {
        return Arrays.copyOf(out.array(), out.position());
    }

    /** Returns the message without a copy, until the next part is written. The position is its end. */
    public ByteBuffer written() {
        return out;
    }

    private ByteBuffer room(int size) {
        if (out.remaining() < size) {
            out = ByteBuffer.allocate(2 * out.capacity() + size).put(out.flip());
        }
        return out;
    }
}
