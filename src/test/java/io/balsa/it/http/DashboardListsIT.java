package io.balsa.it.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Browser;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KvCommand;
import io.balsa.persistence.machine.Entry;
import io.balsa.persistence.machine.Entry.Payload;
import io.balsa.persistence.machine.HistoryRequests.Append;
import io.balsa.persistence.machine.HistoryRequests.PutState;
import io.balsa.persistence.machine.JournalMachine;
import io.balsa.persistence.machine.SnapshotRequests.AddPart;
import io.balsa.persistence.machine.SnapshotRequests.Header;
import io.balsa.persistence.machine.SnapshotRequests.SaveSnapshot;
import io.balsa.typed.Command;
import java.net.URLEncoder;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The lists of the dashboard in a browser, with one node that shows nothing without a token. */
@Tag("slow-5")
final class DashboardListsIT {
    private static final String ADMIN = "admin-token-0123456789";
    private static final String READER = "reader-token-0123456789";
    private static final String[] AS_ADMIN = {"Authorization", "Bearer " + ADMIN};
    private static final String EVIL = "<img src=x onerror=alert(1)>" + Character.toString(0x202e) + "\n";
    private static final String EVIL_SHOWN = "<img src=x onerror=alert(1)>\\u{202e}\\n";
    private static final long JUNE = Instant.parse("2026-06-15T12:00:00Z").toEpochMilli();
    private static final String REQUESTS = "return performance.getEntriesByType('resource').map(one => one.name)";

    @TempDir
    private static Path folder;

    @AutoClose
    private static Browser browser;

    @AutoClose
    private static Nodes nodes;

    private static String session;

    @BeforeAll
    static void start() throws Exception {
        browser = Browser.open();
        Path tokens = Files.writeString(folder.resolve("tokens"), "admin al " + ADMIN + "\nread eve " + READER + "\n");
        nodes = Nodes.started(
                folder,
                1,
                Map.of(
                        "raft.http.token-file",
                        tokens.toString(),
                        "raft.http.protect-reads",
                        "on",
                        "raft.machines.journal",
                        JournalMachine.class.getName()));
        Waiting.await(
                "expiries are listed",
                () -> nodes.get(1, "/api/v1/kv", AS_ADMIN)
                        .json()
                        .path("knowsExpiries")
                        .asBoolean());
        session = openSession();
        put("kv/" + encoded("odd/" + EVIL) + "?ttl=session", EVIL, "Idempotency-Key", session + ":1");
        put("locks/" + encoded("<b>" + "wide".repeat(40)), EVIL, "Idempotency-Key", session + ":2");
    }

    @AfterEach
    void leave() {
        assertThat(browser.run("return document.querySelectorAll('body img, #rows b').length"))
                .isEqualTo(0L);
        assertThat(browser.complaints()).isEmpty();
        browser.go("about:blank");
        browser.width(0);
    }

    @Test
    void keysAreListedInPagesUnderThePrefixOfTheAddress() throws Exception {
        for (int number = 100; number <= 150; number++) {
            put("kv/many%2F" + number + (number == 150 ? "?ttl=7d" : ""), "v");
        }
        open("#/keys?prefix=many/", READER);
        await("rows", "many/100v never", "many/149");
        assertThat(browser.text("rows")).doesNotContain("many/150", "odd/");

        browser.click("next");
        await("rows", "many/150v in ");
        assertThat(browser.run("return location.hash")).isEqualTo("#/keys?prefix=many/&page=2");
        open("#/keys?prefix=many/&page=2", READER);
        await("found", "Page 2: 1 key.");
        browser.element("prefix").sendKeys("12", Keys.ENTER);
        await("found", "Page 1: 10 keys.");
        assertThat(browser.run("return location.hash")).isEqualTo("#/keys?prefix=many/12");
        assertThat(browser.run(REQUESTS).toString()).doesNotContain("/log?", "/locks?", READER);
    }

    @Test
    void whatClientsStoreStaysTextAndFitsOnAPhone() throws Exception {
        browser.width(375);
        for (String view : List.of("keys?prefix=odd/", "locks", "sessions")) {
            open("#/" + view, ADMIN);
            await("rows", EVIL_SHOWN, view.startsWith("keys") ? "with its session" : "<b>wide");

            assertThat(browser.cutOff()).as(view).isEmpty();
        }
    }

