package io.balsa.sim.sets;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.sim.sets.Jobs.Note;
import io.balsa.typed.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What all programs have done in the typed set, and the database into which its elected reader writes the notes. */
final class JobHistory {
    /** Both {@link Jobs.Add} and {@link Jobs.Take}. */
    final Calls commands = new Calls();

    /** The job that each taker was given. */
    final Map<Long, Long> taken = new TreeMap<>();

    /** For each shard, the most notes that any reply has shown. */
    final long[] shown = new long[SetRun.JOBS.count()];

    /** The client or the session that has added each job. */
    final Map<Long, Object> senders = new HashMap<>();

    private final Map<Line, Long> newestJobs = new HashMap<>();
    private final long[] written = new long[SetRun.JOBS.count()];
    private final List<Note> notes = new ArrayList<>();
    private String bookmark = "0";

    private record Line(Object sender, int shard) {}

    String bookmark() {
        return bookmark;
    }

    void write(Event<Note> event) {
        assertThat(event.value().number())
                .as("each event of shard %s comes once and in order", event.shard())
                .isEqualTo(++written[event.shard()]);
        long call = event.value().call();
        if (senders.containsKey(call)) {
            Line line = new Line(senders.get(call), event.shard());
            assertThat(call)
                    .as("a shard applies the commands of one client in the order in which it has sent them")
                    .isGreaterThan(newestJobs.getOrDefault(line, 0L));
            newestJobs.put(line, call);
        }
        notes.add(event.value());
        bookmark = event.bookmark();
    }

    boolean hasNotes(long count) {
        return notes.size() == count;
    }

    /** The database must have all notes by now. */
    void check() {
        commands.requireExplained("jobs", notes.stream().map(Note::call).toList());
        assertThat(notes)
                .as("a taker is told the job that it has got")
                .allMatch(note -> taken.getOrDefault(note.call(), note.job()) == note.job());
    }
}
