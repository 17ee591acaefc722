package io.balsa.persistence;

import io.balsa.persistence.machine.Entry.Payload;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;

/** Reads the columns that the tables of the JDBC plug-in have in common. */
final class JdbcRows {
    private JdbcRows() {}

    /** Reads the serializer, the manifest and the bytes, from a column on. */
    static Payload payload(ResultSet row, int column) throws SQLException {
        return new Payload(
                row.getInt(column),
                text(row, column + 1),
                Objects.requireNonNullElse(row.getBytes(column + 2), new byte[0]));
    }

    static String[] metadataColumns() {
        return new String[] {"metaSerId", "metaSerManifest", "metaPayload"};
    }

    static Optional<Payload> metadata(ResultSet row, int column) throws SQLException {
        if (row.getObject(column) == null) {
            return Optional.empty();
        }
        Payload metadata = payload(row, column);
        return row.wasNull() ? Optional.empty() : Optional.of(metadata);
    }

    /** Oracle stores an empty text as null. */
    static String text(ResultSet row, int column) throws SQLException {
        return Objects.requireNonNullElse(row.getString(column), "");
    }

    /**
     * A collation may treat two persistence ids as one entity. In Balsa, the one that gets no copy would recover as
     * empty, and two copies would drift apart, so the user must choose.
     */
    static void requireId(String id, ResultSet row, int column) throws SQLException {
        String stored = row.getString(column);
        if (!id.equals(stored)) {
            throw new IllegalStateException("the database treats '" + id + "' and '" + stored + "' as one entity, but"
                    + " Balsa would not: use one spelling in the application and in all tables, and run the import"
                    + " again");
        }
    }
}
