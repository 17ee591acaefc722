package io.balsa.http.access;

import io.balsa.InternalApi;
import io.balsa.threads.LogLine;
import io.balsa.threads.LogQueue;
import io.balsa.threads.QueuedLogger;
import io.balsa.tls.RateLimitedLogger;
import io.balsa.tls.keys.CertificateIdentity;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Writes one line for each administrative request to the logger {@code io.balsa.audit}: the sender, the request, and
 * the outcome.
 */
@InternalApi
public final class AuditLog {
    private static final Logger LOG = QueuedLogger.of(LogLine.AUDIT);

    /** The longest body of an administrative request, in bytes, so that all of it fits into the log. */
    public static final int MAX_BODY = 16 * 1024;

    private final RateLimitedLogger refused = new RateLimitedLogger(LogLine.AUDIT);

    /** Returns why an administrative request must be refused now: its line might be dropped. */
    public Optional<String> obstacle() {
        return LogQueue.shared().hasRoomForAudit()
                ? Optional.empty()
                : Optional.of("the log of this node takes no lines, so the request cannot be audited; repair what"
                        + " reads or stores the log, or ask another node");
    }

    /**
     * Records an administrative request.
     *
     * @param who the sender; empty when access control is off
     * @param what method and path
     * @param body of the request
     * @param outcome ok, or the code of the problem
     */
    public void done(Optional<CertificateIdentity> who, String what, byte[] body, String outcome) {
        LOG.info("{}: {}{}: {}", name(who), line(what), line(" " + text(body)).stripTrailing(), outcome);
    }

    /** Records a refused request. The number of lines is limited, because any client can cause them. */
    public void refused(Optional<CertificateIdentity> who, String what, String outcome) {
        refused.warn(name(who) + ": " + line(what) + ": " + outcome);
    }

    private static String name(Optional<CertificateIdentity> who) {
        return who.map(CertificateIdentity::toString).orElse("unknown sender");
    }

    private static String text(byte[] body) {
        return new String(body, 0, Math.min(body.length, MAX_BODY), StandardCharsets.UTF_8);
    }

    /** Removes line breaks, so that a request cannot forge a line of the log. */
    private static String line(String text) {
        String line = text.replaceAll("[\\p{Cntrl} ]+", " ");
        return line.length() > MAX_BODY ? line.substring(0, MAX_BODY) + "…" : line;
    }
}
