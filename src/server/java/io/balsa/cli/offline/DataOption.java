package io.balsa.cli.offline;

import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.show.Console;
import io.balsa.storage.Disk;
import io.balsa.storage.FileDisk;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The option {@code --data}: the data folder of one stopped node. */
final class DataOption {
    /** How deep to search: {@code raft.data-dir} holds a folder for each node, and that one for each group. */
    private static final int DEPTH = 3;

    @Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description = "The data folder of a stopped node, raft.data-dir/NODE/GROUP, or a parent folder.")
    private Path folder;

    /**
     * Returns the data folder.
     *
     * @throws Failure when there is none, or more than one
     */
    private Path found() {
        if (!Files.isDirectory(folder)) {
            throw Failure.usage(
                    "there is no folder " + folder.toAbsolutePath(),
                    "name raft.data-dir/NODE/GROUP, as in --data data/node-1/main");
        }
        List<Path> dataFoldersBelow = dataFoldersBelow();
        if (Files.exists(folder.resolve(StorageIdentity.FILE)) || dataFoldersBelow.isEmpty()) {
            return folder;
        }
        if (dataFoldersBelow.size() > 1) {
            String names = dataFoldersBelow.stream().map(Path::toString).collect(Collectors.joining(", "));
            throw Failure.usage(
                    "there are " + dataFoldersBelow.size() + " data folders in " + folder,
                    "name one of them: " + names);
        }
        return dataFoldersBelow.get(0);
    }

    /**
     * Returns the data folders of all groups, if the option names the folder of a node that has several and the command
     * line chooses none. Otherwise the list is empty.
     */
    List<Disk> groupsOfNode(Console console) {
        List<Disk> groups = console.chosenGroup().isEmpty() ? groupsDirectlyBelow() : List.of();
        return groups.size() > 1 ? groups : List.of();
    }

    /** Returns the folder of the node that the data folder belongs to. */
    Path nodeFolder() {
        return found().toAbsolutePath().resolve("..").normalize();
    }

    /** Whether the given folder has an entry of this name, even a link that leads nowhere. */
    boolean hasEntry(String name) {
        return Files.exists(folder.resolve(name), LinkOption.NOFOLLOW_LINKS);
    }

    /** Omits copies and folders that a node has set aside, which are not named after their group. */
    private List<Disk> groupsDirectlyBelow() {
        return Stream.ofNullable(folder.toFile().list())
                .flatMap(Stream::of)
                .sorted()
                .map(folder::resolve)
                .filter(Files::isDirectory)
                .filter(found ->
                        groupOf(new FileDisk(found)).filter(found::endsWith).isPresent())
                .<Disk>map(FileDisk::new)
                .toList();
    }

    /**
     * Returns the data folder as a disk.
     *
     * @throws Failure when it is that of another group than the command line names
     */
    Disk disk(Console console) {
        Disk disk = new FileDisk(found());
        console.chosenGroup()
                .ifPresent(named -> groupOf(disk)
                        .filter(own -> !own.equals(named))
                        .ifPresent(own -> {
                            throw new Failure(
                                    ClientExitCode.UNSAFE,
                                    disk + " has the group " + own + ", not " + named + "; nothing was done",
                                    "name raft.data-dir/NODE/" + named + ", or leave --group out");
                        }));
        return disk;
    }

    private static Optional<String> groupOf(Disk disk) {
        try {
            return disk.exists(StorageIdentity.FILE)
                    ? Optional.of(StorageIdentity.read(disk).group())
                    : Optional.empty();
        } catch (IOException e) {
            throw new StorageException("cannot read the data folder " + disk, e);
        }
    }

    /**
     * Finds all data folders below the given one. Follows links: operators move a folder to a larger disk and leave a
     * link.
     */
    private List<Path> dataFoldersBelow() {
        Map<Object, Path> found = new HashMap<>(); // by file key, so that a folder behind several links counts once
        try {
            Files.walkFileTree(folder, Set.of(FileVisitOption.FOLLOW_LINKS), DEPTH, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes facts) {
                    if (file.endsWith(StorageIdentity.FILE)) {
                        found.put(Objects.requireNonNullElse(facts.fileKey(), file), file.getParent());
                    }
                    return FileVisitResult.CONTINUE;
                }

                // Skips what cannot be read, such as lost+found, and links that form a circle.
                @Override
                public FileVisitResult visitFileFailed(Path file, IOException refused) {
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return found.values().stream().sorted().toList();
    }
}
