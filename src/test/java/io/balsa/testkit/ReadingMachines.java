package io.balsa.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.StandardSystemProperty;
import com.google.common.hash.Hashing;
import com.typesafe.config.ConfigFactory;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.Query;
import io.balsa.typed.TypedMachine;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.net.URLEncoder;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.sql.Timestamp;
import java.text.NumberFormat;
import java.text.SimpleDateFormat;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Calendar;
import java.util.Currency;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.slf4j.LoggerFactory;

/** Machines whose reads change nothing, so that only the read itself can show. */
public final class ReadingMachines {
    private static final Instant NOON = Instant.parse("2030-03-01T12:00:00Z");

    /** Each key is what a report must say. */
    public static final Map<String, Callable<?>> READS = Map.ofEntries(
            entry("the clock, with Instant.now", () -> Instant.now()),
            entry("the clock, with System.nanoTime", () -> System.nanoTime()),
            entry("the default time zone, with LocalDate.now", () -> call(LocalDate.class, "now", null)),
            entry("the default time zone, with Calendar.getInstance", () -> Calendar.getInstance(Locale.ROOT)),
            entry("the default time zone, with new SimpleDateFormat", () -> new SimpleDateFormat("d", Locale.ROOT)),
            entry("the default time zone, with Timestamp.valueOf", () -> Timestamp.valueOf("2030-03-01 12:00:00")),
            entry("the default locale, with String.toUpperCase", () -> call(String.class, "toUpperCase", "a")),
            entry("the default locale, with String.format", () -> format("%s: %,.2f", "a", 1.5)),
            entry(
                    "the default locale, with String.formatted",
                    () -> call(String.class, "formatted", "100%%%d", (Object) new Object[] {1})),
            entry("the default locale, with DateTimeFormatter.ofPattern", () -> ofPattern("'W'w")),
            entry(
                    "the default locale, with NumberFormat.getInstance",
                    () -> call(NumberFormat.class, "getInstance", null)),
            entry("the default charset, with String.getBytes", () -> call(String.class, "getBytes", "a")),
            entry("the line separator of the host, with String.format", () -> format("a%n")),
            entry("the system property a, with Long.getLong", () -> Long.getLong("a", 1)),
            entry("the system property b, with Boolean.getBoolean", () -> Boolean.getBoolean("b")),
            entry("the system property os.name, with System.getProperty", () -> StandardSystemProperty.OS_NAME.value()),
            entry("the system properties, with System.getProperties", () -> deep(20)),
            entry("the environment variables, with System.getenv", () -> ConfigFactory.systemEnvironment()),
            entry("the environment variable C, with", () -> Optional.of("C").map(System::getenv)),
            entry("the environment variable D, with", () -> call(System.class, "getenv", null, "D")),
            entry("a random number, with new Random", () -> new Random()),
            entry("a random number, with new SecureRandom", () -> new SecureRandom()),
            entry("a random number, with Math.random", () -> Math.random()),
            entry("a random number, with ThreadLocalRandom.current", () -> ThreadLocalRandom.current()),
            entry(
                    "a random number, with UUID.randomUUID",
                    () -> new SimpleMeterRegistry().timer("rule").recordCallable(() -> UUID.randomUUID())),
            entry(
                    "or process, with Runtime.getRuntime",
                    () -> Runtime.getRuntime().availableProcessors()),
            entry("the file pom.xml, with Files.readString", () -> Files.readString(Path.of("pom.xml"))),
            entry("the file absent, with File.exists", () -> new File("absent").exists()));

    /** For each of these the JDK or a library reads something. */
    public static final Map<String, Callable<?>> HARMLESS = Map.ofEntries(
            entry("text", () -> format("%s is 100%%done", "a") + "a".toUpperCase(Locale.ROOT)),
            entry("numbers", () -> String.format(Locale.GERMANY, "%,.2f %S", new BigDecimal("1.5"), "a")),
            entry("money", () -> NumberFormat.getCurrencyInstance(Locale.US).format(1) + Currency.getInstance("EUR")),
            entry("a named zone", () -> NOON.atZone(ZoneId.of("Europe/Berlin")).toString()),
            entry("digits", () -> ofPattern("yyyy-MM-dd 'week' HH").format(NOON.atZone(ZoneOffset.UTC))),
            entry(
                    "names",
                    () -> DateTimeFormatter.ofPattern("EEE MMM z", Locale.US)
                            .format(NOON.atZone(ZoneId.of("Asia/Tokyo")))),
            entry("charsets", () -> URLEncoder.encode("a b", UTF_8).getBytes(Charset.forName("windows-1252"))),
            entry("hashes", () -> MessageDigest.getInstance("SHA-256").digest()),
            entry("a seed", () -> new Random(1).nextGaussian()),
            entry("a skip list", () -> new ConcurrentSkipListMap<>(Map.of(1, 1)).put(2, 2)),
            entry(
                    "a resource",
                    () -> ReadingMachines.class
                            .getResourceAsStream("/reference.conf")
                            .readAllBytes()),
            entry("Jackson", () -> new ObjectMapper().findAndRegisterModules().writeValueAsString(Map.of("a", NOON))),
            entry("PCollections", () -> HashTreePMap.singleton(1, 1).plus(2, 2)),
            entry("Guava", () -> Hashing.murmur3_128().hashInt(1)),
            entry("Scala", () -> scala.Predef.Set().empty()),
            entry("Micrometer", () -> new SimpleMeterRegistry().timer("rule").recordCallable(() -> 1)),
            entry("loggers", ReadingMachines::log));

