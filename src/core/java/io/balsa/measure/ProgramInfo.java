package io.balsa.measure;

import io.balsa.InternalApi;
import java.util.Optional;

/** The version of this program, and the clock of its machine. */
@InternalApi
public final class ProgramInfo {
    private static final String UNPACKED = "unpacked";

    private ProgramInfo() {}

    /** Returns the version of the program; {@code unpacked} when it runs from a folder of classes. */
    public static String version() {
        return Optional.ofNullable(ProgramInfo.class.getPackage().getImplementationVersion())
                .orElse(UNPACKED);
    }

    /** Returns the system time in milliseconds since 1970, which may be wrong. Use it only for display. */
    public static long wallClockMillis() {
        return System.currentTimeMillis();
    }
}
