package io.balsa.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.example.EventLog.Append;
import io.balsa.example.EventLog.Event;
import io.balsa.example.EventLog.Read;
import io.balsa.example.EventLogV2.GetHead;
import io.balsa.example.EventLogV2.Head;
import io.balsa.machine.SessionMachine.Origin;
import org.junit.jupiter.api.Test;

/** The unit tests of the machines on the page about state on disk. */
final class EventLogTest {
    @Test
    void theUpgradeKeepsTheEvents() {
        EventLogV2 log = new EventLogV2(); // runs version 1 at first
        assertThat(log.applyInTest(new Append("cart-7", "opened"), new Origin(1, 5_000, 0)))
                .isEqualTo(1);

        log.upgrade(2);

        assertThat(log.queryInTest(new GetHead("cart-7"))).isEqualTo(new Head(1, 5_000));
        assertThat(log.queryInTest(new Read("cart-7", 1))).containsExactly(new Event("opened", 5_000));
    }

    @Test
    void aReadStaysInItsStream() {
        EventLog log = new EventLog();
        log.applyInTest(new Append("cart", "first"));
        log.applyInTest(new Append("cart-7", "other"));
        assertThat(log.applyInTest(new Append("cart", "second"))).isEqualTo(2);

        assertThat(log.queryInTest(new Read("cart", 2))).containsExactly(new Event("second", 0));
    }

    @Test
    void aMachineOnBytesNeedsNoNodeEither() {
        SeenIds ids = new SeenIds();

        assertThat(ids.apply(1, new byte[] {7})).containsExactly(0);
        assertThat(ids.apply(2, new byte[] {7})).containsExactly(1);
        assertThat(ids.query(new byte[] {8})).containsExactly(0);
    }
}
