package io.balsa.monitor;

import io.balsa.InternalApi;
import java.util.Locale;

/**
 * The checks of {@link Health} whose scope is one group. {@code shard.ShardHealth} has a case for each, so a check of
 * the main group does not compile without its counterpart for shards.
 */
@InternalApi
public enum GroupCheck {
    LEADER,
    MEMBER,
    ADMITTED,
    APPLIED,
    REPLICA,
    ALARMS,
    PROGRESS,
    STORAGE;

    Health.Check result(boolean ok, String detail) {
        return new Health.Check(name().toLowerCase(Locale.ROOT), ok, detail);
    }
}
