package io.balsa.storage;

import java.io.File;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * Changes the names of files within the rules of Windows.
 *
 * <ul>
 *   <li>A deleted file may keep its name until it is closed, and no other file can get that name meanwhile. But an
 *       open file can be renamed, so each file gets a name of no use before it is deleted.
 *   <li>An open file cannot be replaced. If it stays open, it is renamed first; a crash just then leaves neither file
 *       under the name.
 *   <li>Virus scanners and indexers open new files for a moment, and allow no change meanwhile. A refused change is
 *       tried again.
 *   <li>Java cannot sync a folder, so a power cut may undo the newest changes of names. For this reason Windows is
 *       only for development.
 * </ul>
 *
 * @param system makes the calls of the operating system
 * @param patience how long a refused change is tried again
 */
record WindowsNames(FileNames system, Duration patience) implements FileNames {
    private static final String DELETED = ".balsa-deleted-";
    private static final Pattern RESERVED = Pattern.compile("(?i)con|prn|aux|nul|com\\d|lpt\\d|.*[. ]");
    private static final Duration PAUSE = Duration.ofMillis(10);

    @Override
    public void move(Path from, Path to) throws IOException {
        try {
            movePatiently(from, to);
        } catch (AccessDeniedException refused) {
            if (!Files.isRegularFile(to)) {
                throw refused;
            }
            replaceOpenFile(from, to);
        }
    }

    private void replaceOpenFile(Path from, Path to) throws IOException {
        Path aside = moveAside(to);
        try {
            system.move(from, to);
        } catch (IOException refused) {
            system.move(aside, to);
            throw refused;
        }
        discard(aside);
    }

    @Override
    public void delete(Path file) throws IOException {
        discard(moveAside(file));
    }

    private Path moveAside(Path file) throws IOException {
        Path aside = file.resolveSibling(DELETED + UUID.randomUUID());
        movePatiently(file, aside);
        return aside;
    }

    private void movePatiently(Path from, Path to) throws IOException {
        long end = System.nanoTime() + patience.toNanos();
        while (!tryMove(from, to, System.nanoTime() - end >= 0)) {
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private boolean tryMove(Path from, Path to, boolean isLastTry) throws IOException {
        try {
            system.move(from, to);
            return true;
        } catch (FileSystemException refused) {
            if (isLastTry || refused instanceof NoSuchFileException) {
                throw refused;
            }
            return false;
        }
    }

    private void discard(Path aside) {
        try {
            system.delete(aside);
        } catch (IOException inUse) {
            // The file is in no listing, and the next start deletes it.
        }
    }

    @Override
    public void sync(Path folder) {}

    @Override
    public boolean isDeleted(Path file) {
        return file.getFileName().toString().startsWith(DELETED);
    }

    @Override
    public boolean replacesOpenFiles() {
        return false;
    }

    @Override
    public void requireAllowed(Path folder) {
        for (Path part : folder) {
            if (RESERVED.matcher(part.toString()).matches()) {
                throw new FolderRefusedException("Windows allows no folder with the name \"" + part + "\", as in "
                        + folder + ": choose another raft.node-id, raft.group or raft.data-dir");
            }
        }
    }

    @Override
    public void removeLeftovers(Path folder) {
        File[] files = folder.toFile().listFiles();
        for (File file : files == null ? new File[0] : files) {
            if (isDeleted(file.toPath())) {
                discard(file.toPath());
            } else if (Files.isDirectory(file.toPath(), LinkOption.NOFOLLOW_LINKS)) {
                removeLeftovers(file.toPath());
            }
        }
    }
}
