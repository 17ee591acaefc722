package io.balsa.persistence;

import static io.balsa.persistence.JdbcPlugin.call;

import com.typesafe.config.Config;
import java.sql.Connection;
import org.apache.pekko.actor.ExtendedActorSystem;

/** The connection pool that the JDBC plug-in has for one of its sections. */
final class SlickDatabase implements AutoCloseable {
    private final Object slick;
    private final Object database;
    private final Object source;

    SlickDatabase(ExtendedActorSystem system, Config section) {
        this.slick = call(JdbcPlugin.slickExtension(system), "database", section);
        this.database = call(slick, "database");
        this.source = call(database, "source");
    }

    /** Returns whether a section of the plug-in names a database. */
    static boolean isNamedIn(Config section) {
        return section.hasPath("use-shared-db") || section.hasPath("slick.profile");
    }

    Object database() {
        return database;
    }

    /** Returns Slick's dialect of SQL. */
    Object profile() {
        return call(slick, "profile");
    }

    Connection connect() {
        return (Connection) call(source, "createConnection");
    }

    /** Leaves a shared pool open. */
    @Override
    public void close() {
        if ((Boolean) call(slick, "allowShutdown")) {
            call(database, "close");
        }
    }
}
