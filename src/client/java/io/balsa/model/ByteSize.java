package io.balsa.model;

import io.balsa.InternalApi;
import java.util.Locale;

/** Writes a number of bytes as text. */
@InternalApi
public final class ByteSize {
    private static final long KIB = 1L << 10;
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;

    private ByteSize() {}

    /** Returns a rounded size for people to read. */
    public static String rounded(long bytes) {
        if (bytes >= 10 * GIB) {
            return String.format(Locale.ROOT, "%.1f GiB", (double) bytes / GIB);
        }
        return bytes < MIB ? bytes / KIB + " KiB" : String.format(Locale.ROOT, "%.1f MiB", (double) bytes / MIB);
    }

    /** Returns the exact size, as a setting has it. */
    public static String exact(long bytes) {
        if (bytes >= MIB && bytes % MIB == 0) {
            return bytes / MIB + " MiB";
        }
        return bytes >= KIB && bytes % KIB == 0 ? bytes / KIB + " KiB" : bytes + " B";
    }
}
