package io.balsa.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.example.Auction.Bid;
import io.balsa.example.Auction.Open;
import io.balsa.example.Auction.Sold;
import io.balsa.testkit.MachineTestKit;
import io.balsa.testkit.Simulation;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class AuctionTest {
    private static final Instant END = Instant.parse("2030-05-01T20:00:00Z");

    @Test
    void anAuctionEndsAtItsDate() {
        MachineTestKit<Auction> kit = MachineTestKit.of(Auction::new);
        kit.setDate(Instant.parse("2030-05-01T19:00:00Z"));
        kit.runCommand(new Open(Instant.parse("2030-05-01T20:00:00Z")));
        assertThat(kit.runCommand(new Bid(10))).isTrue();

        kit.timePasses(Duration.ofHours(1));
        assertThat(kit.runCommand(new Bid(20))).isFalse();
        assertThat(kit.events()).containsExactly(new Sold(10));
        assertThatThrownBy(() -> kit.setDate(END.minusMillis(1))).hasMessageContaining("never goes back");
    }

    @Test
    void aTimerIsNeverEarlyByAPartOfAMillisecond() {
        MachineTestKit<Auction> kit = MachineTestKit.of(Auction::new);
        kit.runCommand(new Open(END.plusNanos(1)));
        kit.restart();
        kit.setDate(END);
        assertThat(kit.events()).isEmpty();

        kit.setDate(END.plusMillis(1));
        assertThat(kit.events()).hasSize(1);
    }

    @Test
    @Tag("long")
    void aSimulationLeapsToTheDatesOfTheTimers() {
        Simulation.Report report = Simulation.of(Auction::new)
                .date(END)
                .commands(random -> new Open(END.plus(Duration.ofDays(random.nextInt(1, 1000)))))
                .commands(random -> new Bid(random.nextInt(100)))
                .seeds(3)
                .run();

        assertThat(report.events()).isPositive();
    }
}
