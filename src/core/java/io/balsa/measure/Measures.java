package io.balsa.measure;

import io.balsa.InternalApi;
import io.balsa.model.EffectReport;
import io.balsa.model.SecretReport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** The measurements of one node. Any thread may add values and read them. */
@InternalApi
public final class Measures {
    /** The reason in {@link #refused} for messages that {@code PeerAdmission} does not admit. */
    public static final String NOT_ADMITTED = "NOT_ADMITTED";

    /**
     * Buckets for durations in nanoseconds, from the sync of a disk with a cache to a delay that causes an election.
     */
    private static final long[] DURATIONS = LongStream.of(
                    100,
                    250,
                    500,
                    1_000,
                    2_500,
                    5_000,
                    10_000,
                    25_000,
                    50_000,
                    100_000,
                    250_000,
                    500_000,
                    1_000_000,
                    2_500_000,
                    10_000_000)
            .map(TimeUnit.MICROSECONDS::toNanos)
            .toArray();

    private static final long[] SIZES = {1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 4096, 16_384};

    /** Smallest number of values for a useful mean. */
    private static final int ENOUGH_FOR_MEAN = 3;

    private final Histogram syncs = new Histogram(DURATIONS);
    private final Histogram batches = new Histogram(SIZES);
    private final Histogram commits = new Histogram(DURATIONS);
    private final LongAdder committed = new LongAdder();
    private final RecentStats lastMinutes = new RecentStats(Duration.ofMinutes(1));
    private final RecentStats lastSeconds = new RecentStats(Duration.ofSeconds(5));
    private final LabelledCounter<Class<?>> sent = new LabelledCounter<>();
    private final LabelledCounter<Class<?>> received = new LabelledCounter<>();
    private final LabelledCounter<String> refused = new LabelledCounter<>();
    private final TimerDelays timers = new TimerDelays();
    private volatile Map<String, Instant> certificateEnds = Map.of();
    private volatile Optional<SecretReport> secrets = Optional.empty();
    private volatile List<EffectReport> effects = List.of();
    private volatile long fullSince;
    private volatile boolean full;
    private final StallTimer syncProgress = new StallTimer();
    private volatile Supplier<Duration> diskWait = () -> Duration.ZERO;

    /**
     * Recent values.
     *
     * @param count number of values
     * @param mean mean value in nanoseconds
     * @param largest largest value in nanoseconds
     */
    public record Recent(long count, long mean, long largest) {}

    /**
     * Records a sync of the log.
     *
     * @param now monotonic time at its end, in nanoseconds
     * @param took duration in nanoseconds
     * @param entries number of entries that it made durable
     */
    public void synced(long now, long took, long entries) {
        syncs.add(took);
        batches.add(entries);
        lastMinutes.add(now, took);
        lastSeconds.add(now, took);
    }

    /**
     * Records that a client's request to this leader was committed.
     *
     * @param took time since it was appended, in nanoseconds
     */
    public void committed(long took) {
        commits.add(took);
    }

    /** Counts committed entries that this leader has appended itself. */
    public void committedEntries(long count) {
        committed.add(count);
    }

    /** Returns how many entries this node has appended as leader and committed since its start. */
    public long committedEntries() {
        return committed.sum();
    }

    /**
     * Records whether the disk has room for the log.
     *
     * @param now monotonic time in nanoseconds
     */
    public void noteRoom(long now, boolean enough) {
        fullSince = now;
        full = !enough;
    }

    /** Returns the messages sent to other nodes by type, including lost ones. */
    public LabelledCounter<Class<?>> sent() {
        return sent;
    }

    /** Returns the messages received from other nodes by type, including refused ones. */
    public LabelledCounter<Class<?>> received() {
        return received;
    }

    /** Returns the requests and messages that this node has refused, by reason. */
    public LabelledCounter<String> refused() {
        return refused;
    }

    /** Returns how late the timers of this process fire. */
    @InternalApi
    public TimerDelays timers() {
        return timers;
    }

    /** Returns the timer for entries that wait for the disk. */
    public StallTimer syncProgress() {
        return syncProgress;
    }

    /** Sets the source of {@link #diskWait}. */
    @InternalApi
    public void watchDisk(Supplier<Duration> longestWait) {
        diskWait = longestWait;
    }

    /** Returns for how long the oldest unfinished write or sync has been waiting for the disk. */
    @InternalApi
    public Duration diskWait() {
        return diskWait.get();
    }

    /** Returns the durations of syncs of the log, in nanoseconds. */
    public Histogram syncs() {
        return syncs;
    }

    /** Returns the numbers of entries per sync. */
    public Histogram batches() {
        return batches;
    }

    /** Returns the times until clients' requests were committed, in nanoseconds. */
    public Histogram commits() {
        return commits;
    }

    /**
     * Returns the durations of syncs in the last one to two minutes, or in the last seconds if they have become slower.
     * The largest may be one that has not ended.
     *
     * @param now monotonic time in nanoseconds
     */
    public Recent recentSyncs(long now) {
        Recent minutes = lastMinutes.read(now);
        Recent seconds = lastSeconds.read(now);
        boolean slower = seconds.count() >= ENOUGH_FOR_MEAN && seconds.mean() > minutes.mean();
        Recent ended = slower ? seconds : minutes;
        return new Recent(
                ended.count(),
                ended.mean(),
                Math.max(ended.largest(), diskWait().toNanos()));
    }

    /**
     * Returns for how many milliseconds the disk has been full; -1 when it has room.
     *
     * @param now monotonic time in nanoseconds
     */
    public long fullMillis(long now) {
        return full ? Duration.ofNanos(now - fullSince).toMillis() : -1;
    }

    /** Notes the earliest end of the certificates of each use. */
    @InternalApi
    public void certificateEnds(Map<String, Instant> ends) {
        certificateEnds = ends;
    }

    /** Returns the earliest end of the certificates of a use; empty if the node has none. */
    @InternalApi
    public Optional<Instant> certificateEnd(String use) {
        return Optional.ofNullable(certificateEnds.get(use));
    }

    /** Notes the shared secrets of the node. */
    @InternalApi
    public void secrets(Optional<SecretReport> report) {
        secrets = report;
    }

    /** Returns the shared secrets of the node; empty if it has none, and in a shard. */
    @InternalApi
    public Optional<SecretReport> secrets() {
        return secrets;
    }

    /** Sets the reports of the typed state machines. */
    @InternalApi
    public void effects(List<EffectReport> reports) {
        effects = reports;
    }

    /** Returns the reports of the typed state machines, which are up to a second old. */
    @InternalApi
    public List<EffectReport> effects() {
        return effects;
    }
}
