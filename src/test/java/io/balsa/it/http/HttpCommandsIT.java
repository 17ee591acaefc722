package io.balsa.it.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.example.WorkQueue;
import io.balsa.it.fixture.Nodes;
import io.balsa.site.ShownOutput;
import io.balsa.site.SitePages;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every block of commands in {@code http-api.md} prints what the page shows after it. */
@Tag("light")
final class HttpCommandsIT {
    private static final String PAGE = "http-api.md";
    private static final Pattern BLOCK = Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL);

    @TempDir
    private Path folder;

    @Test
    void workAsTheyArePrinted() throws Exception {
        List<String> blocks = BLOCK.matcher(SitePages.read(PAGE))
                .results()
                .map(found -> found.group(1))
                .toList();
        assertThat(blocks).hasSizeGreaterThan(10);
        try (Nodes nodes = new Nodes(folder.resolve("data"), 1, Map.of())) {
            start(nodes);
            for (String block : blocks) {
                String printed = new CurlShell(nodes, folder).run(block);
                ShownOutput.check(
                        PAGE, block, printed.replaceAll("(?m)^\n", ""), text -> text.replaceAll("id: \\w+-", "id: "));
            }
        }
    }

    /** Starts the node that the pages about HTTP talk to. */
    static void start(Nodes nodes) throws Exception {
        nodes.set("raft.cluster-id", "shop");
        nodes.set("raft.machines.queue", WorkQueue.class.getName());
        nodes.set("raft.http.courtesy", "on");
        nodes.start(1);
        nodes.awaitReady(1);
        nodes.awaitNewestFormats();
    }
}
