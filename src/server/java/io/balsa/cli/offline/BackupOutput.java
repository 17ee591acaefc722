package io.balsa.cli.offline;

import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.show.Output;
import io.balsa.storage.FileDisk;
import io.balsa.storage.StorageException;
import io.balsa.storage.offline.Backup;
import io.balsa.storage.offline.BackupReader;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.function.Function;

/** Writes a backup into a file, a pipe or standard output. */
final class BackupOutput {
    private BackupOutput() {}

    /** A cluster or a data folder. */
    interface Source {
        /** Passes the pieces of a backup to the writer, and returns its result. */
        Backup.Summary send(Function<Iterator<byte[]>, Backup.Summary> writer);
    }

    /**
     * Returns when the destination has taken a whole backup. A pipe is opened before the source is asked, so that its
     * reader does not wait for ever when the source fails.
     */
    static Backup.Summary save(Source source, BackupFile file, Output standard) {
        return switch (file.type()) {
            case STANDARD -> print(source, standard);
            case PIPE, OPENED -> stream(source, file);
            case FILE, MISSING -> source.send(pieces -> replace(file, pieces));
        };
    }

    private static Backup.Summary print(Source source, Output output) {
        if (output.isTerminal()) {
            throw Failure.usage(
                    "standard output is a terminal, and a backup is no text",
                    "client.sh backup save FILE, or client.sh backup save - | PROGRAM");
        }
        String name = "standard output";
        try {
            Backup.Summary summary = source.send(pieces -> copy(name, pieces, output::print));
            output.sync();
            return summary;
        } catch (Output.ReaderGone | Output.NotWritten refused) {
            throw notWhole(name, refused.getCause());
        } catch (IOException e) {
            throw notWhole(name, e);
        }
    }

    private static Backup.Summary stream(Source source, BackupFile file) {
        String name = file.path().toString();
        try (FileChannel channel =
                FileChannel.open(file.path(), StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            Backup.Summary summary =
                    source.send(pieces -> copy(name, pieces, Channels.newOutputStream(channel)::write));
            if (file.type() == BackupFile.Type.OPENED) {
                channel.force(false);
            }
            return summary;
        } catch (IOException e) {
            throw notWhole(name, e);
        }
    }

    private static Backup.Summary copy(String name, Iterator<byte[]> pieces, BackupReader.Sink sink) {
        try {
            return BackupReader.copy(name, pieces, sink);
        } catch (IOException e) {
            throw notWhole(name, e);
        }
    }

    private static Failure notWhole(String name, IOException cause) {
        return new Failure(
                ClientExitCode.STORAGE_FAILED,
                new StorageException("the backup in " + name + " is not whole", cause).getMessage(),
                "discard it; check the program that reads it, or the free space and the permissions");
    }

    /** Replaces the file, or the file that its link leads to, when the backup is whole. */
    private static Backup.Summary replace(BackupFile file, Iterator<byte[]> pieces) {
        try {
            Path target = file.type() == BackupFile.Type.FILE ? file.path().toRealPath() : inRealFolder(file.path());
            try (DraftFile draft = DraftFile.in(target.getParent())) {
                String name = target.getFileName().toString();
                return new Backup(
                                new FileDisk(target.getParent()),
                                name,
                                draft.path().getFileName().toString())
                        .save(pieces);
            }
        } catch (IOException e) {
            throw new StorageException("cannot write into the folder of " + file.path(), e);
        }
    }

    private static Path inRealFolder(Path file) throws IOException {
        Path folder = file.toAbsolutePath().getParent();
        FileDisk.makeFolder(folder);
        return folder.toRealPath().resolve(file.getFileName());
    }
}
