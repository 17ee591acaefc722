package io.balsa.storage;

import io.balsa.InternalApi;

/** Data that was known to be on disk is damaged or missing. The server refuses to start, or stops (exit code 5). */
@InternalApi
public final class CorruptionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String file;
    private final long offset;
    private final String reason;

    /**
     * @param file relative to the data folder
     * @param offset position of the first byte known to be wrong, from the beginning of the file
     * @param reason what is wrong there
     */
    public CorruptionException(String file, long offset, String reason) {
        super("corruption in " + file + " at byte " + offset + ": " + reason);
        this.file = file;
        this.offset = offset;
        this.reason = reason;
    }

    public String file() {
        return file;
    }

    /** Returns whether the file belongs to the state on disk, so that the log and the votes may be sound. */
    public boolean isOfStore() {
        return file.startsWith("store/");
    }

    /** Returns whether the file is a segment of the log. */
    public boolean isOfLog() {
        return file.startsWith(Segment.FOLDER + "/");
    }

    public long offset() {
        return offset;
    }

    public String reason() {
        return reason;
    }
}
