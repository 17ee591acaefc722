package io.balsa.schedule;

import io.balsa.client.FakeTransport;
import io.balsa.coordination.Coordination;
import java.time.Duration;

/** A process that uses a {@link FakeLeader}. */
record Program(FakeTransport transport, Coordination shared) implements AutoCloseable {
    static final Duration TIME_TO_LIVE = Duration.ofSeconds(2);

    /** How long a program trusts an answer, with the default drift of clocks. */
    static final Duration LIFETIME = TIME_TO_LIVE.multipliedBy(90).dividedBy(110);

    static Program of(FakeLeader leader) {
        FakeTransport transport = new FakeTransport(leader);
        return new Program(transport, Coordination.of(transport.connection(), TIME_TO_LIVE));
    }

    /** Cuts it off until about the moment at which it loses its session, or until the cluster has ended that too. */
    Duration cutOff(Run run) {
        Duration time = run.oneIn(2) ? LIFETIME.minusMillis(run.choose(12)) : TIME_TO_LIVE.plusMillis(100);
        transport.cutOff(time);
        return time;
    }

    @Override
    public void close() {
        shared.close();
        transport.connection().close();
    }
}
