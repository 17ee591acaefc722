package io.balsa.persistence;

import com.typesafe.config.Config;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A table of Pekko's JDBC plug-in, with the names that the plug-in's settings give to it and to its columns. */
final class JdbcTable {
    private static final int ROWS_PER_FETCH = 100;

    private final SlickDatabase database;
    private final Config names;
    private final String quote;
    private final boolean exists;

    interface RowReader {
        void read(ResultSet row) throws SQLException;
    }

    JdbcTable(SlickDatabase database, Config names) {
        this.database = database;
        this.names = names;
        try (Connection connection = database.connect()) {
            DatabaseMetaData about = connection.getMetaData();
            String schema = names.getString("schemaName");
            this.quote = about.getIdentifierQuoteString().strip();
            try (ResultSet tables =
                    about.getTables(null, schema.isEmpty() ? null : schema, names.getString("tableName"), null)) {
                this.exists = tables.next();
            }
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    boolean exists() {
        return exists;
    }

    String name() {
        String schema = names.getString("schemaName");
        return (schema.isEmpty() ? "" : quoted(schema) + ".") + quoted(names.getString("tableName"));
    }

    /** Returns columns by the keys that they have in the settings. */
    String columns(String... keys) {
        return Stream.of(keys)
                .map(key -> name() + "." + quoted(names.getString("columnNames." + key)))
                .collect(Collectors.joining(", "));
    }

    private String quoted(String name) {
        return quote + (quote.isEmpty() ? name : name.replace(quote, quote + quote)) + quote;
    }

    /** Reads the rows of a query as they arrive. PostgreSQL's driver does so only in a transaction. */
    void query(String sql, List<String> parameters, RowReader reader) {
        try (Connection connection = database.connect()) {
            connection.setAutoCommit(false);
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                readAll(statement, parameters, reader);
            } finally {
                connection.rollback();
            }
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    private static void readAll(PreparedStatement statement, List<String> parameters, RowReader reader)
            throws SQLException {
        statement.setFetchSize(ROWS_PER_FETCH);
        for (int at = 0; at < parameters.size(); at++) {
            statement.setString(at + 1, parameters.get(at));
        }
        try (ResultSet rows = statement.executeQuery()) {
            while (rows.next()) {
                reader.read(rows);
            }
        }
    }

    private IllegalStateException failure(SQLException cause) {
        return new IllegalStateException(
                "cannot read the table " + names.getString("tableName") + " (" + cause.getMessage()
                        + "): check the settings of the JDBC plug-in, and run the import again",
                cause);
    }
}
