package io.balsa.shard;

import io.balsa.protocol.reply.Alarm;
import io.balsa.threads.QueuedLogger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/** The folders of former replicas that this node has set aside. Thread-safe. */
final class KeptFolders {
    private static final String PROBLEM = " is an old replica with entries that its shard may lack";
    private static final String NEXT_STEP =
            "delete it, unless other replicas were set back to old copies or have a wrong state;"
                    + " see shards-operations.md#a-folder-stays-after-a-move";

    private final Set<Path> folders = new ConcurrentSkipListSet<>();

    void add(Path folder) {
        if (folders.add(folder)) {
            QueuedLogger.of(KeptFolders.class).warn("{}{}; {}", folder, PROBLEM, NEXT_STEP);
        }
    }

    /** The alarm ends when an operator has removed the folders. It looks at the disk only while there is one. */
    Optional<Alarm> alarm() {
        folders.removeIf(Files::notExists);
        String more = folders.size() > 1 ? ", as are " + (folders.size() - 1) + " more beside it" : "";
        return folders.stream()
                .findFirst()
                .map(first -> new Alarm(Alarm.FOLDER_KEPT, false, first + PROBLEM + more, NEXT_STEP));
    }
}
