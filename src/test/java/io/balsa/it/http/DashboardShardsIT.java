package io.balsa.it.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.coordination.Coordination;
import io.balsa.example.Wallets;
import io.balsa.it.fixture.Browser;
import io.balsa.it.fixture.Group;
import io.balsa.it.fixture.HttpCaller;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Waiting;
import io.balsa.typed.Command;
import io.balsa.typed.Handlers;
import io.balsa.typed.RoutingKey;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedMachine;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The list of shards in a browser. */
@Tag("slow-1")
final class DashboardShardsIT {
    /** Fails on its only command. */
    public static final class Faulty extends TypedMachine<Integer> {
        public record Fail(@RoutingKey String key) implements Command<Void> {}

        @Override
        protected Integer emptyState() {
            return 0;
        }

        @Override
        protected Handlers<Integer> handlers() {
            return newHandlers().onCommand(Fail.class, (state, command) -> {
                throw new IllegalStateException("a bug in the handler");
            });
        }
    }

    @Test
    void aShardThatRefusesWritesIsRedAndATypedOneOffersNoKeys(@TempDir Path folder) throws Exception {
        try (Browser browser = Browser.open();
                Nodes nodes = Nodes.startedWithShards(
                        folder, 3, Map.of("raft.shards.accounts.state-machine", Faulty.class.getName()))) {
            browser.go(nodes.url(1) + "/#/keys?in=groups/accounts-1");
            browser.await("found", "There are no keys in accounts-1: the state machine");
            browser.click("to-shards");
            browser.await("rows", "accounts-1node-", "readers");
            assertThat(browser.text("rows")).doesNotContain("keys");
            browser.await("sentence", "All 3 nodes keep up.");

            Future<HttpCaller.Answer> unanswered = nodes.sendAsync(
                    1,
                    "POST /sets/accounts/api/v1/commands/Fail",
                    "{\"key\":\"k\"}",
                    "Content-Type",
                    "application/json");

            browser.await("sentence", " has the alarm poison-command.");
            browser.awaitMood("bad");
            Waiting.await(
                    "the map shows it", () -> browser.run("return document.querySelector('#hosts .alarm')") != null);
            browser.picture("poisoned-map");
            browser.go(nodes.url(1) + "/#/");
            browser.await("set-rows", "1 with an alarm");
            browser.await("raised", "poison-command");
            browser.picture("poisoned");
            unanswered.cancel(true);
            assertThat(browser.complaints()).isEmpty();
        }
    }

    @Test
    void theDashboardListsTheShards(@TempDir Path folder) throws Exception {
        try (Browser browser = Browser.open();
                Nodes nodes = Nodes.startedWithShards(folder, 4, Map.of())) {
            browser.go(nodes.url(1));
            Waiting.await(
                    "the link is shown", () -> browser.element("to-shards").isDisplayed());
            browser.click("to-shards");
            Waiting.await(
                    "each shard has a row with its leader",
                    () -> Group.SET.groups().stream()
                            .allMatch(group -> browser.text("rows").contains(group + "node-")));
            assertThat(browser.complaints()).isEmpty();
        }
    }

    @Test
    void theListsAndTheMapCoverFortyEightShards(@TempDir Path folder) throws Exception {
        Map<String, Object> set =
                Map.of("raft.shards.wallets.count", 48, "raft.shards.wallets.state-machine", Wallets.class.getName());
        try (Browser browser = Browser.open();
                Nodes nodes = Nodes.started(folder, 1, set);
                Coordination locks = Coordination.ofSet(nodes.raft(1), "wallets")) {
            Waiting.served(() -> locks.lock("door").tryAcquireAsync());
            Waiting.await(
                    "a reader is added",
                    () -> nodes.put(1, "/sets/wallets/api/v1/readers/report", "")
                                    .status()
                            == 200);
            nodes.put(1, "/api/v1/kv/colour", "red");
            assertViews(browser, nodes);
            browser.picture("48-shards");
            assertWritesShow(browser, nodes);
        }
    }

    private static void assertViews(Browser browser, Nodes nodes) throws Exception {
        for (String[] view : new String[][] {
            {"", "set-rows", "wallets48node-1: 48"},
            {"", "quotas", "on node-1, all groups"},
            {"", "held", "door"},
            {"locks", "rows", "door"},
            {"sessions", "rows", "lock door"},
            {"keys", "rows", "colour"},
            {"readers?in=groups/wallets-47", "rows", "report"},
            {"shards", "hosts", "has 48 of wallets, leads 48"}
        }) {
            browser.go(nodes.url(1) + "/#/" + view[0]);
            Waiting.await(
                    view[0] + " shows " + view[2], () -> browser.text(view[1]).contains(view[2]));
            assertThat(browser.cutOff()).isEmpty();
        }
    }

    private static void assertWritesShow(Browser browser, Nodes nodes) throws Exception {
        TypedClient wallets = TypedClient.ofSet(nodes.raft(1), "wallets");
        browser.go(nodes.url(1) + "/#/");
        Waiting.await("the set has a size, version 1 and some writes per second", () -> {
            IntStream.range(0, 20)
                    .mapToObj(i -> wallets.submit(new Wallets.Deposit("owner-" + i, 1)))
                    .toList()
                    .forEach(Waiting::join);
            return browser.text("set-rows").matches(".*: 48[1-9][0-9.]* (bytes|KiB)1[1-9][0-9,]*");
        });
        browser.go(nodes.url(1) + "/#/readers");
        Waiting.await(
                "the reader is behind",
                () -> browser.text("rows").matches("report[1-9][0-9,]*(at least [1-9]|unknown).*"));
    }
}
