package io.balsa.it.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Browser;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Waiting;
import io.balsa.sim.runs.SampleTrace;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The dashboard in a browser, with three nodes. */
final class DashboardIT {
    private static final String EVIL =
            "<script>document.title='evil'</script><img src=x onerror=document.title='evil'>";

    private static final String EVIL_LOCK = "<img src=y onerror=document.title='evil'>";

    /**
     * The limit for a page to load, which takes about half a second. It is ten times the promised second, because
     * builds share their machine.
     */
    private static final long SHOWN_WITHIN_MS = 10_000;

    private static final int COLUMNS = 32;

    /**
     * The first seed whose trace is short and has a truncation. If it no longer has one, the test tries the following
     * seeds.
     */
    private static final long SHORT_SEED = 3;

    @TempDir
    private static Path folder;

    private static Browser browser;
    private static Nodes nodes;

    @BeforeAll
    static void start() throws Exception {
        browser = Browser.open();
        nodes = new Nodes(folder, 3, Map.of("raft.quota", "128 KiB"));
        for (int number = 1; number <= 3; number++) {
            nodes.set("raft.http.peers.node-" + number, "127.0.0.1:" + nodes.port(number));
        }
        nodes.start(1, 2, 3);
        nodes.awaitReady(1, 2, 3);
        nodes.awaitNewestFormats();
    }

    /** An open page keeps the browser and the nodes busy. */
    @AfterEach
    void leave() {
        browser.go("about:blank");
    }

    @AfterAll
    static void stop() {
        if (nodes != null) {
            nodes.close();
        }
        if (browser != null) {
            browser.close();
        }
    }

    /** The leader that stops, without a transfer, is also the node that served the page. */
    @Test
    void theNextLeaderIsShown() throws Exception {
        int first = nodes.awaitLeader();
        browser.go(page(first));
        awaitSentence(" leads in term ", "All 3 nodes keep up.");
        Waiting.await(
                "the page names the leader", () -> browser.text("sentence").contains(leads()));
        browser.picture("healthy");
        browser.prefer("dark");
        browser.picture("healthy-dark");

        nodes.crash(first);
        long stopped = System.nanoTime();
        awaitSentence("node-" + first + " does not answer.");
        long shown = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - stopped);
        Waiting.await(
                "the page names the next leader", () -> browser.text("sentence").contains(leads()));
        awaitSentence("node-" + first + " does not answer.");
        browser.picture("leader-killed-dark");
        browser.prefer("light");
        browser.picture("leader-killed");
        assertLooksDeadAndIsDiagnosed(first);

