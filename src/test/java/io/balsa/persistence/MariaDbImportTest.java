package io.balsa.persistence;

import java.nio.file.Path;
import java.sql.SQLException;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Imports from MariaDB, which ignores case, accents and trailing blanks. */
@Tag("platform")
final class MariaDbImportTest extends JdbcImportCases {
    private static DatabaseServer server;

    @BeforeAll
    static void startServer(@TempDir Path folder) throws Exception {
        server = DatabaseServer.mariaDb(folder);
        server.awaitStart();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @Override
    Database createDatabase() throws SQLException {
        return new Database("MySQLProfile", server.create(name), true);
    }

    /** Only the plug-in 2.0 writes durable states to MariaDB, so SQL stands in for it. The plug-in 1.1 reads them. */
    @Override
    void createTables() throws SQLException {
        super.createTables();
        sql("create sequence offsets", """
                create table durable_state (
                  persistence_id varchar(255) primary key, global_offset serial, revision bigint, tag varchar(255),
                  state_serial_id int, state_serial_manifest varchar(255), state_payload blob, state_timestamp bigint)
                """);
    }

    @Override
    void storeOldState(String id, long revision, String value, String tag) throws SQLException {
        int serializer =
                SerializationExtension.get(system).findSerializerFor(value).identifier();
        sql("replace into durable_state values ('" + id + "', next value for offsets, " + revision + ", nullif('" + tag
                + "', ''), " + serializer + ", null, '" + value + "', 1)");
    }
}
