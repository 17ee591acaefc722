package io.balsa.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.show.Answer;
import io.balsa.show.Console;
import io.balsa.show.Output;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The memory of an import does not grow with its input. */
@Tag("long")
final class ImportMemoryTest {
    private static final int KEYS = 100_000;

    @Test
    void anInputOfTwiceTheHeapIsImported(@TempDir Path folder) throws IOException, InterruptedException {
        Path input = folder.resolve("keys.json");
        Path log = folder.resolve("log");
        writeKeys(input);

        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx24m",
                        "-Djava.io.tmpdir=" + folder,
                        "-cp",
                        System.getProperty("java.class.path"),
                        CountingStore.class.getName(),
                        input.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }

        assertThat(Files.readString(log)).contains("got " + KEYS + " writes");
    }

    private static void writeKeys(Path file) throws IOException {
        String value = "v".repeat(500);
        try (Writer out = Files.newBufferedWriter(file, UTF_8)) {
            out.write("{\"entries\":[");
            for (int i = 0; i < KEYS; i++) {
                out.write((i == 0 ? "" : ",") + "{\"key\":\"k" + i + "\",\"value\":\"" + value + "\"}");
            }
            out.write("]}");
        }
    }

    /** An empty store that only counts its writes, so that all of the heap is left for the import. */
    static final class CountingStore implements RemoteKeys {
        private long writes;

        public static void main(String[] arguments) {
            Output output = new Output(System.out, System.err, Output.Target.FILE);
            Console console = new ImportTest.Streams(output, Optional.empty(), Answer.Format.TABLE, Optional.empty());
            Import.Options options = new Import.Options(
                    new byte[0], Optional.empty(), Optional.empty(), Import.Conflicts.REFUSE, false, false);
            CountingStore store = new CountingStore();
            new Import(store, console, options).run(Path.of(arguments[0]));
            output.remark("got " + store.writes + " writes");
        }

        @Override
        public KvReply.Listing list(KvQuery.ScanWithExpiry query) {
            return new KvReply.Listing(List.of(), Optional.empty(), true);
        }

        @Override
        public Sent submit(KvCommand command, int writes) {
            this.writes += writes;
            return () -> Result.DONE;
        }

        @Override
        public Optional<String> shard() {
            return Optional.empty();
        }

        @Override
        public int maxCommandBytes() {
            return 1 << 20;
        }
    }
}
