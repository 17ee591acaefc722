package io.balsa.storage.offline;

import io.balsa.storage.CorruptionException;
import io.balsa.storage.FolderRefusedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A file of consecutive records, which is written or read once from beginning to end.
 *
 * <pre>
 * int   magic
 * int   format version
 * then records, each
 *   byte  kind
 *   int   length      of the content
 *   int   checksum    CRC32C of the record's number, kind, length and content
 *   ...               content
 * </pre>
 *
 * <p>Record numbers start at 0. They are part of the checksum, so a missing, repeated or misplaced record is detected.
 */
final class Records {
    private static final int MAGIC = 0x4242414B;
    private static final int VERSION = 1;
    private static final int START = 8;
    private static final int HEAD = 9;
    private static final int LONGEST = 1 << 28;

    private final String name;
    private final InputStream in;
    private long at = START;
    private int number;

    /** One record. */
    record Part(byte kind, byte[] content) {}

    private Records(String name, InputStream in) {
        this.name = name;
        this.in = in;
    }

    /** Returns the bytes before the first record. */
    static byte[] start() {
        return ByteBuffer.allocate(START).putInt(MAGIC).putInt(VERSION).array();
    }

    /** Returns the bytes of the record with this number. */
    static byte[] encode(int number, byte kind, byte[] content) {
        ByteBuffer out = ByteBuffer.allocate(HEAD + content.length);
        return out.put(kind)
                .putInt(content.length)
                .putInt(checksum(number, kind, content))
                .put(content)
                .array();
    }

    /**
     * Starts reading a file.
     *
     * @throws CorruptionException when the file is not a backup
     * @throws FolderRefusedException when a newer version wrote it
     */
    static Records of(String name, InputStream in) throws IOException {
        ByteBuffer start = ByteBuffer.wrap(in.readNBytes(START));
        if (start.limit() < START || start.getInt(0) != MAGIC) {
            throw new CorruptionException(
                    name, 0, start.limit() == 0 ? "it is empty" : "it does not begin like a backup");
        }
        int version = start.getInt(4);
        if (version > VERSION) {
            throw new FolderRefusedException(name + " was written by a newer version (format " + version + ")");
        }
        if (version < VERSION) {
            throw new CorruptionException(name, 4, "there is no format " + version);
        }
        return new Records(name, in);
    }

    /** Returns the position up to which the file was read. */
    long at() {
        return at;
    }

    /**
     * @throws CorruptionException when the next record is damaged or missing
     */
    Part next() throws IOException {
        ByteBuffer head = ByteBuffer.wrap(in.readNBytes(HEAD));
        check(head.limit() == HEAD, "it ends too early");
        int length = head.getInt(1);
        check(length >= 0 && length <= LONGEST, "a record has an impossible length");
        byte[] content = in.readNBytes(length);
        check(content.length == length, "it ends within a record");
        byte kind = head.get(0);
        check(checksum(number, kind, content) == head.getInt(5), "the checksum of a record does not match");
        at += HEAD + length;
        number++;
        return new Part(kind, content);
    }

    /**
     * @throws CorruptionException when anything follows the last record that was read
     */
    void requireEnd() throws IOException {
        check(in.read() < 0, "there is more data after its end");
    }

    /**
     * @throws CorruptionException with the current position, unless {@code sound} is true
     */
    void check(boolean sound, String reason) {
        if (!sound) {
            throw new CorruptionException(name, at, reason);
        }
    }

    private static int checksum(int number, byte kind, byte[] content) {
        CRC32C crc = new CRC32C();
        ByteBuffer head = ByteBuffer.allocate(HEAD);
        crc.update(head.putInt(number).put(kind).putInt(content.length).flip());
        crc.update(content);
        return (int) crc.getValue();
    }
}
