package io.balsa.persistence;

import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Imports from PostgreSQL, which sorts texts in another order than Java, but compares them exactly. */
@Tag("platform")
final class PostgresImportTest extends JdbcImportCases {
    private static DatabaseServer server;

    @BeforeAll
    static void startServer(@TempDir Path folder) throws Exception {
        server = DatabaseServer.postgres(folder);
        server.awaitStart();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @Override
    Database createDatabase() throws SQLException {
        return new Database("PostgresProfile", server.create(name), false);
    }
}