        assertThat(shown).as("ms from the end of the node to the page").isLessThan(SHOWN_WITHIN_MS);
        assertThat(browser.text("marks"))
                .containsPattern("node-[^" + first + "] leads in term ")
                .contains("node-" + first + " does not answer any more");
        nodes.start(first);
        nodes.awaitReady(first);
        awaitSentence(" leads in term ", "All 3 nodes keep up.");
    }

    private void assertLooksDeadAndIsDiagnosed(int dead) throws Exception {
        Waiting.await("it is found", () -> browser.text("raised").contains("node-down on node-" + dead));
        assertThat(browser.text("raised")).contains("Next: start it with bin/node.sh");
        assertThat(browser.text("links")).doesNotContain("node-" + dead).contains("node-");
        assertThat(browser.run("const red = getComputedStyle(document.querySelector('#ring rect.disc')).fill;"
                        + "return [...document.querySelectorAll('.node')].filter(node => [...node.children]"
                        + ".map(part => getComputedStyle(part)).some(has => [has.fill, has.stroke].includes(red)))"
                        + ".map(node => node.querySelector('.name').textContent)"))
                .as("the nodes with the colour of the square")
                .isEqualTo(List.of("node-" + dead));
    }

    @Test
    @Tag("slow-1")
    void withoutAMajorityThePageSaysSoAndItsKeysAreStale() throws Exception {
        put(nodes.awaitLeader(), "kept", "v");
        browser.go(page(1) + "#/keys?prefix=kept");
        Waiting.await("the key is shown", () -> browser.text("rows").contains("kept"));

        nodes.crash(2);
        nodes.crash(3);
        try {
            awaitSentence("No node leads, and nothing can be written: 1 of 3 answers");
            Waiting.await(
                    "the list says why it is stale",
                    () -> browser.text("trouble").matches(".*That needs a leader.*This list is stale.*"));
            assertThat(browser.text("rows")).contains("kept");
            browser.go(page(1) + "#/");
            Waiting.await("the findings", () -> browser.text("raised").startsWith("no-quorum on cluster"));
            Waiting.await("the quota", () -> browser.text("quotas").contains(" of 128.0 KiB"));
            browser.picture("no-majority");
        } finally {
            nodes.start(2, 3);
            nodes.awaitReady(1, 2, 3);
        }
        browser.go(page(1) + "#/keys?prefix=kept");
        Waiting.await("it is read again", () -> browser.text("rows").contains("kept"));
    }

    @Test
    @Tag("slow-1")
    void beforeALateFirstAnswerThePageIsNeutral() throws Exception {
        String slow = """
                const send = fetch, late = new Promise(go => setTimeout(go, 1200));
                window.fetch = (...all) => /status|history/.test(all[0]) ? late.then(() => send(...all)) : send(...all);
                window.shown = new Set();
                new MutationObserver(() => shown.add(document.body?.dataset.mood + ' ' + document.body?.innerText))
                    .observe(document, {subtree: true, childList: true, attributes: true});
                """;
        put(nodes.awaitLeader(), "early", "v");
        for (String[] view : new String[][] {{"", "sentence", "nodes keep up"}, {"#/keys", "rows", "early"}}) {
            browser.go("about:blank");
            browser.goAfter(slow, page(1) + view[0]);
            browser.await(view[1], view[2]);

            assertThat(browser.run("return [...shown].join('\\n')").toString())
                    .contains("unknown ", "Waiting for an answer.")
                    .doesNotContain("No node leads", "entries behind", "There are no keys");
        }
    }

    /** A browser has six connections to a node for all its tabs. */
    @Test
    @Tag("slow-1")
    void eightTabsAllShowTheCluster() throws Exception {
        try {
            for (int tab = 0; tab < 8; tab++) {
                browser.newTab();
                browser.go(page(1));
                browser.await("source", "Live from ", "127.0.0.1:" + nodes.port(1));
            }
            assertThat(nodes.eventStreams(1)).isZero();
        } finally {
            browser.closeNewTabs();
        }
    }

    private static String leads() throws Exception {
        return "node-" + nodes.awaitLeader() + " leads in term ";
    }

    @Test
    @Tag("slow-1")
    void whatClientsStoreIsShownAsText() throws Exception {
        int leader = nodes.awaitLeader();
        put(leader, EVIL, "<b>v</b>");
        browser.go(page(leader));
        awaitSentence(" leads in term ");
        Waiting.await("the entry is read", () -> isFound(EVIL));

        assertThat(browser.text("entry")).contains("put " + EVIL + " <b>v</b>");
        assertThat(browser.run("return document.title")).isEqualTo("Balsa");
        assertThat(browser.run("return document.querySelectorAll('body script, body img, #entry *').length"))
                .isEqualTo(0L);
        assertThat(browser.complaints()).isEmpty();
    }

    @Test
    @Tag("slow-1")
    void anAlarmIsShownWhileItLasts() throws Exception {
        int leader = nodes.awaitLeader();
        browser.go(page(leader));
        List<String> keys = List.of("large-1", "large-2");
        for (String key : keys) {
            put(leader, key, "v".repeat(55_000));
        }

        awaitSentence("Alarm: quota-warning.");
        Waiting.await("it is found", () -> browser.text("raised").contains("quota-warning on "));
        assertThat(browser.text("raised")).contains("% of its quota", "Next: ");
        Waiting.await("the bar is amber", () -> "uneasy".equals(browser.run("return document.body.dataset.mood")));
        browser.picture("alarm");

        for (String key : keys) {
            put(leader, key, "v");
        }
        Waiting.await("it is gone", () -> !browser.text("raised").contains("quota-warning"));
        assertThat(browser.complaints()).isEmpty();
    }

    @Test
    @Tag("slow-1")
    void locksAreShownWhileClientsHoldThem() throws Exception {
        browser.go(page(nodes.awaitLeader()));
        awaitSentence(" leads in term ");
        assertThat(browser.element("locks").isDisplayed()).isFalse();
        String key = nodes.post(1, "/api/v1/sessions?ttl=10m", "").json().get("session") + ":1";
        String lock = "/api/v1/locks/" + encoded(EVIL_LOCK);

        assertThat(nodes.put(1, lock, "backup of host-a", "Idempotency-Key", key)
                        .text())
                .contains("fence");

        Waiting.await("the lock is shown", () -> browser.element("locks").isDisplayed());
        assertThat(browser.text("held")).contains(EVIL_LOCK, "backup of host-a");
        browser.picture("locks");
        assertThat(nodes.delete(1, lock, "Idempotency-Key", key).status()).isEqualTo(200);
        Waiting.await("it is gone", () -> !browser.element("locks").isDisplayed());
        assertThat(browser.complaints()).isEmpty();
    }

    @Test
    @Tag("slow-1")
    void onAPhoneNothingIsCutOff() throws Exception {
        browser.width(360);
        try {
            browser.go(page(nodes.awaitLeader()));
            awaitSentence(" leads in term ");
            Waiting.await("the table is there", () -> !browser.text("nodes").isEmpty());
            browser.picture("phone");

            assertThat(browser.cutOff()).isEmpty();
            assertThat(browser.run("return document.documentElement.scrollWidth <= innerWidth"))
                    .as("the page itself is not wider than the screen")
                    .isEqualTo(true);
        } finally {
            browser.width(0);
        }
    }

    @Test
    @Tag("slow-1")
    void theTimeLineIsReachedAndMovedByKeys() throws Exception {
        browser.go(page(nodes.awaitLeader()));
        awaitSentence(" leads in term ");
        for (int i = 0; i < 40 && !isFocused("scrub"); i++) {
            browser.press(Keys.TAB);
        }
        assertThat(isFocused("scrub")).as("the time line has the focus").isTrue();
        assertThat(browser.element("now").getDomAttribute("aria-pressed")).isEqualTo("true");

        browser.press(Keys.HOME);
        Waiting.await("it shows the beginning", () -> browser.text("moment").matches("[0-9:.]+"));
        assertThat(browser.element("now").getDomAttribute("aria-pressed")).isEqualTo("false");
        browser.click("now");
        Waiting.await("it is live again", () -> browser.text("moment").startsWith("live"));
    }

    @Test
    @Tag("slow-1")
    @Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = ThreadMode.SAME_THREAD) // the simulator has one for all
    void tracesOfTheSimulatorAreOpenedAndStepped() throws Exception {
        Path sound = folder.resolve("seed.jsonl");
        Path failed = folder.resolve("failed.jsonl");
        long seed = SampleTrace.seedWith("truncate", SHORT_SEED, sound);
        SampleTrace.failed(seed, "Committed entries are the same everywhere", failed);

        assertIsOpenedAndStepped(sound);
        assertSaysWhatIsBrokenAndLeadsThere(failed);
    }

    private void assertIsOpenedAndStepped(Path trace) throws Exception {
        browser.go(page(nodes.awaitLeader()));
        browser.element("file").sendKeys(trace.toString());
        Waiting.await("the trace is open", () -> browser.text("source").startsWith("seed.jsonl: "));
        browser.run("document.getElementById('kind').value = 'truncation'");
        browser.click("markforth");
        Waiting.await("a truncation is shown", () -> browser.text("reason").contains(" drops "));
        browser.picture("trace-truncation");
        assertThat(browser.text("reason")).matches("S\\d drops entr(y|ies) .*, and ends at .*: .*");

        browser.run("document.getElementById('kind').value = 'election'");
        String before = browser.text("moment");
        browser.click("markback");
        Waiting.await("another moment", () -> !browser.text("moment").equals(before));
        assertThat(browser.text("reason")).containsPattern("S\\d (stands|leads|did not win)");
        browser.click("close");
        browser.await("source", "Live from ");
        assertThat(browser.element("file").getDomProperty("value"))
                .as("choosing the same file again is a change")
                .isEmpty();
        browser.element("file").sendKeys(trace.toString());
        browser.await("source", "seed.jsonl: ");
        assertThat(browser.complaints()).isEmpty();
    }

    /** The trace is as the simulator writes it after a failure: its last line names the broken property. */
    private void assertSaysWhatIsBrokenAndLeadsThere(Path trace) throws Exception {
        browser.go(page(nodes.awaitLeader()));
        browser.element("file").sendKeys(trace.toString());
        Waiting.await("the trace is open", () -> browser.text("source").startsWith("failed.jsonl: "));
        browser.run("document.getElementById('kind').value = 'violation'");
        browser.click("markforth");

        Waiting.await(
                "it says so", () -> browser.text("sentence").startsWith("Broken: Committed entries are the same"));
        assertThat(browser.run("return document.body.dataset.mood")).isEqualTo("bad");
        browser.picture("trace-broken");
        browser.run("document.getElementById('kind').value = 'truncation'");
        browser.click("markback");
        Waiting.await("what led there", () -> browser.text("reason").contains(" drops "));
    }

    @Test
    @Tag("slow-1")
    void aTraceIsDroppedAndWhatIsNoneIsRefused() throws Exception {
        browser.go(page(nodes.awaitLeader()));
        awaitSentence(" leads in term ");
        browser.run("scrollTo(0, document.body.scrollHeight)");
        drop("poem.txt", "no trace\nat all\n");
        browser.await("problem", "poem.txt is not a trace");
        assertThat(browser.run("const box = document.getElementById('problem').getBoundingClientRect();"
                        + "return box.top >= 0 && box.bottom <= innerHeight"))
                .as("the error is on the screen")
                .isEqualTo(true);
        drop("cut.jsonl", "{\"balsa-trace\":1}\n{\"t\":1,\"event\":\"commit\"}\n");
        browser.await("problem", "cut.jsonl, line 2: the event commit is incomplete");
        String trace = Files.readString(Path.of("src/site/markdown/trace.md"));
        drop("trace.jsonl", trace.substring(trace.indexOf("{\"balsa-trace\"", trace.indexOf("## Some lines"))));
        Waiting.await("it is open", () -> browser.text("source").startsWith("trace.jsonl: "));

        browser.run("document.getElementById('scrub').focus()");
        browser.press(Keys.END);
        Waiting.await("its end", () -> browser.text("sentence").startsWith("node-1 leads in term 1."));
        assertThat(browser.text("problem")).isEmpty();
    }

    private void drop(String name, String text) {
        browser.run(
                "const data = new DataTransfer(); data.items.add(new File([arguments[1]], arguments[0]));"
                        + "dispatchEvent(new DragEvent('drop', {dataTransfer: data, bubbles: true}))",
                name,
                text);
    }

    /** Moves through the log of the first node with the keyboard until an entry has these words. */
    private static boolean isFound(String words) {
        browser.run("document.querySelector('svg.log').focus()");
        browser.press(Keys.HOME);
        for (int i = 0; i < COLUMNS && !browser.text("entry").contains(words); i++) {
            browser.press(Keys.ARROW_RIGHT);
        }
        return browser.text("entry").contains(words);
    }

    private boolean isFocused(String id) {
        return id.equals(browser.run("return document.activeElement.id"));
    }

    private void awaitSentence(String... parts) throws Exception {
        browser.await("sentence", parts);
    }

    private static String page(int node) {
        return nodes.url(node) + "/";
    }

    private static void put(int node, String key, String value) throws Exception {
        assertThat(nodes.put(node, "/api/v1/kv/" + encoded(key), value).status())
                .isIn(200, 201);
    }

    private static String encoded(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
