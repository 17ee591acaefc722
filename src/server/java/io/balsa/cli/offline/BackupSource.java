package io.balsa.cli.offline;

import io.balsa.InternalApi;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

/** The running cluster that the command line names, for the one verb of this package that may need it. */
@InternalApi
public interface BackupSource {
    /** Downloads a backup, and returns what the receiver makes of its pieces.
     * @throws HasShards when one file would not have the whole cluster, and the command line names no group */
    <T> T downloadBackup(boolean withDeletedData, Function<Iterator<byte[]>, T> receiver);

    /** Does the same for one group of a cluster with shards. */
    interface OfGroups {
        <T> T downloadBackup(String group, Function<Iterator<byte[]>, T> receiver);
    }

    /** Names the groups of a cluster, of which each needs a backup of its own. */
    final class HasShards extends RuntimeException {
        private final String main;
        private final List<String> shards;
        private final OfGroups source;

        public HasShards(String main, List<String> shards, OfGroups source) {
            super("this cluster has shards, so its backup is a folder");
            this.main = main;
            this.shards = shards;
            this.source = source;
        }

        OfGroups source() {
            return source;
        }

        String main() {
            return main;
        }

        List<String> shards() {
            return shards;
        }
    }
}
