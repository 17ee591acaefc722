package io.balsa.example;

import io.balsa.client.Connection;
import io.balsa.coordination.EventReader;
import io.balsa.example.WorkQueue.Dead;
import io.balsa.typed.TypedClient;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;

/** Writes each dead job of the work queue to a database exactly once. Its arguments are a JDBC URL and the nodes. */
public final class DeadJobTable {
    private DeadJobTable() {}

    public static void main(String[] args) throws SQLException {
        try (Connection cluster = Connection.open(args[1].split(",", -1));
                var database = DriverManager.getConnection(args[0]);
                EventReader reader = copy(TypedClient.of(cluster), database)) {
            reader.whenStopped().toCompletableFuture().join();
        }
    }

    // begin copy
    static EventReader copy(TypedClient queue, java.sql.Connection database) throws SQLException {
        database.setAutoCommit(false);
        AtomicReference<String> last = new AtomicReference<>();
        Callable<String> stored = () -> {
            database.rollback(); // what a failed attempt has left
            last.set(select(database, "select bookmark from reader")); // it begins as '0'
            return last.get();
        };
        return EventReader.start(queue, "database", Dead.class, stored, event -> {
            Dead job = event.value();
            update(database, "update reader set bookmark = ? where bookmark = ?", event.bookmark(), last.get());
            update(database, "insert into dead values (?, ?)", job.id(), job.task());
            database.commit();
            last.set(event.bookmark());
        });
    }
    // end copy

    private static String select(java.sql.Connection database, String sql) throws SQLException {
        try (PreparedStatement select = database.prepareStatement(sql);
                ResultSet row = select.executeQuery()) {
            row.next();
            return row.getString(1);
        }
    }

    /** Throws unless the statement changes one row. */
    private static void update(java.sql.Connection database, String sql, Object first, Object second)
            throws SQLException {
        try (PreparedStatement statement = database.prepareStatement(sql)) {
            statement.setObject(1, first);
            statement.setObject(2, second);
            if (statement.executeUpdate() != 1) {
                throw new SQLException("another process has moved the bookmark: " + sql);
            }
        }
    }
}
