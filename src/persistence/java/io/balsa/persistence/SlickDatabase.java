package io.balsa.persistence;

import com.typesafe.config.Config;
import java.lang.reflect.InvocationTargetException;
import java.sql.Connection;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.ExtensionId;

/**
 * The connection pool that the JDBC plug-in has for one of its sections. The application brings that plug-in, in its
 * own version of Scala, so the calls are reflective.
 */
final class SlickDatabase implements AutoCloseable {
    private static final String EXTENSION = "org.apache.pekko.persistence.jdbc.db.SlickExtension$";

    private final Object database;
    private final Object source;
    private final boolean isOwn;

    SlickDatabase(ExtendedActorSystem system, Config section) {
        try {
            Class<?> type =
                    Class.forName(EXTENSION, true, system.dynamicAccess().classLoader());
            Object extension = system.registerExtension(
                    (ExtensionId<?>) type.getField("MODULE$").get(null));
            Object slick =
                    extension.getClass().getMethod("database", Config.class).invoke(extension, section);
            this.isOwn = (Boolean) call(slick, "allowShutdown");
            this.database = call(slick, "database");
            this.source = call(database, "source");
        } catch (ReflectiveOperationException e) {
            throw failure(e);
        }
    }

    /** Returns whether a section of the plug-in names a database. */
    static boolean isNamedIn(Config section) {
        return section.hasPath("use-shared-db") || section.hasPath("slick.profile");
    }

    Connection connect() {
        return (Connection) call(source, "createConnection");
    }

    /** Leaves a shared pool open. */
    @Override
    public void close() {
        if (isOwn) {
            call(database, "close");
        }
    }

    private static Object call(Object target, String method) {
        try {
            return target.getClass().getMethod(method).invoke(target);
        } catch (ReflectiveOperationException e) {
            throw failure(e);
        }
    }

    private static IllegalStateException failure(ReflectiveOperationException e) {
        Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
        return new IllegalStateException(
                "cannot reach the database (" + cause + "): give this program the JDBC plug-in, its driver and its"
                        + " settings, as the application has them",
                cause);
    }
}
