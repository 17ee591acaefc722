package io.balsa.typed;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/** Composes types from all that the manual allows, each with a source of its values. All have an exact equals. */
final class GeneratedTypes {
    private static final TypeFactory TYPES =
            new ObjectMapper().registerModule(new Jdk8Module()).getTypeFactory();

    record Generated(JavaType type, Function<SplittableRandom, Object> values) {}

    record Box<T>(T content) {}

    record Pair<A, B>(@JsonProperty("1st") A first, B second) {}

    sealed interface Either<L, R> {}

    record Left<L, R>(L value) implements Either<L, R> {}

    record Right<L, R>(List<R> values) implements Either<L, R> {}

    sealed interface Mark {}

    record Blank() implements Mark {}

    record Code(@JsonValue String text) implements Mark {}

    enum Suit implements Mark {
        @JsonProperty("h")
        HEARTS,
        SPADES {
            @Override
            public String toString() {
                return "black";
            }
        }
    }

    record Cents(long amount) {
        @JsonCreator
        static Cents parse(String text) {
            return new Cents(Long.parseLong(text));
        }

        @JsonValue
        String printed() {
            return Long.toString(amount);
        }
    }

    private static final List<Generated> LEAVES = List.of(
            leaf(String.class, "", "null", " a\n", "\ud800", "é😀\"\\", "\0", "1"),
            leaf(Character.class, 'a', '\0', '"', ' ', '\udc00'),
            leaf(Boolean.class, true, false),
            leaf(Byte.class, Byte.MIN_VALUE, Byte.MAX_VALUE),
            leaf(Short.class, Short.MIN_VALUE, (short) 0),
            leaf(Integer.class, Integer.MIN_VALUE, 0, 7),
            leaf(Long.class, Long.MIN_VALUE, Long.MAX_VALUE, 1L),
            leaf(Float.class, Float.NaN, -0f, 0f, Float.MIN_VALUE, Float.MAX_VALUE, 0.1f, Float.NEGATIVE_INFINITY),
            leaf(Double.class, Double.NaN, -0.0, 0.0, Double.MIN_VALUE, 0.1, 1e300, Double.POSITIVE_INFINITY),
            leaf(BigInteger.class, BigInteger.ZERO, BigInteger.TEN.pow(600).negate()),
            leaf(
                    BigDecimal.class,
                    Stream.of("0.00", "1E+3", "1000", "-1.50", "1E-700")
                            .map(BigDecimal::new)
                            .toArray()),
            leaf(UUID.class, new UUID(0, 0), new UUID(-1, 1)),
            leaf(OptionalLong.class, OptionalLong.of(Long.MIN_VALUE), OptionalLong.of(0)),
            leaf(OptionalDouble.class, OptionalDouble.of(Double.NaN), OptionalDouble.of(-0.0)),
            leaf(Instant.class, Instant.MIN, Instant.MAX, Instant.EPOCH, Instant.ofEpochSecond(-1, 1)),
            leaf(Duration.class, Duration.ZERO, Duration.ofSeconds(-1, 1), Duration.ofSeconds(Long.MAX_VALUE)),
            leaf(Period.class, Period.ZERO, Period.of(-1, 14, 40)),
            leaf(LocalDate.class, LocalDate.MIN, LocalDate.MAX, LocalDate.of(0, 1, 1), LocalDate.of(1582, 10, 10)),
            leaf(LocalTime.class, LocalTime.MIN, LocalTime.MAX),
            leaf(LocalDateTime.class, LocalDateTime.MIN, LocalDateTime.MAX),
            leaf(OffsetTime.class, OffsetTime.MIN, OffsetTime.MAX),
            leaf(
                    OffsetDateTime.class,
                    OffsetDateTime.MIN,
                    OffsetDateTime.MAX,
                    time("Z").toOffsetDateTime()),
            leaf(
                    ZonedDateTime.class,
                    time("Z"),
                    time("UTC"),
                    time("+01:02:03"),
                    time("GMT+2"),
                    time("Europe/Paris"),
                    time("Europe/Paris").withLaterOffsetAtOverlap()),
            leaf(Year.class, Year.of(Year.MIN_VALUE), Year.of(5), Year.of(12_345)),
            leaf(YearMonth.class, YearMonth.of(-1, 1), YearMonth.of(12_345, 12)),
            leaf(MonthDay.class, MonthDay.of(2, 29), MonthDay.of(1, 1)),
            leaf(ZoneId.class, ZoneId.of("UTC"), ZoneOffset.UTC, ZoneId.of("Asia/Kolkata")),
            leaf(ZoneOffset.class, ZoneOffset.MIN, ZoneOffset.UTC),
            leaf(Month.class, Month.JANUARY, Month.DECEMBER),
            leaf(DayOfWeek.class, DayOfWeek.MONDAY, DayOfWeek.SUNDAY),
            leaf(Suit.class, Suit.HEARTS, Suit.SPADES),
            leaf(Code.class, new Code(""), new Code("a")),
            leaf(Cents.class, new Cents(-1), new Cents(2)),
            leaf(Mark.class, new Blank(), new Code("h"), Suit.HEARTS, Suit.SPADES));

