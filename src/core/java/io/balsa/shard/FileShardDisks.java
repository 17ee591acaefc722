package io.balsa.shard;

import io.balsa.config.Settings;
import io.balsa.storage.Disk;
import io.balsa.storage.FileDisk;
import io.balsa.storage.Folders;
import io.balsa.storage.GuardedDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The folders of shards beside that of the main group. A folder is renamed before its files are deleted. */
record FileShardDisks(Settings node, Function<FileDisk, GuardedDisk> guard) implements ShardDisks {
    private static final String KEPT = ".kept-";
    private static final String DELETING = ".deleting";

    FileShardDisks(Settings node) {
        this(node, GuardedDisk::new);
    }

    @Override
    public Disk open(String group) {
        return guard.apply(new FileDisk(GroupSettings.folder(node, group)));
    }

    @Override
    public List<String> folders() throws IOException {
        return new FileDisk(node.dataDir().toAbsolutePath().getParent())
                .list("").stream().filter(name -> !name.endsWith(DELETING)).toList();
    }

    @Override
    public void delete(String group) throws IOException {
        finishDeleting(group);
        rename(group, renamed(group));
        finishDeleting(group);
    }

    @Override
    public void setAside(String group) throws IOException {
        Path free = Stream.iterate(1, number -> number + 1)
                .map(number -> GroupSettings.folder(node, group + KEPT + number))
                .filter(name -> !Files.exists(name, LinkOption.NOFOLLOW_LINKS))
                .findFirst()
                .orElseThrow();
        rename(group, free);
    }

    @Override
    public List<Path> kept(String group) throws IOException {
        try (Stream<Path> folders = Files.list(node.dataDir().toAbsolutePath().getParent())) {
            return folders.filter(folder -> folder.getFileName().toString().startsWith(group + KEPT))
                    .sorted()
                    .toList();
        } catch (NoSuchFileException firstStart) {
            return List.of();
        }
    }

    private void rename(String group, Path target) throws IOException {
        Path folder = GroupSettings.folder(node, group).toAbsolutePath();
        if (Files.exists(folder)) {
            Files.move(folder, target, StandardCopyOption.ATOMIC_MOVE);
            new FileDisk(folder.getParent()).forceDir("");
        }
    }

    /** Follows no link, so files that an operator has put elsewhere stay there. */
    @Override
    public void finishDeleting(String group) throws IOException {
        if (Files.exists(renamed(group), LinkOption.NOFOLLOW_LINKS)) {
            Folders.delete(renamed(group));
        }
    }

    private Path renamed(String group) {
        return GroupSettings.folder(node, "." + group + DELETING);
    }
}
