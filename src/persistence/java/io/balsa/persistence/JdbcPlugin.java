package io.balsa.persistence;

import com.typesafe.config.Config;
import io.balsa.persistence.machine.Entry.Payload;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.ExtensionId;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;
import scala.util.Success;
import scala.util.Try;

/**
 * Creates and calls the objects with which Pekko's JDBC plug-in reads its tables. The application brings that plug-in,
 * in its own version of Scala, so the calls are reflective.
 *
 * <p>The plug-in's actors and read journal are thin layers on these objects. They would open four more pools, which
 * with the default of 20 connections each exceed PostgreSQL's limit, and their queries wait at each gap in the offsets.
 */
final class JdbcPlugin implements AutoCloseable {
    static final String PACKAGE = "org.apache.pekko.persistence.jdbc.";

    /** A page of a rare tag may scan a whole table. */
    private static final long MOST_MINUTES = 30;

    private final ExtendedActorSystem system;
    private final Serialization bytes;
    private final Materializer streams;

    /**
     * Gives the plug-in a {@link Payload} for each object. So it reads events whose classes are gone, and the import
     * depends neither on their {@code equals} nor on a serializer that writes the same bytes again.
     */
    private static final class Undecoded extends Serialization {
        Undecoded(ExtendedActorSystem system) {
            super(system);
        }

        @Override
        public Try<Object> deserialize(byte[] bytes, int serializer, String manifest) {
            return new Success<>(new Payload(serializer, manifest, bytes));
        }
    }

    JdbcPlugin(ExtendedActorSystem system) {
        this.system = system;
        this.bytes = new Undecoded(system);
        this.streams = Materializer.createMaterializer(system);
    }

    static Object slickExtension(ExtendedActorSystem system) {
        try {
            return system.registerExtension((ExtensionId<?>)
                    load(system, "db.SlickExtension$").getField("MODULE$").get(null));
        } catch (ReflectiveOperationException e) {
            throw failure(e);
        }
    }

    Object journalDao(JdbcTable events) {
        return dao("journal.dao.DefaultJournalDao", events, create("config.JournalConfig", events.section()));
    }

    /** The application may have no read journal, so this one gets the tables and the database of the journal. */
    Object readJournalDao(JdbcTable events) {
        Config section =
                events.section().withFallback(system.settings().config().getConfig("jdbc-read-journal"));
        return dao("query.dao.DefaultReadJournalDao", events, create("config.ReadJournalConfig", section));
    }

    Object snapshotDao(JdbcTable snapshots) {
        return dao("snapshot.dao.DefaultSnapshotDao", snapshots, create("config.SnapshotConfig", snapshots.section()));
    }

    Object stateStore(JdbcTable states) {
        SlickDatabase slick = states.database();
        Object settings = create("config.DurableStateTableConfiguration", states.section());
        return create(
                "state.scaladsl.JdbcDurableStateStore", slick.database(), slick.profile(), settings, bytes, system);
    }

    private Object dao(String name, JdbcTable table, Object settings) {
        SlickDatabase slick = table.database();
        return create(name, slick.database(), slick.profile(), settings, bytes, system.dispatcher(), streams);
    }

    private Object create(String name, Object... arguments) {
        try {
            return load(system, name).getConstructors()[0].newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw failure(e);
        }
    }

    private static Class<?> load(ExtendedActorSystem system, String name) throws ClassNotFoundException {
        return Class.forName(PACKAGE + name, true, system.dynamicAccess().classLoader());
    }

    /** Calls a method that returns a future, and waits for its value. */
    Object value(Object target, String method, Object... arguments) {
        return await(FutureConverters.asJava((Future<?>) call(target, method, arguments)));
    }

    /** Calls a method that returns a source, and waits for its items, which it unwraps if they are a {@code Try}. */
    List<Object> items(Object target, String method, Object... arguments) {
        return all((org.apache.pekko.stream.scaladsl.Source<?, ?>) call(target, method, arguments));
    }

    private <T, M> List<Object> all(org.apache.pekko.stream.scaladsl.Source<T, M> source) {
        return await(Source.fromGraph(source)
                .<Object>map(item -> item instanceof Try<?> outcome ? outcome.get() : item)
                .runWith(Sink.seq(), streams));
    }

    private static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().get(MOST_MINUTES, TimeUnit.MINUTES);
        } catch (ExecutionException e) {
            throw OtherPlugins.failed(e.getCause());
        } catch (TimeoutException e) {
            throw OtherPlugins.failed(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw OtherPlugins.failed(e);
        }
    }

    /** One of the methods is private: the page of a query for durable states. */
    static Object call(Object target, String name, Object... arguments) {
        Class<?> type = target.getClass();
        try {
            Method method = Stream.concat(Stream.of(type.getMethods()), Stream.of(type.getDeclaredMethods()))
                    .filter(one -> one.getName().equals(name) && one.getParameterCount() == arguments.length)
                    .findFirst()
                    .orElseThrow(() -> new NoSuchMethodException(type.getName() + "." + name));
            method.setAccessible(true);
            return method.invoke(target, arguments);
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

    @Override
    public void close() {
        streams.shutdown();
    }
}
