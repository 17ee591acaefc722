package io.balsa.persistence;

import com.typesafe.config.Config;
import io.balsa.InternalApi;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.ReadJournalProvider;

/** The read journal {@code pekko.persistence.balsa.query}. */
@InternalApi
public final class QueryPlugin implements ReadJournalProvider {
    private final EventQueries queries;
    private final Persistence persistence;

    public QueryPlugin(ExtendedActorSystem system, Config settings, String path) {
        Section section = new Section(path, settings);
        section.requireUsable();
        this.persistence = Persistence.get(system);
        this.queries = new EventQueries(system, section.adapters(system));
    }

    @Override
    public BalsaScalaReadJournal scaladslReadJournal() {
        return new BalsaScalaReadJournal(queries, persistence);
    }

    @Override
    public BalsaReadJournal javadslReadJournal() {
        return new BalsaReadJournal(queries, persistence);
    }
}
