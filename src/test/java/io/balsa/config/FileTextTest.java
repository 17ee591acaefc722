package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.model.NodeId;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Configuration files as editors, shells and word processors save them. */
final class FileTextTest {
    private static final String SOUND = """
            raft { cluster-id = c, node-id = n1 } # für alle
            raft.peers.n1 = "pekko://raft@127.0.0.1:7051/user/raft"
            """;

    @TempDir
    Path folder;

    @Test
    void withTheMarkAndTheLineEndsOfWindows() throws IOException {
        assertThat(load("\uFEFF" + SOUND.replace("\n", "\r\n"), StandardCharsets.UTF_8)
                        .settings()
                        .nodeId())
                .isEqualTo(NodeId.of("n1"));
    }

    @Test
    void anEncodingThatHoconDoesNotKnow() {
        assertThatThrownBy(() -> load(SOUND, StandardCharsets.UTF_16)).hasMessageContaining("in UTF-8");
        assertThatThrownBy(() -> load("\uFEFF" + SOUND, StandardCharsets.UTF_16LE))
                .hasMessageContainingAll("node.conf", "in UTF-8");
    }

    @Test
    void anIncludedFileInAnEncodingThatHoconDoesNotKnow() throws IOException {
        Files.writeString(folder.resolve("cluster.conf"), SOUND, StandardCharsets.UTF_16);

        assertThatThrownBy(() -> load("include \"cluster.conf\"", StandardCharsets.UTF_8))
                .hasMessageContainingAll("cluster.conf", "in UTF-8");

        Files.writeString(folder.resolve("cluster.conf"), "raft.priority = 2", StandardCharsets.UTF_16);
        assertThatThrownBy(() -> load(SOUND + "include \"cluster.conf\"", StandardCharsets.UTF_8))
                .hasMessageContainingAll("cluster.conf", "in UTF-8");
    }

    /** Another encoding is harmless in a comment, but in a path it names another folder. */
    @Test
    void lettersOfAnotherEncodingInAPath() throws IOException {
        load(SOUND, StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> load(SOUND + "raft.data-dir = \"/größe\"", StandardCharsets.ISO_8859_1))
                .hasMessageContaining("node.conf:3 raft.data-dir")
                .hasMessageEndingWith("has letters that are not in UTF-8. Save the file in that encoding");
    }

    @Test
    void anIncludeThatLeadsNowhereInAFileOfAnotherEncoding() {
        assertThatThrownBy(() -> load(SOUND + "include \"nowhere.conf\"", StandardCharsets.ISO_8859_1))
                .hasMessageContaining("node.conf include \"nowhere.conf\": no such file");
    }

    @Test
    void aBraceThatIsNotClosed() {
        assertThatThrownBy(() -> load(SOUND + "raft {\n", StandardCharsets.UTF_8))
                .hasMessageContainingAll("node.conf:4", "Check the braces");
    }

    @Test
    void quotationMarksOfAWordProcessor() {
        String peer = "raft.peers.n2 = \u201Cpekko://raft@127.0.0.1:7052/user/raft\u201D";

        assertThatThrownBy(() -> load(SOUND + peer, StandardCharsets.UTF_8))
                .hasMessageContainingAll("node.conf:3", "quotation marks");
        assertThatThrownBy(() -> load(SOUND + "raft.data-dir = \u201C/data\u201D", StandardCharsets.UTF_8))
                .hasMessageContaining("has quotation marks that HOCON reads as a part of it. Use straight double ones");
    }

    private NodeConfig load(String text, Charset encoding) throws IOException {
        return NodeConfig.load(Files.write(folder.resolve("node.conf"), text.getBytes(encoding)));
    }
}
