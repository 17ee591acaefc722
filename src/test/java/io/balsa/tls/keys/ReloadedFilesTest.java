package io.balsa.tls.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReloadedFilesTest {
    @TempDir
    private Path folder;

    private final AtomicBoolean mayRead = new AtomicBoolean(true);
    private Path file;

    @BeforeEach
    void write() throws IOException {
        file = Files.writeString(folder.resolve("tokens"), "old");
    }

    @Test
    void aFileThatCannotBeReadIsTriedUntilItCan() throws IOException {
        ReloadedFiles<String> content = reloaded();
        Files.writeString(file, "renewed");
        mayRead.set(false);
        assertThat(List.of(content.get(), content.get())).containsOnly("old");

        mayRead.set(true);

        assertThat(content.get()).isEqualTo("renewed");
    }

    @Test
    void aFileThatIsReplacedByOneOfTheSameSizeAndTimeIsRead() throws IOException {
        ReloadedFiles<String> content = reloaded();
        Path other = Files.writeString(folder.resolve("other"), "new");
        Files.setLastModifiedTime(other, Files.getLastModifiedTime(file));

        Files.move(other, file, StandardCopyOption.REPLACE_EXISTING);

        assertThat(content.get()).isEqualTo("new");
    }

    @Test
    void aFileThatIsRewrittenWithTheSameSizeAndTimeIsRead() throws IOException {
        ReloadedFiles<String> content = reloaded();
        FileTime time = Files.getLastModifiedTime(file);

        Files.setLastModifiedTime(Files.writeString(file, "new"), time);

        assertThat(content.get()).isEqualTo("new");
    }

    @Test
    void aFileThatCannotBeReadAtFirstIsAFailure() {
        mayRead.set(false);

        assertThatThrownBy(this::reloaded)
                .isInstanceOf(UnusableFileException.class)
                .hasMessageContaining("is not readable by the user " + System.getProperty("user.name"));
    }

    private ReloadedFiles<String> reloaded() {
        return new ReloadedFiles<>(Duration.ZERO, List.of(file), this::read);
    }

    private String read(Optional<String> before) {
        if (!mayRead.get()) {
            throw UnusableFileException.unreadable("raft.http.token-file", file, new AccessDeniedException("tokens"));
        }
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
