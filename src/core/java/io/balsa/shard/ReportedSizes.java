package io.balsa.shard;

import io.balsa.protocol.ShardReport;
import java.util.Map;
import java.util.Set;

/**
 * What one round of greetings in the main group shows of the sizes of all groups.
 *
 * @param last the last report of each shard whose sizes were those of its whole log
 * @param current the groups, with the main group, that cannot grow without this node learning of it
 * @param unreachableNodes how many members this node does not reach in both directions
 */
record ReportedSizes(Map<String, ShardReport> last, Set<String> current, int unreachableNodes) {}
