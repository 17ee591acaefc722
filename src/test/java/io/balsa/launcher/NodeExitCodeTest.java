package io.balsa.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.typesafe.config.ConfigException;
import io.balsa.config.host.MissingAddressException;
import io.balsa.model.CorruptEntryException;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.model.UnknownEntryException;
import io.balsa.site.ApiList;
import io.balsa.startup.ListeningAddress;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.remote.RemoteTransportException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The exit codes of a node, which scripts rely on. */
final class NodeExitCodeTest {
    static Stream<Arguments> failures() {
        return Stream.of(
                Arguments.of(new CorruptionException("log", 7, "torn"), 5),
                Arguments.of(new ConfigException.Missing("pekko.actor.provider"), 6),
                Arguments.of(new ConfigurationException("no such dispatcher"), 6),
                Arguments.of(new RemoteTransportException("in use", null), 6),
                Arguments.of(new FolderRefusedException("another's"), 7),
                Arguments.of(newer(), 7),
                Arguments.of(new CorruptEntryException("out of order"), 70),
                Arguments.of(new StorageException("sync", new IOException("EIO")), 8),
                Arguments.of(missing(), 75),
                Arguments.of(new IllegalStateException("apply"), 70),
                Arguments.of(new StackOverflowError(), 70));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void theFailureDecides(Throwable failure, int code) {
        assertThat(NodeExitCode.after(failure).code()).isEqualTo(code);
        assertThat(NodeExitCode.after(new IllegalStateException("in an actor", failure))
                        .code())
                .isEqualTo(code);
    }

    /** Returns the exception that waiting for an address without a machine ends with. */
    private static MissingAddressException missing() {
        ListeningAddress nowhere = new ListeningAddress("raft.peers", "198.51.100.7", "bind.hostname");
        return catchThrowableOfType(MissingAddressException.class, () -> nowhere.await(Duration.ZERO));
    }

    /** Returns the exception for an entry of a kind that only a newer version can have written. */
    static UnknownEntryException newer() {
        byte[] noOp = Entries.of(List.of(new LogEntry(new EntryId(1, 1), 0, new Payload.NoOp())))
                .toByteArray();
        ByteBuffer entry = ByteBuffer.wrap(noOp).put(32, (byte) 99);
        CRC32C checksum = new CRC32C();
        checksum.update(entry.slice(8, noOp.length - 8));
        Entries sound =
                Entries.decode(entry.putInt(4, (int) checksum.getValue()).array());
        return catchThrowableOfType(
                UnknownEntryException.class, () -> sound.iterator().next());
    }

    @Test
    void codesAreKept() throws IOException {
        Stream<String> node =
                Stream.of(NodeExitCode.values()).map(exitCode -> "node.sh " + exitCode.code() + " " + exitCode);
        Stream<String> client = Stream.of(io.balsa.cli.failure.ClientExitCode.values())
                .map(exitCode -> "client.sh " + exitCode.code() + " " + exitCode);

        ApiList.compare("exit-codes.txt", Stream.concat(node, client).toList());
    }

    @Test
    void theFirstReasonCounts() {
        ExitReason exitReason = new ExitReason();

        assertThat(exitReason.because(NodeExitCode.STORAGE_FAILED)).isTrue();
        assertThat(exitReason.because(NodeExitCode.OK)).isFalse();

        assertThat(exitReason.await()).isEqualTo(NodeExitCode.STORAGE_FAILED);
    }
}
