package io.balsa.it.persistence;

import io.balsa.coordination.Coordination;
import io.balsa.it.persistence.Account.Event;
import io.balsa.pekko.Balsa;
import io.balsa.persistence.BalsaReadJournal;
import io.balsa.persistence.projection.BalsaProjection;
import io.balsa.persistence.projection.View;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ShardedDaemonProcess;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;

/** A view in the key-value store: a digest of each account's events, and a count that all projections share. */
final class AccountDigests {
    private static final String MAP = "digests";
    private static final String COUNT = "all";

    private AccountDigests() {}

    static void start(ActorSystem<?> system) {
        ShardedDaemonProcess.get(system).init(ProjectionBehavior.Command.class, MAP, 4, part -> {
            var events = EventSourcedProvider.<Event>eventsBySlices(
                    system, BalsaReadJournal.IDENTIFIER, Account.TYPE, 256 * part, 256 * part + 255);
            return ProjectionBehavior.create(
                    BalsaProjection.exactlyOnce(ProjectionId.of(MAP, "part-" + part), events, AccountDigests::add));
        });
    }

    private static void add(View view, EventEnvelope<Event> envelope) {
        Event event = envelope.event();
        String account = MAP + "/" + envelope.persistenceId();
        Event applied = new Event(event.write(), event.part(), event.parts(), number(view, account));
        view.put(account, Long.toString(applied.digestAfter()));
        view.put(MAP + "/" + COUNT, Long.toString(number(view, MAP + "/" + COUNT) + 1));
    }

    private static long number(View view, String key) {
        return view.get(key).map(Long::parseLong).orElse(0L);
    }

    /** Returns whether the view is that of exactly these events. */
    static boolean equal(List<Row> journal, ActorSystem<?> system) {
        Map<String, String> expected = new HashMap<>(Map.of(COUNT, Integer.toString(journal.size())));
        journal.forEach(row ->
                expected.put(row.persistenceId(), Long.toString(row.event().digestAfter())));
        try (Coordination store = Coordination.of(Balsa.get(system))) {
            return store.map(MAP).entries().equals(expected);
        }
    }
}
