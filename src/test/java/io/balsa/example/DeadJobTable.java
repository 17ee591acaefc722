package io.balsa.example;

import io.balsa.client.Connection;
import io.balsa.example.WorkQueue.Dead;
import io.balsa.typed.Event;
import io.balsa.typed.EventSubscription;
import io.balsa.typed.TypedClient;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/** Writes each dead job of the work queue to a database exactly once. Its arguments are a JDBC URL and the nodes. */
public final class DeadJobTable {
    private static final Duration WAIT = Duration.ofMinutes(1);

    private DeadJobTable() {}

    public static void main(String[] args) throws SQLException {
        try (Connection cluster = Connection.open(args[1].split(",", -1));
                var database = DriverManager.getConnection(args[0])) {
            copy(TypedClient.of(cluster), database);
        }
    }

    // begin copy
    static void copy(TypedClient queue, java.sql.Connection database) throws SQLException {
        database.setAutoCommit(false);
        long position = storedPosition(database); // select position from reader; it begins as 0
        try (EventSubscription<Dead> events = queue.events("database", Dead.class, position)) {
            while (true) {
                List<Event<Dead>> next = events.next(WAIT).toCompletableFuture().join();
                position = write(next, position, database);
                events.confirm(position);
            }
        }
    }

    static long write(List<Event<Dead>> events, long stored, java.sql.Connection database) throws SQLException {
        long position = stored;
        for (Event<Dead> event : events) {
            Dead job = event.value();
            update(database, "update reader set position = ? where position = ?", event.position(), position);
            update(database, "insert into dead values (?, ?)", job.id(), job.task());
            database.commit();
            position = event.position();
        }
        return position;
    }
    // end copy

    private static long storedPosition(java.sql.Connection database) throws SQLException {
        try (PreparedStatement select = database.prepareStatement("select position from reader");
                ResultSet row = select.executeQuery()) {
            row.next();
            return row.getLong(1);
        }
    }

    /** Throws unless the statement changes one row. */
    private static void update(java.sql.Connection database, String sql, Object first, Object second)
            throws SQLException {
        try (PreparedStatement statement = database.prepareStatement(sql)) {
            statement.setObject(1, first);
            statement.setObject(2, second);
            if (statement.executeUpdate() != 1) {
                database.rollback();
                throw new SQLException("another process has moved the position: " + sql);
            }
        }
    }
}