    @Test
    void aLongBinaryValueOfABinaryKeyIsCutAndShownWhole() throws Exception {
        byte[] value = ("ÿ".repeat(2047) + "A").getBytes(ISO_8859_1);
        byte[] command = new KvCommand.Put("bin/þ".getBytes(ISO_8859_1), value).encode();
        String[] headers = {AS_ADMIN[0], AS_ADMIN[1], "Content-Type", "application/octet-stream"};
        nodes.send(1, "POST /api/v1/commands", BodyPublishers.ofByteArray(command), headers);
        open("#/keys?prefix=bin/", READER);
        await("rows", "bin/\\xfebinary ff ff", "Show all 2.0 KiB");
        assertThat(browser.text("rows")).doesNotContain("41");

        browser.run("document.querySelector('#rows button').focus()");
        browser.press(Keys.ENTER);
        await("value", "ff 41");
        assertThat(browser.text("value").split("\\s")).hasSize(value.length);
    }

    @Test
    void onlyAnAdministratorSeesTheIdOfASession() throws Exception {
        open("#/sessions", ADMIN);
        await("rows", session, "fence ");
        assertThat(browser.run("return location.href").toString()).doesNotContain(session, ADMIN);

        identify(READER);
        await("trouble", "you need the role admin");
        assertThat(browser.run("return document.body.textContent").toString()).doesNotContain(session);

        identify("wrong ü€");
        await("sentence", "The cluster does not know this token.");
    }

    @Test
    void aLockLeadsToItsSessionWhoseHoldingsOpen() throws Exception {
        String holder = openSession();
        for (int number = 10; number < 24; number++) {
            put("locks/job-" + number, "host-7", "Idempotency-Key", holder + ":" + number);
        }
        open("#/locks?prefix=job-23", ADMIN);
        await("rows", "job-23");
        browser.run("document.querySelector('#rows a').click()");
        await("rows", holder);
        assertThat(browser.text("rows")).doesNotContain(session);

        browser.element("prefix").sendKeys(holder, Keys.ENTER);
        await("rows", "and 4 more");
        assertThat(browser.text("rows")).doesNotContain(session);
        assertThat(browser.run("return location.href").toString()).doesNotContain(holder);
        browser.run("document.querySelector('#rows button').click()");
        await(
                "rows",
                IntStream.range(10, 24).mapToObj(number -> "job-" + number).toArray(String[]::new));
        browser.picture("session");
    }

    @Test
    void aLongListOfHoldersOpens() throws Exception {
        for (int number = 1; number <= 7; number++) {
            put("locks/pool?limit=7", "host-" + number, "Idempotency-Key", openSession() + ":1");
        }
        open("#/locks?prefix=pool", READER);
        await("rows", "and 4 more");
        assertThat(browser.element("rows").getDomProperty("innerText")).doesNotContain("host-7");

        browser.run("document.querySelector('#rows summary').click()");

        assertThat(browser.element("rows").getDomProperty("innerText")).contains("host-7");
        browser.picture("lock-holders");
    }

    @Test
    void offlineTheSessionsAreStale() throws Exception {
        open("#/sessions", ADMIN);
        await("rows", session);
        browser.offline(true);
        try {
            await("trouble", "No node answers. This list is stale");
            assertThat(browser.element("list").getDomAttribute("data-stale")).isNotNull();
            assertThat(browser.text("source")).doesNotContain("Live");
            browser.picture("offline");
        } finally {
            browser.offline(false);
        }
    }

    @Test
    void anEntityLeadsToItsRecordsWhichStayText() throws Exception {
        String id = "Cart|%2F&" + EVIL;
        writeEntities(id);
        browser.width(375);
        open("#/entities", READER);
        await("rows", EVIL_SHOWN + "events51", EVIL_SHOWN + "durable state1", "id-148");
        assertThat(browser.element("to-entities").isDisplayed()).isTrue();
        browser.click("next");
        await("found", "Page 2: 1 entity.");
        browser.click("previous");
        await("rows", EVIL_SHOWN);

        browser.run("document.querySelector('#rows a').click()");
        await(
                "rows",
                "durable state 1",
                "snapshot 7",
                "binary ff 41",
                "event 50",
                "Jun 2026",
                EVIL_SHOWN + " m" + EVIL_SHOWN);
        assertThat(browser.cutOff()).isEmpty();
        browser.picture("records");
        browser.run("document.querySelector('#rows button').click()");
        await("value", "end of the state");
        browser.press(Keys.ESCAPE);
        assertEventsAreShownWithoutSnapshots();
        browser.click("next");
        await("found", "Page 2: 1 record.");
        await("rows", "event 51");
    }

