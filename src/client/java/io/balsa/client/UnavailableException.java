package io.balsa.client;

import io.balsa.InternalApi;

/**
 * The request was not executed and never will be: there is no leader, no server answers, or too many requests are
 * waiting.
 */
public final class UnavailableException extends RuntimeException {
    private final boolean lacksSet;

    public UnavailableException(String message) {
        this(message, false);
    }

    private UnavailableException(String message, boolean lacksSet) {
        super(message);
        this.lacksSet = lacksSet;
    }

    static UnavailableException noSuchSet(String name) {
        return new UnavailableException(
                "the cluster has no set of shards \"" + name
                        + "\". If all nodes declare it, client.sh diagnose says why it is not placed yet",
                true);
    }

    /** Returns whether the cluster has answered, and has no set of the wanted name. That is not an outage. */
    @InternalApi
    public boolean lacksSet() {
        return lacksSet;
    }
}
