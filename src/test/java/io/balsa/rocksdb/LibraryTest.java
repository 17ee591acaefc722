package io.balsa.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.storage.CorruptionException;
import io.balsa.storage.FolderRefusedException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LibraryTest {
    @Test
    void messagesNameTheVersionOfTheBuild(@TempDir Path folder) {
        Library.load(folder);
        assertThat(Library.version()).isEqualTo(Library.VERSION);
    }

    @Test
    void aLibraryThatCannotReadTheTablesIsRefused() {
        assertThatThrownBy(() -> Library.requireUsable("7.9.2"))
                .isInstanceOf(FolderRefusedException.class)
                .hasMessageContainingAll("rocksdbjni 7.9.2", Library.VERSION, "nothing is lost");
        assertThatCode(() -> Library.requireUsable("9.7.3")).doesNotThrowAnyException();
    }

    @Test
    void filesThatAnOlderLibraryRejectsAreNotCalledDamaged() {
        CorruptionException rejection = new CorruptionException("store/work", 0, "unknown tag");

        assertThatThrownBy(() -> Library.requireCurrent("9.7.3", rejection)).isInstanceOf(FolderRefusedException.class);
        assertThatCode(() -> Library.requireCurrent(Library.VERSION, rejection)).doesNotThrowAnyException();
    }
}