    private ReadingMachines() {}

    /** The linters of this project refuse these mistakes, so they are planted by reflection. */
    private static Object call(Class<?> type, String method, Object target, Object... arguments) {
        Class<?>[] types = Stream.of(arguments).map(Object::getClass).toArray(Class<?>[]::new);
        try {
            return type.getMethod(method, types).invoke(target, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String format(String format, Object... values) {
        return (String) call(String.class, "format", null, format, values);
    }

    private static DateTimeFormatter ofPattern(String pattern) {
        return (DateTimeFormatter) call(DateTimeFormatter.class, "ofPattern", null, pattern);
    }

    /** Has the read far from the handler. */
    private static Object deep(int frames) {
        return frames == 0 ? System.getProperties() : deep(frames - 1);
    }

    private static boolean log() {
        Object formatted = new Object() {
            @Override
            public String toString() {
                return format("%d", 1);
            }
        };
        LoggerFactory.getLogger("rule").error("{}", formatted, new IllegalStateException());
        Logger.getLogger("rule").severe("a");
        System.getLogger("rule").log(System.Logger.Level.ERROR, "a {0}", 1);
        call(PrintStream.class, "printf", System.out, "%d%n", new Object[] {1});
        System.out.println("a");
        return true;
    }

    public record Run(String key) implements Command<Boolean> {}

    public record Count(int runs) {}

    /** Runs one of {@link #READS} or {@link #HARMLESS}. */
    public static final class Runner extends TypedMachine<Count> {
        @Override
        protected Count emptyState() {
            return new Count(0);
        }

        @Override
        protected Handlers<Count> handlers() {
            return newHandlers().onCommand(Run.class, (count, run) -> {
                try {
                    READS.getOrDefault(run.key(), HARMLESS.get(run.key())).call();
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
                return Effect.persist(new Count(count.runs() + 1)).thenReply(true);
            });
        }
    }

    /** Reads the property of this name. */
    static int read(String place) {
        return Integer.getInteger(place, 0);
    }

    public record Start(int number) implements Command<Boolean> {
        public Start {
            number += read("a record");
        }
    }

    public record Ask() implements Query<Integer> {}

    record Ring() {}

    static final class Limits {
        static final int MOST = read("a helper's static field");

        private Limits() {}
    }

    /** Reads another property at each place that a user's code has. */
    public static final class Everywhere extends TypedMachine<Count> {
        private static final int STATIC = read("a static field");
        private final int field = read("a field");

        @Override
        protected Count emptyState() {
            return new Count(STATIC + field + UsersTest.OF_THE_MACHINE);
        }

        @Override
        protected Handlers<Count> handlers() {
            return newHandlers()
                    .after(new Runner(), count -> new Count(count.runs() + read("a migration")))
                    .onCommand(
                            Start.class,
                            (count, start) -> Effect.persist(new Count(Limits.MOST))
                                    .thenStartTimer("bell", new Ring(), Duration.ofMillis(1))
                                    .thenReply(true))
                    .onTimer(Ring.class, (count, ring) -> Effect.persist(new Count(read("a timer"))))
                    .onQuery(Ask.class, (count, ask) -> read("a query"));
        }
    }

    /** Stands for the class of a user's test, whose static initializer runs because it has the factory. */
    public static final class UsersTest {
        public static final int OF_THE_TEST = Integer.getInteger("a field that only the test uses", 1);
        static final int OF_THE_MACHINE = Integer.getInteger("a field of the test", 0);

        private UsersTest() {}

        /** Returns a machine of another test, whose class the JVM loads when it looks for the factory. */
        static Other other() {
            return new Other();
        }

        public static Simulation.Factory<NamedMachines> factory() {
            return () -> NamedMachines.of(new Runner())
                    .with("everywhere", new Everywhere())
                    .with("restored", new Restored());
        }
    }

    static final class Other extends Restored {
        @Override
        public byte[] query(byte[] query) {
            return new byte[UsersTest.OF_THE_TEST];
        }
    }

    /** Reads only when it is restored. */
    static class Restored implements StateMachine {
        @Override
        public byte[] apply(long index, byte[] command) {
            return command;
        }

        @Override
        public byte[] query(byte[] query) {
            return query;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) throws IOException {
            in.skipNBytes(read("a snapshot"));
        }
    }
}
