package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.jsr310.deser.LocalDateDeserializer;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.typed.json.NameLookup;
import io.balsa.typed.protocol.Explanation;
import io.balsa.typed.protocol.JsonQuestion;
import io.balsa.typed.protocol.JsonQuestion.Meaning;
import io.balsa.typed.protocol.RoutingQuestion;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.Charset;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TimeZone;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** JSON from other languages is understood as it was meant, or refused, before it reaches the log. */
final class ForeignJsonTest {
    record Any(
            Optional<Instant> at,
            Optional<OffsetDateTime> offset,
            Optional<ZonedDateTime> zoned,
            Optional<Date> legacy,
            Optional<LocalDateTime> local,
            Optional<LocalDate> day,
            Optional<List<Instant>> all,
            Optional<TimeZone> zone,
            Optional<Charset> charset,
            Optional<Integer> small,
            Optional<BigInteger> large,
            Optional<BigDecimal> price,
            OptionalLong whole)
            implements Command<Any> {}

    record Deposit(@RoutingKey String wallet, long cents) implements Command<Void> {}

    record Due(LocalDate day) implements Command<Void> {}

    private static final HandlerTables<Long> TABLES = tables(Codecs.jackson());

    private static HandlerTables<Long> tables(Codecs codecs) {
        return new HandlerTables<Long>(codecs)
                .with(new RequestTable<Long>(codecs)
                        .with(Any.class, (state, any, origin, date) -> Effect.reply(any))
                        .with(Due.class, (state, due, origin, date) -> Effect.reply(null))
                        .with(Deposit.class, (state, deposit, origin, date) -> Effect.reply(null)));
    }

    private static Explanation command(String text) {
        return new Explanation(true, text.replace('\'', '"').getBytes(UTF_8));
    }

    private static byte[] ask(HandlerTables<Long> tables, String text) {
        return tables.query(0L, new JsonQuestion(command(text)).encode(), () -> null, Optional.empty());
    }

