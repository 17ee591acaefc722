package io.balsa.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.storage.CorruptionException;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageFullException;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The next step that follows the reason of a node's end in the log. */
final class FailureHintTest {
    private static final Path FOLDER = Path.of("data/node-1/main");

    @Test
    void aFullDiskNeedsRoom() {
        StorageException full = new StorageException("cannot save", new StorageFullException("No space left"));

        assertThat(FailureHint.after(new IllegalStateException("in an actor", full), FOLDER))
                .contains("free space in " + FOLDER + ", then start the node again");
    }

    @Test
    void anyOtherDiskFailureNeedsACheck() {
        assertThat(FailureHint.after(new StorageException("cannot sync", new IOException("EIO")), FOLDER))
                .hasValueSatisfying(step -> assertThat(step).startsWith("check the disk and the permissions of "));
    }

    @Test
    void aDamagedFolderMustBeKept() {
        assertThat(FailureHint.after(new CorruptionException("log", 7, "torn"), FOLDER))
                .hasValueSatisfying(step -> assertThat(step).contains("keep the folder"));
    }

    @Test
    void damagedStateOnDiskMayNeedOnlyAnotherStart() {
        assertThat(FailureHint.after(new CorruptionException("store/work", 0, "block checksum mismatch"), FOLDER))
                .hasValueSatisfying(
                        step -> assertThat(step).contains("log verify --data " + FOLDER, "start the node again"));
    }

    @Test
    void entriesOfANewerVersionNeedThatVersion() {
        assertThat(NodeExitCodeTest.newer()).hasMessageContaining("entry (1@1) is of kind 99");
        assertThat(FailureHint.after(NodeExitCodeTest.newer(), FOLDER))
                .hasValueSatisfying(step -> assertThat(step).startsWith("start the newest version"));
    }

    @Test
    void refusedFoldersAndBugsGetNoHint() {
        assertThat(FailureHint.after(new FolderRefusedException("in use by another process"), FOLDER))
                .isEmpty();
        assertThat(FailureHint.after(new IllegalStateException("two leaders"), FOLDER))
                .isEmpty();
    }
}
