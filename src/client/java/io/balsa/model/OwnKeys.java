package io.balsa.model;

import io.balsa.InternalApi;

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
     * Returns whether a name begins with the {@linkplain ShardSet#tagIn tag} of another shard and a slash. Any other
     * name may be in any shard: a program may choose the shard by a routing key that is not in the name, and braces may
     * then be mere text, as in {@code /users/{id}}.
     */
    public boolean excludes(byte[] name) {
        if (name.length == 0 || name[0] != '{') {
            return false;
        }
        return ShardSet.tagIn(name)
                .filter(tag -> tag.length + 2 < name.length && name[tag.length + 2] == '/')
                .filter(tag -> set.shardOf(tag) != shard)
                .isPresent();
    }

    public String group() {
        return set.group(shard);
    }
}