    private static String applied(byte[] command) {
        return new String(
                TABLES.requests()
                        .apply(0L, command, new Origin(1, 0, 0), 0, NameLookup.LISTED, Optional.empty())
                        .replied(),
                UTF_8);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "at      | '2030-01-31T12:00:00.000Z'              | '2030-01-31T12:00:00Z'",
                "at      | '2030-01-31 12:00:00+00:00'             | '2030-01-31T12:00:00Z'",
                "at      | '2030-01-31 13:00:00.123456+01'         | '2030-01-31T12:00:00.123456Z'",
                "at      | '2030-01-31 13:00:00.0000000 +01:00'    | '2030-01-31T12:00:00Z'",
                "at      | '2030-01-31 12:00:00 UTC'               | '2030-01-31T12:00:00Z'",
                "at      | '2030-01-31T17:30+0530'                 | '2030-01-31T12:00:00Z'",
                "at      | 'Thu, 31 Jan 2030 12:00:00 GMT'         | '2030-01-31T12:00:00Z'",
                "at      | 'Thu Jan 31 2030 13:00:00 GMT+0100 (X)' | '2030-01-31T12:00:00Z'",
                "at      | 1896091200000                           | '2030-01-31T12:00:00Z'",
                "at      | '1896091200000'                         | '2030-01-31T12:00:00Z'",
                "at      | 1896091200                              | '2030-01-31T12:00:00Z'",
                "at      | 1896091200.25                           | '2030-01-31T12:00:00.250Z'",
                "at      | 0                                       | '1970-01-01T00:00:00Z'",
                "all     | [1896091200000]                         | ['2030-01-31T12:00:00Z']",
                "offset  | '2030-01-31 13:00:00+01'                | '2030-01-31T13:00:00+01:00'",
                "offset  | 1896091200000                           | '2030-01-31T12:00:00Z'",
                "zoned   | '2020-07-01 12:00Z[Europe/London]'      | '2020-07-01T13:00:00+01:00[Europe/London]'",
                "zoned   | '2020-07-01T12:00:00Z[Europe/London]'   | '2020-07-01T13:00:00+01:00[Europe/London]'",
                "legacy  | 1896091200000                           | '2030-01-31T12:00:00.000+00:00'",
                "legacy  | 1896091200                              | '2030-01-31T12:00:00.000+00:00'",
                "legacy  | 473385600000                            | '1985-01-01T00:00:00.000+00:00'",
                "local   | '2030-01-31 12:00:00'                   | '2030-01-31T12:00:00'",
                "day     | '2030-01-31'                            | '2030-01-31'",
                "day     | '2030-01-31 00:00:00'                   | '2030-01-31'",
                "zone    | 'Europe/London'                         | 'Europe/London'",
                "charset | 'latin1'                                | 'ISO-8859-1'",
                "whole   | 1250.0                                  | 1250",
                "small   | -1.25e3                                 | -1250",
                "large   | 1250.00                                 | 1250",
                "price   | 1250.00                                 | 1250.00"
            })
    void aClearFormIsUnderstood(String field, String sent, String meant) {
        byte[] reply = ask(TABLES, "Any {'" + field + "':" + sent + "}");

        assertThat(Explanation.reasonIn(reply)).isEmpty();
        assertThat(applied(Meaning.in(reply).orElseThrow().request()).replace('"', '\''))
                .contains("'" + field + "':" + meant);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "at     | '20300131'                         | must be a time with an offset",
                "at     | 20300131                           | must be a time with an offset",
                "at     | '203001311200'                     | must be a time with an offset",
                "at     | '20300131120000'                   | must be a time with an offset",
                "at     | '2030'                             | must be a time with an offset",
                "at     | 1896091200000000                   | must be a time with an offset",
                "at     | 1e999999999                        | must be a time with an offset",
                "at     | ''                                 | must be a time with an offset",
                "at     | '2030-01-31'                       | must be a time with an offset",
                "at     | '2030-01-31 12:00:00'              | must be a time with an offset",
                "at     | '2030-02-31 12:00:00Z'             | must be a time with an offset",
                "offset | '20300131'                         | must be a time with an offset",
                "legacy | '20300131'                         | must be a time with an offset",
                "zoned  | '2030-01-31T12:00Z[Europe/Lundon]' | which a known zone may follow",
                "local  | '2030-01-31T12:00:00.000Z'         | must be a time without an offset",
                "local  | '2030-01-31 12:00:00+01'           | must be a time without an offset",
                "day    | 20300131                           | must be a date",
                "day    | '2030-01-30T23:00:00.000Z'         | must be a date",
                "zone   | 'Europe/Lundon'                    | must be a valid TimeZone",
                "whole  | 1250.5                             | must be a",
                "whole  | 1.2345678901234568e18              | must be a",
                "large  | 1250.5                             | must be a whole number",
                "small  | 3000000000.0                       | is too large"
            })
    void aFormThatWouldHaveToBeGuessedIsRefused(String field, String sent, String rule) {
        assertThat(Explanation.reasonIn(ask(TABLES, "Any {'" + field + "':" + sent + "}"))
                        .orElseThrow())
                .contains("the field " + field + " ", rule);
    }

    @Test
    void theLogIsReadAsBefore() {
        assertThat(applied(command("Any {'at':'20300131'}").request())).contains("1970-08-23T22:55:31Z");
        assertThat(applied(command("Any {'whole':1250.0}").request())).startsWith("-");
    }

    @Test
    void aRequestThatReplicasReadRightKeepsItsBytes() {
        String deposit = "Deposit { 'wallet':'w', 'cents':5 }";
        Meaning meaning = Meaning.in(ask(TABLES, deposit)).orElseThrow();

        assertThat(meaning.request()).isEqualTo(command(deposit).request());
        assertThat(meaning.hasDates()).isFalse();
        assertThat(Meaning.in(ask(TABLES, "Any {}")).orElseThrow().hasDates()).isTrue();
    }

    @Test
    void aRequestIsRoutedByWhatItMeans() {
        byte[] question = new RoutingQuestion(command("Deposit {'wallet':'w','cents':5.0}")).encode();

        assertThat(TABLES.query(0L, question, () -> null, Optional.empty())).isEqualTo(RoutingQuestion.reply("w"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "day   | java.time.LocalDate     | yyyyMMdd                   | 20300131",
                "local | java.time.LocalDateTime | yyyy-MM-dd HH:mm:ss        | 2030-01-31 12:00:00",
                "zoned | java.time.ZonedDateTime | yyyy-MM-dd HH:mm '['VV']'  | 2030-01-31 12:00 [Europe/London]"
            })
    void aProgramsOwnPatternStays(String field, Class<?> type, String pattern, String sent) {
        Codecs own = Codecs.jackson(new SimpleModule() {
            @Override
            public void setupModule(SetupContext context) {
                context.configOverride(type).setFormat(JsonFormat.Value.forPattern(pattern));
            }
        });
        String request = "Any {'" + field + "':'" + sent + "'}";

        assertThat(Meaning.in(ask(tables(own), request)).map(Meaning::request))
                .contains(command(request).request());
    }

    @Test
    void aProgramsOwnFormatStays() {
        Codecs compact = Codecs.jackson(new SimpleModule()
                .addDeserializer(LocalDate.class, new LocalDateDeserializer(DateTimeFormatter.BASIC_ISO_DATE)));

        assertThat(Meaning.in(ask(tables(compact), "Due {'day':'20300131'}"))).isPresent();
    }
}
