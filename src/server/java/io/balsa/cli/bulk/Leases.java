package io.balsa.cli.bulk;

import io.balsa.InternalApi;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * What an import does with the keys that have an etcd lease or a Consul session, whose time is not in the file.
 *
 * @param skips whether they are left out
 * @param ttlMillis the time to live that they get otherwise; empty when they stay for ever
 */
@InternalApi
public record Leases(boolean skips, OptionalLong ttlMillis) {
    public static final Leases SKIP = new Leases(true, OptionalLong.empty());
    public static final Leases FOREVER = new Leases(false, OptionalLong.empty());

    public static Leases expiringAfter(Duration timeToLive) {
        return new Leases(false, OptionalLong.of(timeToLive.toMillis()));
    }
}
