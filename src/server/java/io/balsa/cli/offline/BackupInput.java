package io.balsa.cli.offline;

import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.show.Console;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.StorageException;
import io.balsa.storage.offline.Backup;
import io.balsa.storage.offline.BackupReader;
import io.balsa.storage.offline.StoredBackup;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Reads a backup from a file, a pipe or standard input. It needs no right to write the file. */
final class BackupInput {
    private static final int PIECE_BYTES = 64 << 10;

    private final BackupFile file;
    private final Console console;
    private final String name;

    /** @throws Failure when there is nothing to read */
    BackupInput(Path typed, Console console) {
        this.file = BackupFile.toRead(typed);
        this.console = console;
        this.name = file.type() == BackupFile.Type.STANDARD ? "standard input" : typed.toString();
    }

    /**
     * Reads and checks every byte.
     *
     * @throws Failure when they are not a whole backup
     */
    Backup.Summary check() {
        try {
            return copy(piece -> {});
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /**
     * Checks the backup, and then lets an action read it as often as it needs. The file stays open meanwhile, so a job
     * may save another backup under its name.
     *
     * @param room a folder, which need not exist yet; its disk holds a copy of what can be read only once
     */
    void use(Path room, BiConsumer<StoredBackup, Backup.Summary> action) {
        if (file.type() == BackupFile.Type.FILE) {
            useFile(action);
            return;
        }
        Path folder = Stream.iterate(room.toAbsolutePath(), Path::getParent)
                .filter(Files::isDirectory)
                .findFirst()
                .orElseThrow();
        try (DraftFile draft = DraftFile.in(folder)) {
            Files.delete(draft.path()); // its room is freed however this process ends
            action.accept(stored(draft.channel()), copy(Channels.newOutputStream(draft.channel())::write));
        } catch (IOException e) {
            throw new StorageException("cannot copy " + name + " into " + folder, e);
        }
    }

    private void useFile(BiConsumer<StoredBackup, Backup.Summary> action) {
        try (FileChannel channel = FileChannel.open(file.path())) {
            StoredBackup backup = stored(channel);
            action.accept(backup, backup.read(block -> {}));
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private StoredBackup stored(FileChannel channel) {
        return (snapshot, entries) -> {
            try {
                return BackupReader.read(name, Channels.newInputStream(channel.position(0)), snapshot, entries);
            } catch (CorruptionException damage) {
                throw notWhole(damage);
            } catch (IOException e) {
                throw unreadable(e);
            }
        };
    }

    private Backup.Summary copy(BackupReader.Sink sink) throws IOException {
        try (InputStream in = file.type() == BackupFile.Type.STANDARD ? standardInput() : new FileInputStream(name)) {
            return BackupReader.copy(name, pieces(in), sink);
        } catch (CorruptionException damage) {
            throw notWhole(damage);
        }
    }

    private InputStream standardInput() {
        return console.input()
                .orElseThrow(() -> Failure.usage(
                        "standard input is a terminal, or brings the verbs",
                        "name a file, or use a pipe: gzip -dc FILE | client.sh backup inspect -"));
    }

    private Iterator<byte[]> pieces(InputStream in) {
        return Stream.generate(() -> piece(in))
                .takeWhile(piece -> piece.length > 0)
                .iterator();
    }

    private byte[] piece(InputStream in) {
        try {
            byte[] bytes = new byte[PIECE_BYTES];
            return Arrays.copyOf(bytes, Math.max(0, in.read(bytes)));
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private StorageException unreadable(IOException cause) {
        return new StorageException("cannot read " + name, cause);
    }

    /** The words are about the copy, and say nothing of the cluster that it came from. */
    private Failure notWhole(CorruptionException damage) {
        String hint = damage.offset() == 0
                ? "check the command that made it; unpack a compressed one: gzip -dc FILE | client.sh backup inspect -"
                : "this copy was cut or changed; use another, or make a new one: client.sh backup save FILE";
        return new Failure(
                ClientExitCode.CORRUPTION,
                name + " is not a whole backup: " + damage.reason() + " (at byte " + damage.offset() + ")",
                hint);
    }
}
