package io.balsa.peers.application;

import io.balsa.persistence.projection.BalsaProjection;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.persistence.jdbc.db.SlickExtension;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.projection.Projection;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.EventEnvelope;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.projection.jdbc.JdbcSession;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;

/** Projections that count the events of each entity exactly once, in the store of their journal. */
final class Projections {
    private static final String COUNT =
            "insert into counts values (?, 1) on conflict (id) do update set events = counts.events + 1";

    private Projections() {}

    private record Session(Connection connection) implements JdbcSession {
        @Override
        public <R> R withConnection(Function<Connection, R> work) throws Exception {
            return work.apply(connection);
        }

        @Override
        public void commit() throws SQLException {
            connection.commit();
        }

        @Override
        public void rollback() throws SQLException {
            connection.rollback();
        }

        @Override
        public void close() throws SQLException {
            connection.close();
        }
    }

    /** Each name begins with the first event that has the tag. */
    static Projection<EventEnvelope<Event>> counting(String name, String tag, ActorSystem<?> system) {
        String queries = system.settings().config().getString("read-journal");
        SourceProvider<Offset, EventEnvelope<Event>> events = EventSourcedProvider.eventsByTag(system, queries, tag);
        ProjectionId id = ProjectionId.of(name, tag);
        if (!queries.startsWith("jdbc")) {
            return BalsaProjection.exactlyOnce(id, events, (view, event) -> {
                String key = name + "/" + event.persistenceId();
                view.put(key, Long.toString(view.get(key).map(Long::parseLong).orElse(0L) + 1));
            });
        }
        createTables(system);
        BiConsumer<Session, EventEnvelope<Event>> counting =
                (session, event) -> count(session, name + event.persistenceId());
        return JdbcProjection.exactlyOnce(
                id, events, () -> open(system), () -> JdbcHandler.fromFunction(counting), system);
    }

    private static void createTables(ActorSystem<?> system) {
        JdbcProjection.createTablesIfNotExists(() -> open(system), system)
                .toCompletableFuture()
                .join();
        try (Connection connection = open(system).connection();
                Statement sql = connection.createStatement()) {
            sql.execute("create table if not exists counts (id varchar primary key, events bigint)");
            connection.commit();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void count(Session session, String id) {
        try (PreparedStatement count = session.connection().prepareStatement(COUNT)) {
            count.setString(1, id);
            count.execute();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Takes a connection from the journal's pool. */
    private static Session open(ActorSystem<?> system) {
        var pool = system.classicSystem()
                .registerExtension(SlickExtension.lookup())
                .database(system.settings().config().getConfig("jdbc-journal"));
        try {
            Connection connection = pool.database().source().createConnection();
            connection.setAutoCommit(false);
            return new Session(connection);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
