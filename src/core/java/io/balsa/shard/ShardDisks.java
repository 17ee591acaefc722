package io.balsa.shard;

import io.balsa.InternalApi;
import io.balsa.storage.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The place of a node's folders for shards. The simulator has its own. */
@InternalApi
public interface ShardDisks {
    /** Returns the folder of a group. It is created when it is first written to. */
    Disk open(String group);

    /** Returns the names of all folders in this place, whatever they hold, except those that are being deleted. */
    List<String> folders() throws IOException;

    /** Deletes the folder of a group. After a crash it is whole or gone. */
    void delete(String group) throws IOException;

    /**
     * Gives the folder of a group an unused name, under which no node opens or deletes it.
     */
    void setAside(String group) throws IOException;

    /** Returns the folders of a group that were set aside. */
    default List<Path> kept(String group) throws IOException {
        return List.of();
    }

    /** Frees the room of a folder whose deletion a crash has interrupted. */
    default void finishDeleting(String group) throws IOException {}
}
