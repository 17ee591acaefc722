package io.balsa.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.balsa.kv.KvCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the verbs print for scripts is read back byte for byte, by bash. Texts here have one character for a byte. */
final class ExactOutputTest {
    private static final List<String> PIECES = List.of(
            "a",
            "n",
            "x41",
            "c",
            "0",
            " ",
            "\t",
            "\n",
            "\r",
            "\\",
            "'",
            "\"",
            "-",
            "=",
            "\u001b",
            "\u00ff",
            "\u00c3",
            "\u00c3\u00a9",
            "\u00c2\u0085",
            "\u00ef\u00bf\u00bd");

    /** Sets {@code cell} to the cells of each line, and defines how words are printed. */
    private static final String LINES = "out() { for one; do printf '%s\\0' \"$one\"; done; };"
            + " while IFS= read -r line; do cell=(); line+=$'\\t'; while [ -n \"$line\" ]; do"
            + " printf -v one %b \"${line%%$'\\t'*}\"; cell+=(\"$one\"); line=${line#*$'\\t'}; done; ";

    private final InMemoryCluster cluster = new InMemoryCluster();
    private final ClientProcess client = new ClientProcess(cluster);
    private final Map<String, String> stored = new TreeMap<>();

    @TempDir
    private Path folder;

    @BeforeEach
    void store() {
        Random random = new Random(1);
        while (stored.size() < 300) {
            stored.put(text(random, 1), text(random, 0));
        }
        stored.forEach((key, value) ->
                cluster.submit(new KvCommand.Put(key.getBytes(ISO_8859_1), value.getBytes(ISO_8859_1)).encode()));
    }

    @Test
    void scanAndWatch() throws Exception {
        assertThat(read("out \"${cell[@]}\"", "scan")).isEqualTo(pairs());
        assertThat(read("out \"${cell[@]:2}\"", "watch")).isEqualTo(pairs());
    }

    @Test
    void theWordsOfTheLog() throws Exception {
        String words = "[ \"${cell[2]}\" != command ] || eval \"out ${cell[4]#put}\"";

        assertThat(read(words, "log", "show", "--from", "1")).isEqualTo(pairs());
    }

    @Test
    void json() throws IOException {
        List<String> read = new ArrayList<>();
        for (JsonNode entry : json("scan").get("entries")) {
            read.addAll(List.of(field(entry, "key", "keyEncoding"), field(entry, "value", "encoding")));
        }
        assertThat(read).isEqualTo(pairs());

        client.run("put", "a b", "c");
        assertThat(json("log", "show", "--last", "1").at("/entries/0/quoted").asText())
                .isEqualTo("put 'a b' c");
    }

    @Test
    void anAppendedTextKeepsItsLastBlanksAndAllBytes() {
        client.with((byte) 0, (byte) -1, (byte) ' ').run("log", "append", "--stdin");

        assertThat(client.run("-o", "text", "subscribe", "--from", "1").text()).endsWith("\t\\x00\\xff \n");
    }

    private JsonNode json(String... verb) throws IOException {
        return new ObjectMapper().readTree(run("json", verb));
    }

    private byte[] run(String format, String... verb) {
        return client.run(
                        Stream.concat(Stream.of("-o", format), Stream.of(verb)).toArray(String[]::new))
                .out();
    }

    private static String field(JsonNode entry, String name, String encoding) {
        String text = entry.get(name).asText();
        return new String(entry.has(encoding) ? Base64.getDecoder().decode(text) : text.getBytes(UTF_8), ISO_8859_1);
    }

    private List<String> read(String forEachLine, String... verb) throws IOException, InterruptedException {
        Path in = Files.write(folder.resolve("in"), run("text", verb));
        Path out = folder.resolve("out");
        ProcessBuilder builder = new ProcessBuilder("bash", "--norc", "-c", LINES + forEachLine + "; done");
        builder.environment().put("LC_ALL", "C");
        Process bash =
                builder.redirectInput(in.toFile()).redirectOutput(out.toFile()).start();
        assertThat(bash.waitFor(60, TimeUnit.SECONDS)).isTrue();
        List<String> words = List.of(Files.readString(out, ISO_8859_1).split("\0", -1));
        return words.subList(0, words.size() - 1);
    }

    private List<String> pairs() {
        return stored.entrySet().stream()
                .flatMap(pair -> Stream.of(pair.getKey(), pair.getValue()))
                .toList();
    }

    private static String text(Random random, int least) {
        return IntStream.range(0, least + random.nextInt(5))
                .mapToObj(at -> PIECES.get(random.nextInt(PIECES.size())))
                .collect(Collectors.joining());
    }
}
