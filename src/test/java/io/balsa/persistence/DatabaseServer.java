package io.balsa.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/** A database server from Debian's packages, on loopback. {@code .ci/install platforms} installs them. */
final class DatabaseServer implements AutoCloseable {
    /** PostgreSQL refuses to run as root. The order of ICU is that of a usual locale, which this host may lack. */
    private static final String POSTGRES = """
            PATH=$(printf '%s\\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1):$PATH
            as=
            if [ "$(id -u)" = 0 ]; then
                chown nobody .
                as='setpriv --reuid=nobody --regid=nogroup --clear-groups'
            fi
            $as initdb -D data -U shop -A trust -E UTF8 --no-locale --locale-provider=icu --icu-locale=en-US --no-sync
            exec $as postgres -D data -h 127.0.0.1 -p "$0" -k '' -c fsync=off -c dynamic_shared_memory_type=mmap
            """;

    /** The character set is that of Debian's configuration. Its default collation ignores case and trailing blanks. */
    private static final String MARIADB = """
            PATH=$PATH:/usr/sbin
            set -- --no-defaults --datadir="$PWD/data" --user="$(id -un)" --innodb-log-file-size=8M
            mariadb-install-db "$@" --auth-root-authentication-method=normal --skip-test-db
            exec mariadbd "$@" --bind-address=127.0.0.1 --port="$0" --socket="$PWD/socket" \
                --character-set-server=utf8mb4 --innodb-flush-log-at-trx-commit=0
            """;

    private final Path log;
    private final Process process;
    private final String address;
    private final String options;
    private final String firstDatabase;

    private DatabaseServer(Path folder, String script, String protocol, String options, String firstDatabase)
            throws IOException {
        int port = Ports.free();
        this.log = folder.resolve("log");
        this.address = "jdbc:" + protocol + "://127.0.0.1:" + port + "/";
        this.options = options;
        this.firstDatabase = firstDatabase;
        this.process = new ProcessBuilder("sh", "-ec", script, Integer.toString(port))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    static DatabaseServer postgres(Path folder) throws IOException {
        return new DatabaseServer(folder, POSTGRES, "postgresql", "user=shop", "postgres");
    }

    static DatabaseServer mariaDb(Path folder) throws IOException {
        return new DatabaseServer(folder, MARIADB, "mariadb", "user=root&sslMode=disable", "mysql");
    }

    void awaitStart() throws Exception {
        Waiting.await("the database server accepts connections", this::accepts);
    }

    private boolean accepts() throws IOException {
        assertThat(process.isAlive())
                .as(
                        "the server, which .ci/install platforms installs: %s",
                        Files.readString(log, StandardCharsets.UTF_8))
                .isTrue();
        try (Connection connection = DriverManager.getConnection(urlOf(firstDatabase))) {
            return !connection.isClosed();
        } catch (SQLException notYet) {
            return false;
        }
    }

    /** Returns the URL of a new database. */
    String create(String database) throws SQLException {
        try (Connection connection = DriverManager.getConnection(urlOf(firstDatabase));
                Statement statement = connection.createStatement()) {
            statement.execute("create database " + database);
        }
        return urlOf(database);
    }

    private String urlOf(String database) {
        return address + database + "?" + options;
    }

    /** After a kill, PostgreSQL would leave its shared memory behind. */
    @Override
    public void close() {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroy();
        try {
            Waiting.join(process.onExit());
        } finally {
            process.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
