package io.balsa.typed.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.machine.KeptEffects;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.machine.apply.DiskApplier;
import io.balsa.model.DiskQuota;
import io.balsa.model.FormatLevel.Rules;
import io.balsa.model.Payload;
import io.balsa.released.Levels;
import io.balsa.sim.disk.SimDisk;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import io.balsa.typed.Codec;
import io.balsa.typed.Codecs;
import io.balsa.typed.Command;
import io.balsa.typed.DiskHandlers;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.Query;
import io.balsa.typed.Table;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedDiskMachine;
import io.balsa.typed.TypedMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.zone.ZoneRules;
import java.time.zone.ZoneRulesProvider;
import java.util.Currency;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** What a replica makes of a command, a state, a timer or an event does not depend on the tables of its JDK. */
final class AnyJdkTest {
    private static final String NEW_ZONE = added("Test/New");

    /** By the rules of every JDK, Berlin has the offset +02:00 on this day. */
    private static final String BY_OTHER_RULES = "2020-07-01T12:00:00+01:00[Europe/Berlin]";

    record Book(ZonedDateTime at) implements Command<Integer> {}

    record Use(
            Optional<ZoneId> zone,
            Optional<TimeZone> legacy,
            Optional<Currency> currency,
            Optional<Charset> charset,
            Optional<Map<ZoneId, Long>> byZone)
            implements Command<Void> {}

    /** Stands for a command with a listed currency that this JDK lacks. */
    record Pay(String currency) implements Command<Void> {
        Pay {
            if (currency.equals("ZWG")) {
                throw new HostLacksNameException("this JDK does not know ZWG");
            }
        }
    }

    /** Stands for a record whose constructor has changed between two starts. */
    record Charge(Currency currency) implements Command<Void> {
        static final AtomicBoolean IS_VALID = new AtomicBoolean();

        Charge {
            if (!IS_VALID.get()) {
                throw new IllegalArgumentException("not valid");
            }
        }
    }

    record Booked(List<ZonedDateTime> times) {}

    record Last() implements Query<Booked> {}

    record Stored(ZonedDateTime at, Map<ZoneId, Long> byZone) {}

    private static final class Meetings extends TypedMachine<Booked> {
        @Override
        protected Booked emptyState() {
            return new Booked(List.of());
        }

        @Override
        protected Handlers<Booked> handlers() {
            return newHandlers()
                    .onCommand(Book.class, Meetings::book)
                    .onCommand(Use.class, (booked, use) -> Effect.reply(null))
                    .onCommand(Pay.class, (booked, pay) -> Effect.reply(null))
                    .onCommand(Charge.class, (booked, charge) -> Effect.reply(null))
                    .sized(booked -> 0, command -> true);
        }

        private static Effect<Booked, Integer> book(Booked booked, Book book) {
            List<ZonedDateTime> all =
                    Stream.concat(booked.times().stream(), Stream.of(book.at())).toList();
            return Effect.persist(new Booked(all)).thenReply(all.size());
        }
    }

    private static final class OnDisk extends TypedDiskMachine {
        private final Table<Integer, Booked> rows = table("rows", Integer.class, Booked.class);

        @Override
        protected DiskHandlers handlers() {
            return newHandlers()
                    .onCommand(Book.class, (store, book) -> {
                        rows.put(store, 1, new Booked(List.of(book.at())));
                        return 1;
                    })
                    .onQuery(Last.class, (view, last) -> rows.get(view, 1).orElseThrow());
        }
    }

    private final Meetings machine = new Meetings();

    /** Adds a zone to this JVM, as an update of its JDK does. */
    private static String added(String zone) {
        ZoneRulesProvider.registerProvider(new ZoneRulesProvider() {
            @Override
            protected Set<String> provideZoneIds() {
                return Set.of(zone);
            }

            @Override
            protected ZoneRules provideRules(String id, boolean forCaching) {
                return ZoneRules.of(ZoneOffset.UTC);
            }

            @Override
            protected NavigableMap<String, ZoneRules> provideVersions(String id) {
                return new TreeMap<>();
            }
        });
        return zone;
    }

    private static byte[] book(String time) {
        return ("Book {\"at\":\"" + time + "\"}").getBytes(UTF_8);
    }

    private static byte[] bookIn(String zone) {
        return book("2030-07-01T12:00:00Z[" + zone + "]");
    }

    private static Book recordIn(String zone) {
        return new Book(ZonedDateTime.of(2030, 7, 1, 12, 0, 0, 0, ZoneId.of(zone)));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(1, TimeUnit.MINUTES).join();
    }

