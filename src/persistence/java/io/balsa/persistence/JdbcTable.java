package io.balsa.persistence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A table of Pekko's JDBC plug-in, with the names that the plug-in's settings give to it and to its columns. */
final class JdbcTable {
    private static final int ROWS_PER_FETCH = 100;

    /** The states for a missing table of PostgreSQL, MariaDB and MySQL, H2, and SQL Server. */
    private static final Set<String> NO_TABLE = Set.of("42P01", "42S02", "42S03", "42S04", "90079", "S0002");

    private static final int NO_TABLE_OF_ORACLE = 942;

    /** The plug-in 1.1 has no settings for the columns that 2.0 adds to the table of tags. */
    private static final Config OF_2_0 = ConfigFactory.parseString(
            "columnNames { persistenceId = persistence_id, sequenceNumber = sequence_number }");

    private final SlickDatabase database;
    private final Config section;
    private final Config names;
    private final String quote;

    interface RowReader {
        void read(ResultSet row) throws SQLException;
    }

    /** @param key the table's name in the section of the plug-in */
    JdbcTable(SlickDatabase database, Config section, String key) {
        this.database = database;
        this.section = section;
        this.names = section.getConfig("tables." + key).withFallback(OF_2_0);
        try (Connection connection = database.connect()) {
            this.quote = connection.getMetaData().getIdentifierQuoteString().strip();
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    SlickDatabase database() {
        return database;
    }

    Config section() {
        return section;
    }

    /**
     * Returns a table of another section in the database and the schema of this one. A schema that the other section
     * names has priority.
     */
    JdbcTable neighbor(Config other, String key) {
        String setting = "tables." + key + ".schemaName";
        String schema = other.getString(setting).isEmpty() ? schema() : other.getString(setting);
        return new JdbcTable(database, other.withValue(setting, ConfigValueFactory.fromAnyRef(schema)), key);
    }

    /** A name without a schema may also mean a table in a later schema of PostgreSQL's search path. */
    private String schema() {
        if (!names.getString("schemaName").isEmpty()) {
            return names.getString("schemaName");
        }
        try (Connection connection = database.connect()) {
            String current = Objects.requireNonNullElse(connection.getSchema(), "");
            try (ResultSet found = connection.getMetaData().getTables(null, current, tableName(), null)) {
                return found.next() ? current : "";
            }
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    /** Lets the database resolve the name, as it does for the plug-in. A table that is forbidden is a failure. */
    boolean exists() {
        return selects(
                "1", refusal -> NO_TABLE.contains(stateOf(refusal)) || refusal.getErrorCode() == NO_TABLE_OF_ORACLE);
    }

    /**
     * Returns whether the table and these columns exist, and this account may read them. PostgreSQL forbids only what
     * exists, so that is a failure. MariaDB's refusal does not tell a forbidden table from a missing one.
     */
    boolean hasReadable(String... keys) {
        return selects(columns(keys), refusal -> stateOf(refusal).matches("(?!42501)42...|90079|S000."));
    }

    private static String stateOf(SQLException refusal) {
        return Objects.requireNonNullElse(refusal.getSQLState(), "");
    }

    private boolean selects(String columns, Predicate<SQLException> meansNo) {
        try {
            run("select " + columns + " from " + name() + " where 1 = 0", List.of(), _ -> {});
            return true;
        } catch (SQLException refusal) {
            if (meansNo.test(refusal)) {
                return false;
            }
            throw failure(refusal);
        }
    }

    /** Returns the number of rows in which a column is null. */
    long countNulls(String key) {
        long[] count = {0};
        String sql = "select count(*) from " + name() + " where " + columns(key) + " is null";
        query(sql, List.of(), row -> count[0] = row.getLong(1));
        return count[0];
    }

    String name() {
        String schema = names.getString("schemaName");
        return (schema.isEmpty() ? "" : quoted(schema) + ".") + quoted(tableName());
    }

    private String tableName() {
        return names.getString("tableName");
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

    /** Reads the rows of a query as they arrive. */
    void query(String sql, List<String> parameters, RowReader reader) {
        try {
            run(sql, parameters, reader);
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    /** PostgreSQL's driver streams rows only in a transaction, and MySQL's only with the lowest fetch size. */
    private void run(String sql, List<String> parameters, RowReader reader) throws SQLException {
        try (Connection connection = database.connect()) {
            boolean isMySql = connection.getMetaData().getDriverName().startsWith("MySQL Connector");
            connection.setAutoCommit(false);
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                statement.setFetchSize(isMySql ? Integer.MIN_VALUE : ROWS_PER_FETCH);
                readAll(statement, parameters, reader);
            } finally {
                connection.rollback();
            }
        }
    }

    private static void readAll(PreparedStatement statement, List<String> parameters, RowReader reader)
            throws SQLException {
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
                "cannot read the table " + tableName() + " (" + cause.getMessage()
                        + "): check the settings of the JDBC plug-in, and run the import again",
                cause);
    }
}
