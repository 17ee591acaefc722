package io.balsa.journal;

import io.balsa.InternalApi;
import io.balsa.storage.GuardedDisk;
import java.time.Duration;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The actor that looks at intervals whether the data folder still has its files, so that an idle server notices their
 * loss too. The raft actor reads the result from the storage. Spawn it on the dispatcher for blocking work.
 */
@InternalApi
public final class FolderWatch {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** A node with more folders looks at each less often. */
    private static final int FOLDERS_PER_INTERVAL = 12;

    private FolderWatch() {}

    /** The only message, which the actor sends to itself. */
    public enum Tick {
        LOOK
    }

    /** @param folders how many the node may have */
    public static Behavior<Tick> create(GuardedDisk folder, int folders) {
        Duration interval = INTERVAL.multipliedBy(Math.max(1, folders / FOLDERS_PER_INTERVAL));
        return Behaviors.withTimers(timers -> {
            timers.startSingleTimer(Tick.LOOK, interval);
            return Behaviors.receive(Tick.class)
                    .onMessage(Tick.class, look -> {
                        if (!folder.checkAll()) {
                            timers.startSingleTimer(Tick.LOOK, interval);
                        }
                        return Behaviors.same();
                    })
                    .build();
        });
    }
}
