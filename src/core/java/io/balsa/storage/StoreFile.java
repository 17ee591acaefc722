package io.balsa.storage;

import io.balsa.InternalApi;
import io.balsa.model.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A file of the store's engine that belongs to a snapshot. An engine uses a name again for other bytes after a restart,
 * so only the hash identifies the file.
 *
 * @param name under which the engine expects the file
 * @param size in bytes
 * @param hash the first 128 bits of its SHA-256, in hexadecimal digits
 */
@InternalApi
public record StoreFile(String name, long size, String hash) {
    /** Largest size of an encoded list in bytes, which is enough for 300,000 files. */
    static final int LARGEST_LIST = 16 << 20;

    static final int HASH_BYTES = 16;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    /** @throws IllegalArgumentException when the name could be a path, or the size is negative */
    public StoreFile {
        if (!NAME.matcher(name).matches() || size < 0) {
            throw new IllegalArgumentException("no engine has such a file");
        }
    }

    /** Returns the number of files, then the name, size and hash of each, then the CRC32C of all that. */
    static byte[] encode(List<StoreFile> files) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(files.size());
        for (StoreFile file : files) {
            out.writeUTF(file.name);
            out.writeLong(file.size);
            out.write(HexFormat.of().parseHex(file.hash));
        }
        out.writeInt(Bytes.crc32c(bytes.toByteArray()));
        return bytes.toByteArray();
    }

    /**
     * @param source the file that has the list, for the message of the exception
     * @throws CorruptionException when the bytes are not from {@link #encode}
     */
    static List<StoreFile> decode(String source, byte[] bytes) {
        int end = bytes.length - Integer.BYTES;
        if (end < 0 || ByteBuffer.wrap(bytes).getInt(end) != Bytes.crc32c(ByteBuffer.wrap(bytes, 0, end))) {
            throw new CorruptionException(source, 0, "the checksum of the list of files does not match");
        }
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, 0, end))) {
            List<StoreFile> files = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                files.add(read(in));
            }
            return List.copyOf(files);
        } catch (IOException | IllegalArgumentException e) {
            throw new CorruptionException(source, 0, "the list of files cannot be decoded: " + e.getMessage());
        }
    }

    private static StoreFile read(DataInputStream in) throws IOException {
        String name = in.readUTF();
        long size = in.readLong();
        byte[] hash = new byte[HASH_BYTES];
        in.readFully(hash);
        return new StoreFile(name, size, HexFormat.of().formatHex(hash));
    }
}
