package io.balsa.startup;

import io.balsa.InternalApi;
import java.security.Security;

/**
 * Sets how long the JVM caches resolved names, and names that it could not resolve. A server that restarts with another
 * address, for example in a container, is reached only when the old address has left the cache.
 */
@InternalApi
public final class NameCache {
    private static final String FOUND = "networkaddress.cache.ttl";
    private static final String MISSING = "networkaddress.cache.negative.ttl";

    /** The default in {@code java.security} of every JDK. */
    private static final String MISSING_DEFAULT = "10";

    /** A name is looked up at most once in this time. */
    private static final String SECONDS = "1";

    private NameCache() {}

    /**
     * Sets a short time, unless the user has set one. For processes that Balsa starts. Call it before the first
     * look-up, because the JVM reads the value only once.
     */
    public static void keepShort() {
        if (Security.getProperty(FOUND) == null && System.getProperty("sun.net.inetaddr.ttl") == null) {
            Security.setProperty(FOUND, SECONDS);
        }
        if (MISSING_DEFAULT.equals(Security.getProperty(MISSING))) {
            Security.setProperty(MISSING, SECONDS);
        }
    }
}
