package io.balsa.pekko;

/**
 * A command that the cluster has committed and applied. It is what a client asked for, and not the result: a
 * compare-and-set that found another value is a committed command too.
 *
 * @param index of its entry in the log, from 1 on. Indexes grow, but skip the entries that are not such commands
 * @param term of the leader that appended it
 * @param command a {@link KeyValueCommand}, or a command of a typed state machine
 * @param shard the number of its shard, for the subscriber of a set; otherwise 0. Each shard has its own indexes
 * @param bookmark the string that a subscriber stores to resume after this command. It covers all shards of a set, and
 *     has up to 36 characters of ASCII for each. Unlike an index, it is refused by a log that has another entry there
 * @param <C> the type of the commands
 */
public record CommittedCommand<C>(long index, long term, C command, int shard, String bookmark) {}
