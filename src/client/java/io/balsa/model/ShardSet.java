package io.balsa.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A fixed number of Raft groups that run the same state machine. Each key belongs to one of them.
 *
 * @param name the groups are called {@code NAME-0}, {@code NAME-1}, and so on
 * @param count the number of shards; it never changes, because it decides which shard has a key
 * @param replicas how many nodes have each shard
 */
@InternalApi
public record ShardSet(String name, int count, int replicas) {
    /** The most shards of all sets of a cluster together. */
    public static final int MAX_SHARDS = 256;

    private static final Pattern GROUP = Pattern.compile("[a-z][a-z0-9-]*-[12]?\\d{1,2}");

    /** @throws IllegalArgumentException when a value is out of its range */
    public ShardSet {
        checkName(name);
        if (count < 1 || count > MAX_SHARDS) {
            throw new IllegalArgumentException(name + " cannot have " + count + " shards: choose 1 to " + MAX_SHARDS);
        }
        if (replicas != 3 && replicas != 5) {
            throw new IllegalArgumentException(name + " cannot have " + replicas + " replicas: choose 3 or 5");
        }
    }

    /** @throws IllegalArgumentException when no set can have this name */
    public static String checkName(String name) {
        if (!name.matches("[a-z][a-z0-9-]{0,31}")) {
            throw new IllegalArgumentException("a set of shards cannot be called \"" + name
                    + "\": use up to 32 lower case letters, digits and hyphens, and begin with a letter");
        }
        return name;
    }

    /** Returns the number of the shard that has a key. Stored data depends on this function, so it never changes. */
    public int shardOf(String key) {
        return shardOf(key.getBytes(UTF_8));
    }

    public int shardOf(byte[] key) {
        return Integer.remainderUnsigned(Bytes.crc32c(key), count);
    }

    /**
     * Returns the routing key of a key of the store or the name of a lock: its {@link #tagIn tag}, or else all of it.
     */
    public static byte[] routingKeyOf(byte[] name) {
        return tagIn(name).orElse(name);
    }

    /**
     * Returns what stands between the first opening brace and the next closing one, unless that is empty. Stored data
     * depends on this function too.
     */
    public static Optional<byte[]> tagIn(byte[] name) {
        int open = indexOf('{', name, 0);
        int close = indexOf('}', name, open);
        return close < name.length && close > open + 1
                ? Optional.of(Arrays.copyOfRange(name, open + 1, close))
                : Optional.empty();
    }

    private static int indexOf(char wanted, byte[] bytes, int from) {
        int at = from;
        while (at < bytes.length && bytes[at] != wanted) {
            at++;
        }
        return at;
    }

    /** Returns the name of a shard's Raft group. */
    public String group(int shard) {
        return name + "-" + shard;
    }

    /** Whether a group has a name that a shard could have. */
    public static boolean mayBeShard(String group) {
        return GROUP.matcher(group).matches();
    }

    /** Returns the names of all groups, in the order of the shards. */
    public List<String> groups() {
        return IntStream.range(0, count).mapToObj(this::group).toList();
    }

    @Override
    public String toString() {
        return name + " { count = " + count + ", replicas = " + replicas + " }";
    }
}
