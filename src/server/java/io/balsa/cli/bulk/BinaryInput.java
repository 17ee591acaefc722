package io.balsa.cli.bulk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.util.regex.Pattern;

/** The files that are easily mistaken for an export. Each is recognized by its first bytes. */
enum BinaryInput {
    /** A bbolt database has its magic number after the 16 bytes of a page header. */
    ETCD_SNAPSHOT(
            ".{16}\\xed\\xda\\x0c\\xed",
            "is a snapshot or database of etcd, not JSON",
            "restore it with etcdutl snapshot restore, start etcd on it, and import the output of:"
                    + " etcdctl get '' --prefix -w json"),

    /** A tar archive that begins with this file. Consul also compresses it, so users first get the advice for gzip. */
    CONSUL_SNAPSHOT(
            "meta\\.json\\x00",
            "is a snapshot of Consul, not JSON",
            "load the compressed file into a spare Consul with consul snapshot restore, and import the output of:"
                    + " consul kv export"),

    BACKUP("BBAK", "is a backup of Balsa, not an export", "client.sh backup restore reads it; see backup.md"),
    GZIP("\\x1f\\x8b", "is compressed", "unpack it with gunzip, and import the JSON"),

    /** zip, zstd, xz and bzip2. */
    COMPRESSED("PK\\x03\\x04|\\x28\\xb5\\x2f\\xfd|\\xfd7zXZ|BZh", "is compressed", "unpack it, and import the JSON");

    private static final int SIGNATURE_BYTES = 20;

    private final String signature;
    private final String cause;
    private final String hint;

    BinaryInput(String signature, String cause, String hint) {
        this.signature = signature;
        this.cause = cause;
        this.hint = hint;
    }

    /** Fails if the input is one of these files. Otherwise it resets the stream, which must support marks. */
    static void refuse(String name, InputStream in) throws IOException {
        in.mark(SIGNATURE_BYTES);
        String start = new String(in.readNBytes(SIGNATURE_BYTES), ISO_8859_1);
        in.reset();
        for (BinaryInput kind : values()) {
            if (Pattern.compile(kind.signature, Pattern.DOTALL).matcher(start).lookingAt()) {
                throw BulkFailures.badInput(name + " " + kind.cause, kind.hint);
            }
        }
    }
}
