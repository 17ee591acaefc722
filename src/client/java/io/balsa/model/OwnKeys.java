package io.balsa.model;

import io.balsa.InternalApi;
import java.util.Optional;

/**
 * The routing keys that one shard accepts. From format level 7 on the shard's log says this, so all replicas begin to
 * refuse other keys at the same entry, and a backup replays alike wherever it is restored.
 *
 * @param shard its number within the set
 */
@InternalApi
public record OwnKeys(ShardSet set, int shard) {
    /** Says why a shard has refused a key of the store, or the name of a lock. */
    public static final String FOREIGN_TAG = "not applied: the tag in braces belongs to another shard";

    /** The next step after {@link #FOREIGN_TAG}. */
    public static final String USE_THE_SET = "send it to the set, with Coordination.ofSet, --set or /sets/NAME";

    public boolean has(String routingKey) {
        return set.shardOf(routingKey) == shard;
    }

    /**
     * Returns whether the {@linkplain ShardSet#tagIn tag} of a name belongs to another shard. A name without a tag may
     * be in any shard, because a program may choose the shard by a routing key that is not in the name.
     */
    public boolean excludes(byte[] name) {
        Optional<byte[]> tag = ShardSet.tagIn(name);
        return tag.isPresent() && set.shardOf(tag.get()) != shard;
    }

    public String group() {
        return set.group(shard);
    }
}
