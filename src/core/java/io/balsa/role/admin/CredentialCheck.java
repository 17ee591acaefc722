package io.balsa.role.admin;

import io.balsa.InternalApi;
import io.balsa.measure.Measures;
import io.balsa.model.NodeId;
import io.balsa.protocol.reply.Alarm;
import io.balsa.threads.QueuedLogger;
import io.balsa.tls.CredentialAlarms;
import io.balsa.tls.CredentialFiles;
import io.balsa.tls.keys.CertificateEnd;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;

/**
 * Checks the certificates and tokens of a node every second, and raises their alarms. So the node loads or refuses a
 * changed file even while no new connection makes it read the file. The actor reads files, and needs a dispatcher that
 * may block.
 */
@InternalApi
public final class CredentialCheck {
    private static final Logger LOG = QueuedLogger.of(CredentialCheck.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration SHORTEST_SILENCE = Duration.ofMinutes(1);
    private static final Duration LONGEST_SILENCE = Duration.ofHours(1);

    private final NodeId node;
    private final Path folder;
    private final CredentialFiles files;
    private final Measures measures;
    private final Consumer<List<Alarm>> alarms;
    private final InstantSource clock;
    private Instant remindedAt;
    private boolean hasFailedToSave;

    /** The only message of the actor. */
    public enum Tick {
        DUE
    }

    /**
     * @param folder the data folder of the node
     * @param alarms receives, after each check, all alarms that are raised
     */
    public CredentialCheck(
            NodeId node,
            Path folder,
            CredentialFiles files,
            Measures measures,
            Consumer<List<Alarm>> alarms,
            InstantSource clock) {
        this.node = node;
        this.folder = folder;
        this.files = files;
        this.measures = measures;
        this.alarms = alarms;
        this.clock = clock;
        this.remindedAt = clock.instant();
    }

    /** Returns the actor that runs this check. */
    public Behavior<Tick> behavior() {
        return Behaviors.withTimers(timers -> {
            timers.startSingleTimer(Tick.DUE, Duration.ZERO);
            return Behaviors.receive((context, tick) -> {
                run();
                timers.startSingleTimer(Tick.DUE, INTERVAL);
                return Behaviors.same();
            });
        });
    }

    /** Checks the files once. The replica logs when an alarm begins and ends; this method logs reminders in between. */
    public void run() {
        Instant now = clock.instant();
        List<CertificateEnd> certificates = files.certificates();
        List<Alarm> raised = CredentialAlarms.of(certificates, files.refusals(), now);
        measures.certificateEnds(certificates.stream()
                .collect(Collectors.toMap(one -> one.use().label(), CertificateEnd::until, CredentialCheck::earlier)));
        measures.secrets(files.secrets());
        alarms.accept(raised);
        saveKnownKeys();
        if (raised.isEmpty()) {
            remindedAt = now;
        } else if (Duration.between(remindedAt, now).abs().compareTo(silence(certificates, now)) >= 0) {
            remindedAt = now;
            raised.forEach(alarm -> LOG.warn(
                    "{} still has the alarm {}: {}; {}", node, alarm.name(), alarm.problem(), alarm.nextStep()));
        }
    }

    private void saveKnownKeys() {
        try {
            files.saveKnownKeys(folder);
            hasFailedToSave = false;
        } catch (IOException failure) {
            if (!hasFailedToSave) {
                LOG.warn("{} cannot note its keys in {}, and keeps trying: {}", node, folder, failure.toString());
            }
            hasFailedToSave = true;
        }
    }

    private static Instant earlier(Instant one, Instant other) {
        return one.isBefore(other) ? one : other;
    }

    /**
     * Returns the pause between two reminders in the log. It is a tenth of the time until, or since, the nearest expiry
     * of a certificate, so reminders are most frequent around the expiry.
     */
    private static Duration silence(List<CertificateEnd> certificates, Instant now) {
        Stream<Duration> tenths = certificates.stream()
                .map(one -> Duration.between(now, one.until()).abs().dividedBy(10));
        Duration shortest = Stream.concat(tenths, Stream.of(LONGEST_SILENCE))
                .min(Comparator.naturalOrder())
                .orElseThrow();
        return shortest.compareTo(SHORTEST_SILENCE) < 0 ? SHORTEST_SILENCE : shortest;
    }
}
