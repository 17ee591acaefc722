package io.balsa.it.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Runs the {@code curl} commands of a page. The addresses of the page stand for those of the test's first nodes. */
record CurlShell(Nodes nodes, Path folder) {
    /** A stream does not end by itself. It is read up to its first event, or up to the change of the protocol. */
    private static final Pattern START_OF_STREAM = Pattern.compile("(?s)^(HTTP/1.1 101.*?|.*?\ndata:.*?)\n\n");

    /** Returns what the commands print, with a line break after each answer. Each command must succeed. */
    String run(String commands) throws Exception {
        String script = commands;
        for (Map.Entry<String, String> name : realNames().entrySet()) {
            script = script.replace(name.getKey(), name.getValue());
        }
        boolean isStream = commands.contains(" -N ");
        String curl = isStream ? "exec curl -qsS \"$@\"" : "command curl -qsS \"$@\" || exit; echo";
        Process shell = new ProcessBuilder(
                        "bash", "-e", "-c", "export no_proxy='*'; curl() { " + curl + "; }\n" + script)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("output").toFile())
                .start();
        try {
            Waiting.await(
                    commands,
                    () -> !shell.isAlive() || (isStream && !startOfStream().isEmpty()));
            assertThat(shell.isAlive() || shell.exitValue() == 0)
                    .as(commands + printed())
                    .isTrue();
            return isStream ? startOfStream() : printed();
        } finally {
            Waiting.awaitEnd(List.of(shell.destroyForcibly()));
        }
    }

    private String startOfStream() throws IOException {
        return START_OF_STREAM
                .matcher(printed())
                .results()
                .map(MatchResult::group)
                .findFirst()
                .orElse("");
    }

    private String printed() throws IOException {
        // Files.readString would refuse the binary frames of a WebSocket.
        String text = new String(Files.readAllBytes(folder.resolve("output")), StandardCharsets.UTF_8);
        for (Map.Entry<String, String> name : realNames().entrySet()) {
            text = text.replace(name.getValue(), name.getKey());
        }
        return text.replace("\r", "");
    }

    private Map<String, String> realNames() {
        return Map.of(
                "127.0.0.1:8051", "127.0.0.1:" + nodes.port(1),
                "127.0.0.1:7051", nodes.endpoint(1),
                "127.0.0.1:7052", nodes.endpoint(2),
                "/var/lib/balsa", folder.toString());
    }
}
