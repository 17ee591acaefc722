package io.balsa.role;

import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.voiceOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.ClientReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Something in the state machine expires at the first entry whose time has reached its expiry. When no client writes,
 * the leader appends an empty entry for it.
 */
@Tag("long")
final class ExpiryTest {
    /** Log time in ms. It begins with 0 when the first leader is elected. */
    private static final int EXPIRY = 200;

    private final ServerHarness server = new ServerHarness(3);
    private final TestProbe<ClientReply> client = server.kit().createTestProbe();
    private long logTime;

    @BeforeEach
    void lead() {
        server.lead();
        follow(2);
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void theLeaderAppendsOneEmptyEntryWhenSomethingExpires() {
        server.expireAt(EXPIRY);
        submit();
        follow(3);
        server.awaitApplied(3);
        beat(3, EXPIRY - 100);
        assertThat(newEntries()).as("before the expiry").allMatch(entry -> entry.time() < EXPIRY);

        beat(3, 2000);
        assertThat(newEntries()).as("while it is not committed").singleElement().satisfies(entry -> {
            assertThat(entry.payload()).isInstanceOf(Payload.NoOp.class);
            assertThat(entry.time()).isGreaterThanOrEqualTo(EXPIRY);
        });

        long last = lastIndex();
        follow(last);
        beat(last, 2000);
        assertThat(lastIndex()).as("after it was applied").isEqualTo(last);
    }

    @Test
    void withoutAnExpiryAnIdleLeaderAppendsNothing() {
        submit();
        follow(3);
        beat(3, 5000);

        assertThat(lastIndex()).isEqualTo(3);
    }

    @Test
    void aClientThatWritesInTimeMakesItNeedless() {
        server.expireAt(EXPIRY + 30);
        submit();
        follow(3);
        beat(3, EXPIRY);
        server.pass(60);
        submit();
        beat(3, 300);
        assertThat(lastIndex()).as("its entry is not committed yet").isEqualTo(4);

        follow(4);
        beat(4, 1000);
        assertThat(lastIndex()).isEqualTo(4);
    }

    @Test
    void somethingFarAwayCostsAnEntryAMinute() {
        beat(2, 480_000);
        server.expireAt(86_400_000);
        submit();
        follow(3);
        beat(3, 59_000);
        assertThat(lastIndex()).isEqualTo(3);

        beat(3, 1500);
        assertThat(lastIndex()).isEqualTo(4);
    }

    /** The next leader continues from the time of the last entry. Every leader here begins with a new process. */
    @ParameterizedTest
    @CsvSource({"0, 2000", "0, 3000", "0, 9900", "100000, 2000"})
    void aTimeToLiveEndsInTimeWhenTheLeaderChangesAgainAndAgain(int before, int eachLeads) {
        int ttl = 10_000;
        beat(2, before);
        server.expireAt(before + ttl);
        submit();
        int led = before == 0 ? eachLeads : ttl - 100;
        keepUp(led);
        while (logTime() < before + ttl && led <= 2 * ttl) {
            server.restart();
            server.lead();
            for (int left = eachLeads; left > 0 && logTime() < before + ttl; left -= 100) {
                keepUp(100);
                led += 100;
            }
        }

        assertThat(led)
                .as("ms with a leader; a fifth of twice the time is left for elections")
                .isBetween(ttl, 16_000);
    }

    /** Lets time pass while n2 takes every entry, and waits until the state machine has applied them. */
    private void keepUp(int millis) {
        for (int left = millis; left > 0; left -= 100) {
            long last = lastIndex();
            follow(last);
            server.awaitApplied(last);
            server.pass(100);
        }
        server.awaitDurable();
    }

    /** Returns the time of the newest entry that n2 was sent. */
    private long logTime() {
        newEntries().forEach(entry -> logTime = Math.max(logTime, entry.time()));
        return logTime;
    }

    private void submit() {
        Client receiver = new Client(client.getRef(), client.getRef());
        server.tell(new ClientRequest.Submit(
                new Target("test", "main"),
                1,
                receiver,
                0,
                0,
                0,
                new byte[][] {{1}},
                Optional.empty(),
                Optional.empty()));
    }

    /** Lets time pass while n2 answers each heartbeat. It has the log up to {@code match}. */
    private void beat(long match, int millis) {
        for (int left = millis; left > 0; left -= 200) {
            server.pass(Math.min(left, 200));
            follow(match);
        }
    }

    private void follow(long match) {
        server.awaitDurable();
        long term = server.term();
        EntryId last = new EntryId(match, term);
        server.tell(new AppendEntries.Response(voiceOf(N2), term, Long.MAX_VALUE, true, last, match, EntryId.NONE));
        server.status();
    }

    private long lastIndex() {
        return server.status().last().index();
    }

    /** Returns the different entries that n2 was sent since the last call. */
    private List<LogEntry> newEntries() {
        List<LogEntry> entries = new ArrayList<>();
        server.received(N2).stream()
                .filter(message -> message instanceof AppendEntries.Request request && request.block().length > 0)
                .forEach(message -> ((AppendEntries.Request) message).entries().forEach(entries::add));
        return entries.stream().distinct().toList();
    }
}
