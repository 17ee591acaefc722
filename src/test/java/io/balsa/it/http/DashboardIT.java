package io.balsa.it.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Browser;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Ports;
import io.balsa.sim.SampleTrace;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The dashboard in a browser, with a cluster of processes. */
@Tag("long")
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

    private static final List<Integer> HTTP = Ports.free(3);

    @TempDir
    private static Path folder;

    private static Browser browser;
    private static NodeProcesses nodes;

    @BeforeAll
    static void start() throws Exception {
        browser = Browser.open();
        List<String> settings = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            settings.add("http.peers.node-" + number + " = \"127.0.0.1:" + HTTP.get(number - 1) + "\"");
        }
        settings.add("quota = 128 KiB");
        settings.add(NodeProcesses.STEADY_LEADER);
        nodes = new NodeProcesses(folder, settings.toArray(String[]::new));
        nodes.serveHttp();
        for (int number = 1; number <= 3; number++) {
            nodes.set("node-" + number, "raft.http.port = " + HTTP.get(number - 1));
        }
        nodes.startAll();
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

    /** The leader that is killed is also the node that served the page. */
    @Test
    void theNextLeaderIsShown() throws Exception {
        String first = nodes.awaitLeader();
        browser.go(page(first));
        awaitSentence(first + " leads in term ", "All 3 nodes keep up.");
        browser.picture("healthy");
        browser.prefer("dark");
        browser.picture("healthy-dark");

        long killed = System.nanoTime();
        nodes.kill(first);
        awaitSentence(first + " does not answer.");
        long shown = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killed);
        System.out.println("dashboard: the death of the leader was shown after " + shown + " ms");
        String next = nodes.awaitLeader();
        awaitSentence(next + " leads in term ", first + " does not answer.");
        browser.picture("leader-killed-dark");
        browser.prefer("light");
        browser.picture("leader-killed");

        assertThat(shown).as("ms from the death to the page").isLessThan(SHOWN_WITHIN_MS);
        assertThat(browser.text("marks"))
                .contains(next + " leads in term ")
                .contains(first + " does not answer any more");
        nodes.start(first);
        awaitSentence(" leads in term ", "All 3 nodes keep up.");
    }

    @Test
    void whatClientsStoreIsShownAsText() throws Exception {
        String leader = nodes.awaitLeader();
        put(leader, EVIL, "<b>v</b>");
        browser.go(page(leader));
        awaitSentence(" leads in term "); // any node may lead: they have just been started
        nodes.await("the entry is read", () -> isFound(EVIL));

        assertThat(browser.text("entry")).contains("put " + EVIL + " <b>v</b>");
        assertThat(browser.run("return document.title")).isEqualTo("Balsa");
        assertThat(browser.run("return document.querySelectorAll('body script, body img, #entry *').length"))
                .isEqualTo(0L);
        assertThat(browser.complaints()).isEmpty();
    }

    @Test
    void anAlarmIsShownWhileItLasts() throws Exception {
        String leader = nodes.awaitLeader();
        browser.go(page(leader));
        List<String> keys = List.of("large-1", "large-2");
        for (String key : keys) {
            put(leader, key, "v".repeat(55_000));
        }

        awaitSentence("Alarm: quota-warning.");
        assertThat(browser.text("raised")).contains("quota-warning on node-", "% of its quota", "Next: ");
        nodes.await("the bar is amber", () -> "uneasy".equals(browser.run("return document.body.dataset.mood")));
        browser.picture("alarm");

        for (String key : keys) {
            put(leader, key, "v");
        }
        nodes.await("it is gone", () -> !browser.element("alarms").isDisplayed());
        assertThat(browser.complaints()).isEmpty();
    }

    @Test
    void locksAreShownWhileClientsHoldThem() throws Exception {
        String url = page(nodes.awaitLeader());
        browser.go(url);
        awaitSentence(" leads in term ");
        assertThat(browser.element("locks").isDisplayed()).isFalse();
        nodes.await("the nodes know each other's versions", () -> answer("GET", url + "api/v1/locks", "1:1", "")
                .contains("\"locks\":[]"));
        String key = answer("POST", url + "api/v1/sessions?ttl=10m", "", "").replaceAll("\\D*(\\d+).*", "$1:1");
        String lock = url + "api/v1/locks/"
                + URLEncoder.encode(EVIL_LOCK, StandardCharsets.UTF_8).replace("+", "%20");

        assertThat(answer("PUT", lock, key, "backup of host-a")).contains("fence");
        nodes.await("the lock is shown", () -> browser.element("locks").isDisplayed());
        assertThat(browser.text("held")).contains(EVIL_LOCK, "backup of host-a");
        browser.picture("locks");

        assertThat(answer("DELETE", lock, key, "")).contains("ok");
        nodes.await("it is gone", () -> !browser.element("locks").isDisplayed());
        assertThat(browser.complaints()).isEmpty();
    }

    private static String answer(String method, String url, String key, String value) throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url)).method(method, BodyPublishers.ofString(value));
        if (!key.isEmpty()) {
            request.header("Idempotency-Key", key);
        }
        return HttpClient.newHttpClient()
                .send(request.build(), BodyHandlers.ofString())
                .body();
    }

    @Test
    void aPhoneShowsWhichNodesAreBehind() throws Exception {
        browser.width(360);
        try {
            browser.go(page(nodes.awaitLeader()));
            awaitSentence(" leads in term ");
            nodes.await("the table is there", () -> !browser.text("nodes").isEmpty());
            browser.picture("phone");

            assertThat(browser.run("return document.querySelector('td.behind').getBoundingClientRect().right"
                            + " <= document.querySelector('.scroll').getBoundingClientRect().right"))
                    .as("without scrolling")
                    .isEqualTo(true);
            assertThat(browser.run("return document.documentElement.scrollWidth <= innerWidth"))
                    .as("the page itself is not wider than the screen")
                    .isEqualTo(true);
        } finally {
            browser.width(0);
        }
    }

    @Test
    void theTimeLineIsReachedAndMovedByKeys() throws Exception {
        browser.go(page(nodes.awaitLeader()));
        awaitSentence(" leads in term ");
        for (int i = 0; i < 40 && !isFocused("scrub"); i++) {
            browser.press(Keys.TAB);
        }
        assertThat(isFocused("scrub")).as("the time line has the focus").isTrue();
        assertThat(browser.element("now").getDomAttribute("aria-pressed")).isEqualTo("true");

        browser.press(Keys.HOME);
        nodes.await("it shows the beginning", () -> browser.text("moment").matches("[0-9:.]+"));
        assertThat(browser.element("now").getDomAttribute("aria-pressed")).isEqualTo("false");
        browser.click("now");
        nodes.await("it is live again", () -> browser.text("moment").startsWith("live"));
    }

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = ThreadMode.SAME_THREAD) // the simulator has one for all
    void aTraceIsOpenedAndStepped() throws Exception {
        Path trace = folder.resolve("seed.jsonl");
        SampleTrace.seedWith("truncate", SHORT_SEED, trace);
        browser.go(page(nodes.awaitLeader()));
        browser.element("file").sendKeys(trace.toString());
        nodes.await("the trace is open", () -> browser.text("source").startsWith("seed.jsonl: "));
        browser.run("document.getElementById('kind').value = 'truncation'");
        browser.click("markforth");
        nodes.await("a truncation is shown", () -> browser.text("reason").contains(" drops "));
        browser.picture("trace-truncation");
        assertThat(browser.text("reason")).matches("S\\d drops entr(y|ies) .*, and ends at .*: .*");

        browser.run("document.getElementById('kind').value = 'election'");
        String before = browser.text("moment");
        browser.click("markback");
        nodes.await("another moment", () -> !browser.text("moment").equals(before));
        assertThat(browser.text("reason")).containsPattern("S\\d (stands|leads|did not win)");
        browser.click("close");
        awaitSentence(" leads in term ");
        assertThat(browser.complaints()).isEmpty();
    }

    /** The trace is as the simulator writes it after a failure: its last line names the broken property. */
    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = ThreadMode.SAME_THREAD)
    void theTraceOfAFailedSeedSaysWhatIsBrokenAndLeadsThere() throws Exception {
        Path trace = folder.resolve("failed.jsonl");
        long seed = SampleTrace.seedWith("truncate", SHORT_SEED, trace);
        SampleTrace.failed(seed, "Committed entries are the same everywhere", trace);
        browser.go(page(nodes.awaitLeader()));
        browser.element("file").sendKeys(trace.toString());
        nodes.await("the trace is open", () -> browser.text("source").startsWith("failed.jsonl: "));
        browser.run("document.getElementById('kind').value = 'violation'");
        browser.click("markforth");

        nodes.await("it says so", () -> browser.text("sentence").startsWith("Broken: Committed entries are the same"));
        assertThat(browser.run("return document.body.dataset.mood")).isEqualTo("bad");
        browser.picture("trace-broken");
        browser.run("document.getElementById('kind').value = 'truncation'");
        browser.click("markback");
        nodes.await("what led there", () -> browser.text("reason").contains(" drops "));
    }

    @Test
    void aTraceIsDroppedAndWhatIsNoneIsRefused() throws Exception {
        browser.go(page(nodes.awaitLeader()));
        awaitSentence(" leads in term ");
        drop("poem.txt", "no trace\nat all\n");
        nodes.await("it is refused", () -> browser.text("problem").contains("This is no trace"));
        String trace = Files.readString(Path.of("src/site/markdown/trace.md"));
        drop("trace.jsonl", trace.substring(trace.indexOf("{\"balsa-trace\"", trace.indexOf("## Some lines"))));
        nodes.await("it is open", () -> browser.text("source").startsWith("trace.jsonl: "));

        browser.run("document.getElementById('scrub').focus()");
        browser.press(Keys.END);
        nodes.await("its end", () -> browser.text("sentence").startsWith("node-1 leads in term 1."));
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
        nodes.await("the page says " + List.of(parts), () -> {
            String sentence = browser.text("sentence");
            return List.of(parts).stream().allMatch(sentence::contains);
        });
    }

    private String page(String id) throws Exception {
        String url = "http://127.0.0.1:" + HTTP.get(Integer.parseInt(id.substring("node-".length())) - 1) + "/";
        nodes.await(id + " serves the page", () -> {
            try {
                return send(HttpRequest.newBuilder(URI.create(url)).build()) == 200;
            } catch (IOException notListening) {
                return false;
            }
        });
        return url;
    }

    private void put(String id, String key, String value) throws Exception {
        String name = URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20");
        HttpRequest request = HttpRequest.newBuilder(URI.create(page(id) + "api/v1/kv/" + name))
                .PUT(BodyPublishers.ofString(value))
                .build();
        assertThat(send(request)).isIn(200, 201);
    }

    private static int send(HttpRequest request) throws Exception {
        return HttpClient.newHttpClient()
                .send(request, BodyHandlers.discarding())
                .statusCode();
    }
}