    /** Version 1 of the journal refuses ShowSnapshots, as this one refuses a query that it does not know. */
    private static void assertEventsAreShownWithoutSnapshots() throws Exception {
        browser.run("const real = fetch; fetch = (url, more) => real(url.replace('ShowSnapshots', 'Other'), more)");
        browser.click("refresh");
        await("note", "The snapshots cannot be read");
        assertThat(browser.text("rows")).contains("durable state 1", "event 50").doesNotContain("snapshot 7");
    }

    private static void writeEntities(String id) throws Exception {
        Waiting.await(
                "the journal has version 3",
                () -> nodes.get(1, "/api/v1/status", AS_ADMIN)
                        .json()
                        .findValuesAsText("played")
                        .contains("3"));
        submit(new Append(
                0,
                IntStream.rangeClosed(1, 51)
                        .mapToObj(number -> entry(id, number, EVIL))
                        .toList()));
        submit(new PutState(entry(id, 1, "x".repeat(200) + "end of the state")));
        submit(new SaveSnapshot(
                new Header(id, 7, JUNE, 20, "", Optional.empty()), new AddPart(0, new byte[] {-1, 'A'})));
        for (int number = 100; number < 150; number++) {
            submit(new Append(0, List.of(entry("id-" + number, 1, ""))));
        }
    }

    private static Entry entry(String id, long number, String data) {
        Payload value = new Payload(20, "m", data.getBytes(UTF_8));
        return new Entry(id, number, JUNE, "w", "", List.of(EVIL), Optional.of(value), Optional.empty());
    }

    private static void submit(Command<?> command) throws Exception {
        JournalMachine.client(nodes.raft(1))
                .submit(command)
                .toCompletableFuture()
                .get(1, TimeUnit.MINUTES);
    }

    @Test
    void projectionsAreListedWithTheirStateAndLag() throws Exception {
        open("#/projections", READER);
        await("found", "There are no projections.");
        assertThat(browser.element("to-projections").isDisplayed()).isFalse();

        String reached = "{\"offset\": \"<b>42\", \"savedAt\": " + JUNE;
        putProjection("a%2Fb%252F/<b>", reached + ", \"lag\": 65000}", false, "one");
        putProjection("c/0", reached + ", \"lag\": null}", false, "two");
        putProjection("c/1", "null", true, "one");
        putProjection("c/2", reached + ", \"lag\": 0}", false, "gone");
        put("kv/balsa-projections%2Fd%25", "null");
        put("kv/balsa-projections%2Fe%2F0", EVIL);
        put("kv/balsa-projection-instances%2Fone", "running");
        put("kv/balsa-projection-instances%2Ftwo", "failing");

        await("rows", "a/b%2F<b>running<b>42", "Jun 2026", "1 min 5 s", "c0failing", "–c1paused–––", "c2not running");
        await("rows", "0 ms", "d%emptynot a projection", "e0not a projection");
        Waiting.await("the link is shown", browser.element("to-projections")::isDisplayed);
        browser.picture("projections");
    }

    private static void putProjection(String id, String reached, boolean paused, String owner) throws Exception {
        String json = "{\"reached\": " + reached + ", \"paused\": " + paused + ", \"owner\": \"" + owner + "\"}";
        put("kv/" + encoded("balsa-projections/" + id), json);
    }

    private static String openSession() throws Exception {
        return nodes.post(1, "/api/v1/sessions?ttl=10m", "", AS_ADMIN)
                .json()
                .get("session")
                .asText();
    }

    private static void open(String view, String token) throws Exception {
        browser.go("about:blank");
        browser.go(nodes.url(1) + "/" + view);
        await("sentence", "you need the role read");
        identify(token);
    }

    private static void identify(String token) {
        browser.element("token").clear();
        browser.element("token").sendKeys(token, Keys.ENTER);
    }

    private static void await(String id, String... parts) throws Exception {
        browser.await(id, parts);
    }

    private static void put(String path, String body, String... more) throws Exception {
        String[] headers = Stream.concat(Stream.of(AS_ADMIN), Stream.of(more)).toArray(String[]::new);
        assertThat(nodes.put(1, "/api/v1/" + path, body, headers).status()).isIn(200, 201);
    }

    private static String encoded(String name) {
        return URLEncoder.encode(name, UTF_8).replace("+", "%20");
    }
}
