package io.balsa.shard;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import java.nio.file.Path;

/** The failure of a shard that ends its node. It names the folder that an operator must look at. */
@InternalApi
public final class ShardFailure extends RuntimeException {
    private final String group;

    ShardFailure(String group, Throwable cause) {
        super("the shard " + group + " has failed: " + cause, cause);
        this.group = group;
    }

    /** Returns the data folder that a failure of a node is about. */
    public static Path folderOf(Throwable failure, Settings node) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ShardFailure shard) {
                return GroupSettings.folder(node, shard.group);
            }
        }
        return node.dataDir();
    }
}