    private GeneratedTypes() {}

    private static ZonedDateTime time(String zone) {
        return ZonedDateTime.of(2030, 10, 27, 2, 30, 0, 1, ZoneId.of(zone));
    }

    static Generated leaf(Class<?> type, Object... values) {
        return new Generated(TYPES.constructType(type), random -> values[random.nextInt(values.length)]);
    }

    static Generated anyLeaf(SplittableRandom random) {
        return LEAVES.get(random.nextInt(LEAVES.size()));
    }

    /** Returns a record that has the type somewhere below up to three others. */
    static Generated around(Generated inner, SplittableRandom random) {
        Generated type = inner;
        for (int left = random.nextInt(4); left > 0; left--) {
            type = wrapped(type, anyLeaf(random), random.nextInt(9));
        }
        return wrapped(type, inner, 0);
    }

    private static Generated wrapped(Generated one, Generated other, int kind) {
        Function<SplittableRandom, Object> first = one.values();
        Function<SplittableRandom, Object> second = other.values();
        return switch (kind) {
            case 0 -> of(Box.class, random -> new Box<>(first.apply(random)), one);
            case 1 -> of(Pair.class, random -> new Pair<>(first.apply(random), second.apply(random)), one, other);
            case 2 -> of(List.class, random -> some(one, random), one);
            case 3 -> of(Set.class, random -> new HashSet<>(some(one, random)), one);
            case 4 -> of(Optional.class, random -> some(one, random).stream().findFirst(), one);
            case 5 -> of(Map.class, random -> map(one, other, random), one, other);
            case 6 -> of(Map.class, random -> map(other, one, random), other, one);
            case 7 -> of(Either.class, random -> either(one, other, random), one, other);
            default -> of(Either.class, random -> either(other, one, random), other, one);
        };
    }

    private static Generated of(Class<?> generic, Function<SplittableRandom, Object> values, Generated... arguments) {
        JavaType[] types = Stream.of(arguments).map(Generated::type).toArray(JavaType[]::new);
        return new Generated(
                generic == Optional.class
                        ? TYPES.constructReferenceType(generic, types[0])
                        : TYPES.constructParametricType(generic, types),
                values);
    }

    private static List<Object> some(Generated element, SplittableRandom random) {
        List<Object> all = new ArrayList<>();
        for (int left = random.nextInt(4); left > 0; left--) {
            all.add(element.values().apply(random));
        }
        return all;
    }

    private static Object map(Generated keys, Generated values, SplittableRandom random) {
        Map<Object, Object> map = new HashMap<>();
        some(keys, random).forEach(key -> map.put(key, values.values().apply(random)));
        return map;
    }

    private static Object either(Generated left, Generated right, SplittableRandom random) {
        return random.nextBoolean() ? new Left<>(left.values().apply(random)) : new Right<>(some(right, random));
    }
}