    private boolean applies(byte[] command) {
        return machine.apply(new Origin(1, 0, 0), command)[0] == '+';
    }

    private boolean appliesUse(String field, String json) {
        return applies(("Use {\"" + field + "\":" + json.replace('\'', '"') + "}").getBytes(UTF_8));
    }

    @Test
    void aZoneThatOnlyThisJdkKnowsIsRefused() {
        assertThat(applies(bookIn(NEW_ZONE))).isFalse();
        assertThat(machine.mayGrow(0, bookIn(NEW_ZONE))).isFalse();
        assertThat(machine.mayGrow(0, bookIn("UTC"))).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "zone     | 'Test/New'               | false",
                "zone     | 'America/Coyhaique'      | false",
                "zone     | 'EST'                    | false",
                "zone     | 'UTC+01:00'              | true",
                "zone     | '-03:00'                 | true",
                "byZone   | {'\\'Test/New\\'':1}     | false",
                "byZone   | {'\\'Europe/Kyiv\\'':1}  | true",
                "legacy   | 'America/Coyhaique'      | false",
                "legacy   | 'GMT+01:00'              | true",
                "legacy   | 'GMT+01:00:30'           | false",
                "currency | 'XAD'                    | false",
                "charset  | 'default'                | false",
                "charset  | '\\u017Fhift_JIS'        | false",
                "charset  | '\\u212AOI8-R'           | false",
                "charset  | 'utf-8'                  | true"
            })
    void onlyListedNamesAreApplied(String field, String json, boolean isApplied) {
        assertThat(appliesUse(field, json)).isEqualTo(isApplied);
    }

    @Test
    void everyListedNameIsApplied() {
        assertThat(ListedNames.ZONES).hasSize(603).allMatch(zone -> applies(bookIn(zone)));
        assertThat(Stream.concat(ListedNames.ZONES.stream(), ListedNames.SHORT_ZONES.stream()))
                .hasSize(631)
                .allMatch(zone -> appliesUse("legacy", "'" + zone + "'"));
        assertThat(ListedNames.CURRENCIES).hasSize(232).allMatch(code -> appliesUse("currency", "'" + code + "'"));
        assertThat(ListedNames.CHARSETS).hasSize(173).allMatch(name -> appliesUse("charset", "'" + name + "'"));
    }

    @Test
    void aCommandKeepsItsOffsetWhateverRulesTheJdkHas() {
        applies(book(BY_OTHER_RULES));

        assertThat(machine.state().times()).hasToString("[2020-07-01T12:00+01:00[Europe/Berlin]]");
    }

    @Test
    void aLogOfAnEarlierLevelIsReadAsItWas() {
        machine.keptEffects().orElseThrow().use(new Rules(Levels.SIXTH));
        applies(book(BY_OTHER_RULES));
        applies(bookIn(NEW_ZONE));
        applies(bookIn("Test/Unknown"));

        assertThat(machine.state().times())
                .hasToString("[2020-07-01T13:00+02:00[Europe/Berlin], 2030-07-01T12:00Z[Test/New]]");
    }

    @Test
    void aReplicaThatLacksAListedNameFailsAndDoesNotRefuse() {
        assertThatThrownBy(() -> applies("Pay {\"currency\":\"ZWG\"}".getBytes(UTF_8)))
                .isInstanceOf(HostLacksNameException.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"STATE", "VALUE"})
    void whatAnotherJdkHasStoredComesBackAsItWasWritten(Codecs.Use use) throws IOException {
        Codec<Stored> codec = Codecs.jackson().of(Stored.class, use);
        for (String time : List.of(BY_OTHER_RULES, "2030-12-31T23:59:58.000000001-03:00[Test/Unknown]")) {
            String json = "{\"at\":\"" + time + "\",\"byZone\":{\"\\\"Test/Unknown\\\"\":1}}";
            ByteArrayOutputStream again = new ByteArrayOutputStream();

            codec.write(codec.read(new ByteArrayInputStream(json.getBytes(UTF_8))), again);

            assertThat(again.toString(UTF_8)).isEqualTo(json);
        }
    }

    @Test
    void aStoredTimeZoneDoesNotBecomeGmt() {
        Codec<TimeZone> codec = Codecs.jackson().of(TimeZone.class, Codecs.Use.STATE);

        assertThatThrownBy(() -> codec.read(new ByteArrayInputStream("\"Test/Unknown\"".getBytes(UTF_8))))
                .hasMessageContaining("this JDK does not know the TimeZone Test/Unknown");
    }

    @Test
    void aCommandThatWasRefusedStaysRefusedAfterAnUpdateOfTheJdk() {
        try (DiskApplier server = DiskApplier.on(new SimDisk())) {
            server.start(new Meetings(), false).configure(Levels.SIXTH, DiskQuota.NONE);
            assertThat(submit(server, bookIn("Test/Later"))).startsWith("DONE -");
            added("Test/Later");

            server.startForReplay(new Meetings()).configure(Levels.SIXTH, DiskQuota.NONE);

            assertThat(submit(server, bookIn("Test/Later"))).as("the replay").startsWith("DONE -");
            assertThat(submit(server, bookIn("Test/Later"))).isEqualTo("DONE +1");
        }
    }

    private static String submit(DiskApplier server, byte[] command) {
        return server.submit(List.of(new Payload.Command(0, 0, 0, command))).getFirst();
    }

    @Test
    void changedCodeThatReadsARefusedCommandStopsTheNode() {
        try (TestCluster cluster =
                TestCluster.of(Meetings::new).nodes(1).allowFailures().start()) {
            Charge.IS_VALID.set(false);
            join(cluster.client().submit("Charge {\"currency\":\"EUR\"}".getBytes(UTF_8)));
            TestNode node = cluster.leader();
            node.crash();
            Charge.IS_VALID.set(true);

            assertThatThrownBy(() -> {
                        node.restart(Meetings::new);
                        cluster.await(
                                "the node has failed", () -> node.failure().isPresent());
                        throw node.failure().orElseThrow();
                    })
                    .hasMessageContaining("was refused before");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "6, Test/New,      false, true",
        "6, Test/New,      true,  false",
        "7, Test/New,      false, false",
        "7, Test/New,      true,  false",
        "7, Europe/Berlin, true,  true"
    })
    void theCheckBeforeAStartReadsAsTheReplayWill(int level, String zone, boolean wasRefused, boolean isRead) {
        assertThat(machine.encodingOfVersion(1).decodes().inReplay(bookIn(zone), new Rules(level), wasRefused))
                .contains(isRead);
    }

    @Test
    void aReplicaThatRefusesACommandAgainSaysSoAgain() {
        KeptEffects effects = machine.keptEffects().orElseThrow();
        effects.use(new Rules(Levels.SIXTH));
        effects.replaysRefusal(true);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger("io.balsa.typed.UnknownNameReport");
        lines.start();
        logger.addAppender(lines);
        try {
            assertThat(applies(bookIn(NEW_ZONE))).isFalse();
        } finally {
            logger.detachAppender(lines);
        }

        assertThat(lines.list).anyMatch(line -> line.getFormattedMessage().contains("The Book at index 1 is refused"));
    }

    @ParameterizedTest
    @CsvSource({"6, +, 2020-07-01T13:00:00+02:00[Europe/Berlin]", "7, -, 2020-07-01T12:00:00+01:00[Europe/Berlin]"})
    void stateOnDiskFollowsTheFormatLevelOfItsSnapshot(int level, char ofNewZone, String stored) {
        try (DiskApplier server = DiskApplier.on(new SimDisk())) {
            server.start(new OnDisk(), false).configure(level, DiskQuota.NONE);
            assertThat(submit(server, bookIn(NEW_ZONE))).startsWith("DONE " + ofNewZone);
            server.snapshot();

            submit(server.start(new OnDisk(), false), book(BY_OTHER_RULES));

            assertThat(server.query("Last {}".getBytes(UTF_8))).asString(UTF_8).contains(stored);
        }
    }

    @Test
    void aSubscriberGetsTheTimeThatTheReplicasHaveApplied() {
        try (TestCluster cluster = TestCluster.of(Meetings::new).nodes(1).start()) {
            assertThat(TypedClient.of(cluster.client())
                            .commandDecoder(Book.class)
                            .apply(book(BY_OTHER_RULES)))
                    .hasToString("Optional[Book[at=2020-07-01T12:00+01:00[Europe/Berlin]]]");
        }
    }

    @Test
    void aProgramLearnsWhichNameIsRefused() {
        try (TestCluster cluster = TestCluster.of(Meetings::new).nodes(1).start()) {
            assertThatThrownBy(() -> join(TypedClient.of(cluster.client()).submit(recordIn(NEW_ZONE))))
                    .hasMessageContaining("not applied: the field at names Test/New, which not every JDK knows");
        }
    }
}
