package io.balsa.it.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Browser;
import io.balsa.it.fixture.Group;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Waiting;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The list of shards in a browser. */
@Tag("platform")
final class DashboardShardsIT {
    @Test
    void theDashboardListsTheShards(@TempDir Path folder) throws Exception {
        try (Browser browser = Browser.open();
                Nodes nodes = Nodes.startedWithShards(folder, 4, Map.of())) {
            browser.go(nodes.url(1));
            Waiting.await(
                    "the link is shown", () -> browser.element("to-shards").isDisplayed());
            browser.click("to-shards");
            Waiting.await("each shard has a row with its leader", () -> Group.SET.groups().stream()
                    .allMatch(group -> browser.text("rows").contains(group + "node-")));
            assertThat(browser.complaints()).isEmpty();
        }
    }
}
