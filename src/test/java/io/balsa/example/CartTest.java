package io.balsa.example;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import io.balsa.persistence.Applications;
import io.balsa.persistence.BalsaReadJournal;
import io.balsa.site.SitePages;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.ShardedDaemonProcess;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.jdbc.JdbcSession;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example of the page on persistence with the settings of that page. */
@Tag("long")
final class CartTest {
    private static final String DATABASE = "jdbc:h2:mem:cart";
    private static final String OF_THE_TEST = """
            pekko.actor.provider = cluster
            pekko.projection.jdbc.dialect = h2-dialect
            pekko.projection.jdbc.blocking-jdbc-dispatcher.thread-pool-executor.fixed-pool-size = 2
            """;

    record Session(Connection connection) implements JdbcSession {
        static Session open() {
            try {
                Connection connection = DriverManager.getConnection(DATABASE);
                connection.setAutoCommit(false);
                return new Session(connection);
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }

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

    @Test
    void cartsAndTheirProjectionContinueAfterARestart(@TempDir Path folder) throws Exception {
        try (Connection view = DriverManager.getConnection(DATABASE)) {
            view.createStatement().execute("CREATE TABLE sales (cart VARCHAR, item VARCHAR)");

            assertThat(run(folder, view, "tea")).containsExactly("tea");
            assertThat(run(folder, view, "rice")).containsExactly("tea", "rice");
            assertThat(sales(view)).containsExactly("rice", "tea");
        }
    }

    private static List<String> run(Path folder, Connection view, String item) throws Exception {
        String ofPage =
                SitePages.block("src/site/markdown/persistence.md", "hocon", 1).replace("com.shop", "io.balsa.example");
        ActorSystem<Void> system = Applications.start(folder, ConfigFactory.parseString(OF_THE_TEST + ofPage));
        try {
            PekkoApplications.join(List.of(system));
            Waiting.join(JdbcProjection.createTablesIfNotExists(Session::open, system));
            Cart.init(system);
            project(system, Session::open);
            Cart.Items items = Waiting.join(ClusterSharding.get(system)
                    .entityRefFor(Cart.TYPE, "ann")
                    .<Cart.Items>ask(to -> new Cart.Add(item, to), Waiting.LIMIT));
            Waiting.await("the view has the item", () -> sales(view).contains(item));
            return items.names();
        } finally {
            PekkoApplications.stop(system);
        }
    }

    private static void project(ActorSystem<?> system, Supplier<Session> sessions) {
        // begin projection
        ShardedDaemonProcess.get(system).init(ProjectionBehavior.Command.class, "sales", 4, part -> {
            var events = EventSourcedProvider.<Cart.Added>eventsBySlices(
                    system, BalsaReadJournal.IDENTIFIER, "Cart", 256 * part, 256 * part + 255);
            var id = ProjectionId.of("sales", "part-" + part);
            return ProjectionBehavior.create(JdbcProjection.exactlyOnce(
                    id, events, sessions, () -> JdbcHandler.fromFunction(Sales::insert), system));
        });
        // end projection
    }

    private static final class Sales {
        static void insert(Session session, EventEnvelope<Cart.Added> event) {
            try (PreparedStatement insert = session.connection().prepareStatement("INSERT INTO sales VALUES (?, ?)")) {
                insert.setString(1, event.persistenceId());
                insert.setString(2, event.event().item());
                insert.execute();
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private static List<String> sales(Connection view) throws SQLException {
        List<String> items = new ArrayList<>();
        try (ResultSet rows = view.createStatement().executeQuery("SELECT item FROM sales ORDER BY item")) {
            while (rows.next()) {
                items.add(rows.getString(1));
            }
        }
        return items;
    }
}
