package io.balsa.persistence.machine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * Writes and reads the plain components of {@link BinaryCodecs}, in the format of {@link DataOutputStream}. It uses
 * buffers, because the JDK's streams take a lock for each component.
 */
final class Components {
    /** The limit of {@link DataOutputStream#writeUTF}, in bytes. */
    private static final int LONGEST_TEXT = 65_535;

    private ByteBuffer written = ByteBuffer.allocate(512);

    /** Returns the buffer, with room for so many more bytes. */
    ByteBuffer room(int bytes) {
        if (written.remaining() < bytes) {
            written = ByteBuffer.allocate(2 * written.position() + bytes).put(written.flip());
        }
        return written;
    }

    void copyTo(OutputStream out) throws IOException {
        out.write(written.array(), 0, written.position());
    }

    void writeBytes(byte[] bytes) {
        room(Integer.BYTES + bytes.length).putInt(bytes.length).put(bytes);
    }

    static byte[] readBytes(ByteBuffer in) throws IOException {
        byte[] bytes = new byte[readCount(in)];
        in.get(bytes);
        return bytes;
    }

    /** Reads a number of bytes or elements, which the rest of the buffer must be able to hold. */
    static int readCount(ByteBuffer in) throws IOException {
        int count = in.getInt();
        if (count < 0 || count > in.remaining()) {
            throw new IOException(count < 0 ? "a length is negative" : "the value ends too early");
        }
        return count;
    }

    void writeText(String text) throws IOException {
        if (text.length() <= LONGEST_TEXT && isPlain(text)) {
            room(Short.BYTES + text.length()).putShort((short) text.length()).put(text.getBytes(ISO_8859_1));
        } else {
            ByteArrayOutputStream encoded = new ByteArrayOutputStream();
            new DataOutputStream(encoded).writeUTF(fitting(text));
            room(encoded.size()).put(encoded.toByteArray());
        }
    }

    static String readText(ByteBuffer in) throws IOException {
        int start = in.position();
        int length = Short.toUnsignedInt(in.getShort());
        if (length > in.remaining()) {
            throw new IOException("the value ends too early");
        }
        in.position(in.position() + length);
        String text = new String(in.array(), start + Short.BYTES, length, ISO_8859_1);
        return isPlain(text)
                ? text
                : fitting(DataInputStream.readUTF(
                        new DataInputStream(new ByteArrayInputStream(in.array(), start, Short.BYTES + length))));
    }

    /** Returns whether each character is its own byte. */
    private static boolean isPlain(String text) {
        for (int at = 0; at < text.length(); at++) {
            if (bytesOf(text.charAt(at)) > 1) {
                return false;
            }
        }
        return true;
    }

    /** Also checks a text that was read, because it may grow when a handler stores it: a zero then takes two bytes. */
    static String fitting(String text) {
        if (text.length() > LONGEST_TEXT / 3
                && text.chars().map(Components::bytesOf).sum() > LONGEST_TEXT) {
            throw new IllegalArgumentException("a persistence id, tag or manifest may have up to 65,535 bytes; shorten"
                    + " the one that begins with " + text.substring(0, 40));
        }
        return text;
    }

    private static int bytesOf(int character) {
        return character != 0 && character < 0x80 ? 1 : character < 0x800 ? 2 : 3;
    }
}
