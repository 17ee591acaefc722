package io.balsa.it.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.example.WorkQueue;
import io.balsa.it.fixture.HttpNodes;
import io.balsa.it.fixture.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for sessions, locks, changes and transactions work as {@code http-api.md} prints them. */
@Tag("long") // needs bash and curl
final class HttpCommandsIT {
    private static final Pattern BLOCK = Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL);
    private static final Pattern ABOUT = Pattern.compile("\\?ttl=|/locks|after=|txn");

    @TempDir
    private Path folder;

    @Test
    void workAsTheyArePrinted() throws Exception {
        List<String> blocks = BLOCK.matcher(Files.readString(Path.of("src/site/markdown/http-api.md")))
                .results()
                .map(found -> found.group(1))
                .filter(ABOUT.asPredicate())
                .toList();
        assertThat(blocks).hasSizeGreaterThan(4);
        try (HttpNodes nodes =
                new HttpNodes(folder.resolve("data"), 1, Map.of("raft.machines.queue", WorkQueue.class.getName()))) {
            nodes.start(1);
            nodes.awaitReady(1);
            nodes.awaitNewestFormats();
            for (String block : blocks) {
                run(block.replace("127.0.0.1:8051", "127.0.0.1:" + nodes.port(1)));
            }
        }
    }

    /** Runs a block, in which every request must succeed. */
    private void run(String block) throws Exception {
        Path output = folder.resolve("output");
        Process shell = new ProcessBuilder("bash", "-e", "-c", "curl() { command curl -sSf \"$@\"; }\n" + block)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        boolean ended = shell.waitFor(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS);
        shell.destroyForcibly();
        assertThat(ended).as("has ended: " + block).isTrue();
        assertThat(shell.exitValue()).as(block + Files.readString(output)).isZero();
        assertThat(output).as(block).isNotEmptyFile();
    }
}
