package io.balsa.persistence;

import com.typesafe.config.Config;
import io.balsa.InternalApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;

/** The journal {@code pekko.persistence.balsa.journal}. */
@InternalApi
public final class JournalPlugin extends AsyncWriteJournal {
    private final Events events = new Events(context().system());
    private final Section section;

    public JournalPlugin(Config settings, String path) {
        section = new Section(path, settings);
    }

    /** A failure of the constructor would reach an entity only as a timeout. */
    private Events events() {
        section.requireUsable();
        return events;
    }

    @Override
    public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> messages) {
        List<List<PersistentRepr>> writes = new ArrayList<>();
        messages.forEach(write -> writes.add(CollectionConverters.asJava(write.payload())));
        return Stages.future(events().write(writes).thenApply(rejections -> rejections));
    }

    @Override
    public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
        return Stages.future(events().delete(persistenceId, toSequenceNr));
    }

    @Override
    public Future<Void> doAsyncReplayMessages(
            String persistenceId, long fromSequenceNr, long toSequenceNr, long max, Consumer<PersistentRepr> actor) {
        return Stages.future(events().replay(persistenceId, fromSequenceNr, toSequenceNr, max, actor));
    }

    @Override
    public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
        return Stages.future(events().highest(persistenceId, fromSequenceNr));
    }
}
