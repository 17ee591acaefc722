package io.balsa.role.admin;

import io.balsa.InternalApi;
import io.balsa.dispatch.ActorLog;
import io.balsa.measure.Measures;
import io.balsa.measure.TimerDelays;
import io.balsa.model.NodeId;
import io.balsa.protocol.reply.Alarm;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Finds out whether the process is short of CPU, by how late a timer fires. That shows a limit of its
 * container, other programs on its host, and pauses of the JVM alike.
 *
 * <p>The intervals are random. A container gets its time in periods of 100 ms, and a regular timer would fall into step
 * with them and seldom be late.
 */
@InternalApi
public final class ProcessorCheck extends AbstractBehavior<ProcessorCheck.Tick> {
    private static final Duration SHORTEST = Duration.ofMillis(100);
    private static final Duration LONGEST = Duration.ofMillis(300);
    private static final Duration BETWEEN_WARNINGS = Duration.ofMinutes(5);

    private final TimerScheduler<Tick> timers;
    private final NodeId node;
    private final Measures measures;
    private final LongSupplier nanos;
    private final RandomGenerator random;
    private long due;
    private long quietUntil;

    /** The only message of this actor. */
    public enum Tick {
        DUE
    }

    private ProcessorCheck(
            ActorContext<Tick> context,
            TimerScheduler<Tick> timers,
            NodeId node,
            Measures measures,
            LongSupplier nanos,
            RandomGenerator random) {
        super(context);
        context.setLoggerName(ProcessorCheck.class);
        this.timers = timers;
        this.node = node;
        this.measures = measures;
        this.nanos = nanos;
        this.random = random;
        this.quietUntil = nanos.getAsLong();
        arm();
    }

    /** @param nanos the server's monotonic clock */
    public static Behavior<Tick> create(NodeId node, Measures measures, LongSupplier nanos, RandomGenerator random) {
        return Behaviors.setup(context ->
                Behaviors.withTimers(timers -> new ProcessorCheck(context, timers, node, measures, nanos, random)));
    }

    @Override
    public Receive<Tick> createReceive() {
        return newReceiveBuilder().onMessageEquals(Tick.DUE, this::onTick).build();
    }

    private Behavior<Tick> onTick() {
        long now = nanos.getAsLong();
        measures.timers().fired(now, Math.max(0, now - due));
        if (now - quietUntil >= 0) {
            shortage(measures, now).ifPresent(shortage -> warn(shortage, now));
        }
        arm();
        return this;
    }

    private void warn(Alarm shortage, long now) {
        quietUntil = now + BETWEEN_WARNINGS.toNanos();
        ActorLog.always(getContext().getLog()).warn("{}: {}; {}", node, shortage.problem(), shortage.nextStep());
    }

    /** Describes the shortage of processor time, if there is one now. */
    static Optional<Alarm> shortage(Measures measures, long now) {
        TimerDelays delays = measures.timers();
        return delays.shortagePercent(now)
                .map(percent -> new Alarm(
                        "short-of-cpu",
                        false,
                        "it is short of CPU: " + percent + " % of its recent timers were late, by up to "
                                + delays.longest(now).toMillis() + " ms",
                        "raise its CPU limit, or move other programs off its host; if its heap is nearly full,"
                                + " give it more"));
    }

    private void arm() {
        long wait = random.nextLong(SHORTEST.toNanos(), LONGEST.toNanos());
        due = nanos.getAsLong() + wait;
        timers.startSingleTimer(Tick.DUE, Duration.ofNanos(wait));
    }
}
