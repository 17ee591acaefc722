package io.balsa.launcher;

import io.balsa.config.Settings;
import io.balsa.guard.GroupFolder;
import io.balsa.storage.StorageIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks whether a relative {@code raft.data-dir} points to the wrong place. Such a path is resolved against the folder
 * in which the node is started: a known node that is started elsewhere would begin with an empty folder, and its peers
 * would refuse it.
 */
final class DataFolder {
    private final Settings settings;
    private final Path home;
    private final Path conf;

    /**
     * @param home the folder of the installation
     * @param conf the node's configuration file
     */
    DataFolder(Settings settings, Path home, Path conf) {
        this.settings = settings;
        this.home = home.toAbsolutePath();
        this.conf = conf.toAbsolutePath();
    }

    /** Returns why the node must not start with a new data folder, and what to do instead; empty when it may start. */
    Optional<String> refusal() {
        Path here = settings.dataDir().toAbsolutePath();
        if (settings.dataDir().isAbsolute() || Files.exists(here.resolve(StorageIdentity.FILE))) {
            return Optional.empty();
        }
        return Stream.of(home, conf.getParent(), conf.resolveSibling("..").normalize())
                .filter(start -> new GroupFolder(settings, settings.group(), start.resolve(settings.dataDir())).isOwn())
                .findFirst()
                .map(start -> here + " would be a new data folder, but " + start.resolve(settings.dataDir())
                        + " holds the data of " + settings.nodeId() + ". A relative raft.data-dir begins where the node"
                        + " is started: start it in " + start + ", or write the whole path of the folder that you mean"
                        + " into raft.data-dir");
    }
}
