package io.balsa.shard;

import io.balsa.config.Settings;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Pulse;
import io.balsa.role.peer.LinkDelay;
import io.balsa.role.time.ElectionTimeout;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/** Measures the link to another node, and that node's clock, by its pulses. One thread writes it. */
final class PulseContact implements Pulse.Contact {

    /** A pulse that is late makes its clock seem behind, so the best of so many counts. */
    private static final int CLOCK_SAMPLES = 12;

    private final Settings.Timing timing;
    private final LinkDelay measured;
    private final Deque<Long> offsets = new ArrayDeque<>();
    private volatile Figures figures;

    private record Figures(
            long heardAt, long delay, long latestDelay, long announcedDelay, long clockOffset, boolean isOneWay) {}

    PulseContact(Settings.Timing timing, long now) {
        this.timing = timing;
        this.measured = new LinkDelay(timing, now);
        this.figures = new Figures(now, 0, 0, 0, 0, false);
    }

    Hello.Stamp stamp(long now, Duration next, long majorityDelay) {
        return measured.stamp(now, next, majorityDelay);
    }

    void onPulse(Pulse pulse, long now) {
        measured.onHello(pulse.stamp(), now);
        offsets.add(pulse.wallMillis() - TimeUnit.NANOSECONDS.toMillis(now));
        if (offsets.size() > CLOCK_SAMPLES) {
            offsets.remove();
        }
        figures = new Figures(
                now,
                measured.nanos(),
                measured.latestNanos(),
                measured.announced(),
                Collections.max(offsets),
                measured.isOneWay());
    }

    /** Whether the node has sent no pulse for the shortest election timeout that its delay allows (decision 14). */
    boolean isOverdue(long now) {
        return now - heardAt()
                >= ElectionTimeout.forDelay(timing, Math.max(delay(), announcedDelay()))
                        .min()
                        .toNanos();
    }

    @Override
    public long heardAt() {
        return figures.heardAt();
    }

    @Override
    public long delay() {
        return figures.delay();
    }

    @Override
    public long latestDelay() {
        return figures.latestDelay();
    }

    @Override
    public long announcedDelay() {
        return figures.announcedDelay();
    }

    @Override
    public long clockOffset() {
        return figures.clockOffset();
    }

    @Override
    public boolean isOneWay() {
        return figures.isOneWay();
    }
}
