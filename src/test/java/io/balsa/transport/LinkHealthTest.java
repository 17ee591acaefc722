package io.balsa.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.transport.LinkHealth.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** One tick is a second. */
final class LinkHealthTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final LinkHealth health = new LinkHealth();
    private long now;
    private long used;
    private boolean onlyAsks;
    private OptionalLong answered = OptionalLong.empty();

    @Test
    void theFirstHandshakeIsNeverInterrupted() {
        assertThat(IntStream.range(0, 500).mapToObj(tick -> use())).containsOnly(Verdict.KEEP);
    }

    @Test
    void aLinkInUseThatGetsNoAnswersIsDialledAgainAfterThreeTicks() {
        answer();

        assertThat(ticksUntilRedial()).isEqualTo(3);
    }

    @Test
    void aProcessThatAcceptsConnectionsAtOnceGetsTwiceAsLongEachTime() {
        answer();

        assertThat(IntStream.range(0, 7).map(round -> {
                    int ticks = ticksUntilRedial();
                    health.redialled();
                    health.connected();
                    return ticks;
                }))
                .containsExactly(3, 6, 12, 24, 48, 60, 60);
    }

    /** With TLS a connection needs several round trips after it is open. */
    @Test
    void connectionsThatOpenSlowlyAndGetNoAnswerGetTwiceAsLongEachTime() {
        answer();

        assertThat(IntStream.range(0, 5).map(round -> {
                    int ticks = ticksUntilRedial();
                    health.redialled();
                    IntStream.range(0, 5).forEach(tick -> use());
                    health.connected();
                    return ticks;
                }))
                .containsExactly(3, 3, 6, 12, 24);
    }

    @Test
    void aPartitionCountsForLittleWhenTheOtherSideConnectsFirst() {
        answer();
        ticksUntilRedial();
        health.redialled();
        IntStream.range(0, 30).forEach(tick -> use());
        answer();

        assertThat(ticksUntilRedial()).isEqualTo(6);
    }

    @Test
    void aPartitionDoesNotMakeTheNextOneLastLonger() {
        answer();
        ticksUntilRedial();
        health.redialled();
        IntStream.range(0, 30).forEach(tick -> use());
        health.connected();
        answer();

        assertThat(ticksUntilRedial()).isEqualTo(3);
    }

    @Test
    void aSlowAnswerMakesThePatienceLongerForAWhile() {
        answer();
        IntStream.range(0, 5).forEach(tick -> use());
        answer();
        assertThat(ticksUntilRedial()).isEqualTo(6);

        IntStream.range(0, 200).forEach(tick -> answer());

        assertThat(ticksUntilRedial()).isEqualTo(3);
    }

    @Test
    void aProcessThatOnlyAsksForAHandshakeIsDialledAgainWhenArteryWouldGiveUp() {
        onlyAsks = true;
        List<Verdict> verdicts = new ArrayList<>();
        for (int tick = 0; tick < LinkHealth.LONGEST_HANDSHAKE; tick++) {
            answered = OptionalLong.of(now + SECOND);
            verdicts.add(use());
        }

        assertThat(verdicts).containsOnlyOnce(Verdict.REDIAL).endsWith(Verdict.REDIAL);
        health.connected();
        assertThat(use()).isEqualTo(Verdict.KEEP);
    }

    /** Artery's twenty requests are fewer than twenty repetitions. */
    @Test
    void aProcessThatHasGivenUpItsHandshakeIsDialledAgainAlthoughNothingIsSentToIt() {
        onlyAsks = true;
        for (int tick = 0; tick < LinkHealth.LONGEST_HANDSHAKE - 2; tick++) {
            answered = OptionalLong.of(now + SECOND);
            tick();
        }
        onlyAsks = false;
        answered = OptionalLong.empty();

        assertThat(List.of(tick(), tick())).containsExactly(Verdict.KEEP, Verdict.REDIAL);
    }

    @Test
    void anUnusedLinkIsPingedAndThenForgotten() {
        answer();

        assertThat(IntStream.range(0, LinkHealth.FORGET_AFTER).mapToObj(tick -> tick()))
                .filteredOn(verdict -> verdict != Verdict.KEEP)
                .containsExactly(Verdict.PING, Verdict.PING, Verdict.PING, Verdict.FORGET);
    }

    private int ticksUntilRedial() {
        int ticks = 1;
        while (use() != Verdict.REDIAL && ticks < 1000) {
            ticks++;
        }
        return ticks;
    }

    private void answer() {
        answered = OptionalLong.of(now + SECOND);
        use();
    }

    private Verdict use() {
        used = now + SECOND;
        return tick();
    }

    private Verdict tick() {
        now += SECOND;
        return health.tick(used, answered, onlyAsks);
    }
}
