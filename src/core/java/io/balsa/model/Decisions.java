package io.balsa.model;

import io.balsa.LowLevel;
import java.util.ArrayList;
import java.util.List;

/**
 * What leaders have decided for all members, besides who the members are. It is part of a {@link Configuration} from
 * format level 4 on, so every replica learns it at the same index, and snapshots and backups have it.
 *
 * @param quotaBytes how large the replicated state may grow; 0 for no limit
 * @param generation grows with each restore and each forced recovery; 0 before the first
 * @param restored whether the log was restored or recovered by force, and no leader has chosen the next generation yet
 * @param skipped the indexes of the last {@value #MAX_SKIPPED} commands that an operator had skipped, oldest first
 */
@LowLevel
public record Decisions(long quotaBytes, long generation, boolean restored, List<Long> skipped) {
    /** The decisions of a new cluster, and of every cluster below format level 4. */
    public static final Decisions NONE = new Decisions(0, 0, false, List.of());

    public static final int MAX_SKIPPED = 100;

    public Decisions {
        skipped = List.copyOf(skipped);
    }

    public Decisions withQuota(long bytes) {
        return new Decisions(bytes, generation, restored, skipped);
    }

    /** The same decisions in a log that was restored or recovered by force. */
    public Decisions afterRestore() {
        return new Decisions(quotaBytes, generation, true, skipped);
    }

    public Decisions inGeneration(long next) {
        return new Decisions(quotaBytes, next, false, skipped);
    }

    /** The same decisions, with one more command that no replica applies. */
    public Decisions skipping(long index) {
        List<Long> more = new ArrayList<>(skipped);
        more.add(index);
        return new Decisions(
                quotaBytes, generation, restored, more.subList(Math.max(0, more.size() - MAX_SKIPPED), more.size()));
    }
}
