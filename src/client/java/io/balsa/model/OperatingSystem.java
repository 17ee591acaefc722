package io.balsa.model;

import io.balsa.InternalApi;

/** The operating system of this process. */
@InternalApi
public final class OperatingSystem {
    /**
     * The one byte of a file that writers lock to exclude each other. It is beyond any content, because on Windows a
     * lock also keeps all others from reading and writing its bytes. A lock on a whole file includes it.
     */
    public static final long LOCKED_BYTE = Long.MAX_VALUE - 1;

    private static final boolean WINDOWS = System.getProperty("os.name", "").startsWith("Windows");

    private OperatingSystem() {}

    public static boolean isWindows() {
        return WINDOWS;
    }
}
