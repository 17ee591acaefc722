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
public record LeasedKeys(boolean skips, OptionalLong ttlMillis) {
    public static final LeasedKeys SKIP = new LeasedKeys(true, OptionalLong.empty());
    public static final LeasedKeys FOREVER = new LeasedKeys(false, OptionalLong.empty());

    public static LeasedKeys expiringAfter(Duration timeToLive) {
        return new LeasedKeys(false, OptionalLong.of(timeToLive.toMillis()));
    }
}
