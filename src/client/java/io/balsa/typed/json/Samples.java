package io.balsa.typed.json;

import static java.util.Map.entry;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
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
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Makes up one value of a type. A record or class is made by the constructor that Jackson calls too, so that the value
 * is one that a client could send. No two numbers or texts in a small value are equal, which shows swapped fields.
 */
final class Samples {
    private static final int DEEPEST = 12;
    private static final int MOST_PARTS = 1000;
    private static final int PARTS_WITH_FULL_COLLECTIONS = 100;

    private static final Map<Class<?>, Function<Samples, Object>> PLAIN = Map.ofEntries(
            entry(String.class, Samples::text),
            entry(Boolean.class, one -> one.number() % 2 == 0),
            entry(Character.class, one -> (char) ('a' + one.number() % 26)),
            entry(Byte.class, one -> (byte) one.number()),
            entry(Short.class, one -> (short) one.number()),
            entry(Integer.class, Samples::number),
            entry(Long.class, one -> (long) one.number()),
            entry(Float.class, one -> (float) one.fraction()),
            entry(Double.class, Samples::fraction),
            entry(BigInteger.class, one -> BigInteger.valueOf(one.number())),
            entry(BigDecimal.class, one -> BigDecimal.valueOf(one.number() * 101L, one.isOdd() ? 9 : 2)),
            entry(OptionalInt.class, one -> OptionalInt.of(one.number())),
            entry(OptionalLong.class, one -> OptionalLong.of(one.number())),
            entry(OptionalDouble.class, one -> OptionalDouble.of(one.fraction())),
            entry(UUID.class, one -> new UUID(1, one.number())),
            entry(URI.class, one -> URI.create("urn:sample:" + one.number())),
            entry(Duration.class, one -> Duration.ofSeconds(one.number(), one.nanos())),
            entry(Period.class, one -> Period.ofDays(one.number())),
            entry(Instant.class, one -> one.time().toInstant()),
            entry(LocalDate.class, one -> one.time().toLocalDate()),
            entry(LocalTime.class, one -> one.time().toLocalTime()),
            entry(LocalDateTime.class, one -> one.time().toLocalDateTime()),
            entry(OffsetTime.class, one -> one.time().toOffsetTime()),
            entry(OffsetDateTime.class, Samples::time),
            entry(ZonedDateTime.class, one -> one.time().toZonedDateTime()),
            entry(Year.class, one -> Year.from(one.time())),
            entry(YearMonth.class, one -> YearMonth.from(one.time())),
            entry(MonthDay.class, one -> MonthDay.from(one.time())),
            entry(ZoneId.class, one -> one.time().getOffset()),
            entry(ZoneOffset.class, one -> one.time().getOffset()));

    private final TypeFactory types;
    private final Predicate<JavaType> isBean;
    private final Kind kind;
    private int count;
    private int parts;

    /** Texts differ between the kinds, so that a constructor that checks them may accept one. */
    enum Kind {
        LETTERS,
        CAPITALS,
        DIGITS,
        /** Has nanoseconds, special characters and empty values, which a program may never have. */
        ODD
    }

    /** No value was made: the type is unknown, or a constructor has rejected its arguments. */
    static final class NoSampleException extends Exception {
        private static final long serialVersionUID = 1L;

        NoSampleException(Throwable cause) {
            super(null, cause, false, false);
        }
    }

    /** @param isBean whether Jackson reads a type by its constructor, and not by code of a module */
    Samples(TypeFactory types, Predicate<JavaType> isBean, Kind kind) {
        this.types = types;
        this.isBean = isBean;
        this.kind = kind;
        this.count = List.of(Kind.values()).indexOf(kind);
    }

    Object of(JavaType type) throws NoSampleException {
        return of(type, 0);
    }

    private Object of(JavaType type, int depth) throws NoSampleException {
        Class<?> raw = type.isPrimitive() ? ClassUtil.wrapperType(type.getRawClass()) : type.getRawClass();
        if (depth > DEEPEST || ++parts > MOST_PARTS) {
            throw new NoSampleException(null);
        } else if (PLAIN.containsKey(raw)) {
            return PLAIN.get(raw).apply(this);
        } else if (raw.isEnum() && raw.getEnumConstants().length > 0) {
            return raw.getEnumConstants()[number() % raw.getEnumConstants().length];
        } else if (SealedTypes.isSealedInterface(raw)) {
            return leaf(type, depth);
        } else if (type.isContainerType() || type.isReferenceType()) {
            return container(type, depth);
        }
        Optional<Object> singleton = Singletons.instanceOf(raw);
        return singleton.isPresent() ? singleton.get() : created(type, depth);
    }

    private Object leaf(JavaType type, int depth) throws NoSampleException {
        List<Class<?>> leaves = SealedTypes.leavesOf(type.getRawClass());
        int first = number();
        NoSampleException last = new NoSampleException(null);
        for (int next = 0; next < leaves.size(); next++) {
            try {
                return of(types.constructSpecializedType(type, leaves.get((first + next) % leaves.size())), depth + 1);
            } catch (NoSampleException tryTheNext) {
                last = tryTheNext;
            }
        }
        throw last;
    }

    private Object container(JavaType type, int depth) throws NoSampleException {
        Class<?> raw = type.getRawClass();
        boolean empty = depth > 4 || parts > PARTS_WITH_FULL_COLLECTIONS || (isOdd() && raw == Optional.class);
        List<Object> contents = new ArrayList<>();
        for (int left = empty ? 0 : 2; left > 0; left--) {
            contents.add(of(type.getContentType(), depth + 1));
        }
        if (!isOdd()) {
            contents.removeIf(Optional.empty()::equals); // it would be a null, for which a request is refused
        }
        if (raw == Optional.class) {
            return contents.stream().findFirst();
        } else if (raw.isArray()) {
            return array(raw.getComponentType(), contents);
        } else if (type.isMapLikeType() && raw.isAssignableFrom(TreeMap.class)) {
            Map<Object, Object> map = SortedMap.class.isAssignableFrom(raw) ? new TreeMap<>() : new HashMap<>();
            for (Object value : contents) {
                map.put(of(type.getKeyType(), depth + 1), value);
            }
            return map;
        }
        return collection(raw, contents);
    }

    private static Object collection(Class<?> raw, List<Object> contents) throws NoSampleException {
        if (raw.isInstance(contents)) {
            return contents;
        } else if (raw == Set.class) {
            return new HashSet<>(contents);
        } else if (SortedSet.class.isAssignableFrom(raw) && raw.isAssignableFrom(TreeSet.class)) {
            return new TreeSet<>(contents);
        }
        throw new NoSampleException(null);
    }

    private static Object array(Class<?> elements, List<Object> contents) {
        Object array = Array.newInstance(elements, contents.size());
        for (int at = 0; at < contents.size(); at++) {
            Array.set(array, at, contents.get(at));
        }
        return array;
    }

    private Object created(JavaType type, int depth) throws NoSampleException {
        try {
            Executable creator = creatorOf(type);
            Object[] arguments = new Object[creator.getParameterCount()];
            for (int at = 0; at < arguments.length; at++) {
                JavaType declared =
                        types.resolveMemberType(creator.getParameters()[at].getParameterizedType(), type.getBindings());
                arguments[at] = of(declared, depth + 1);
            }
            creator.setAccessible(true);
            Object created = creator instanceof Constructor<?> constructor
                    ? constructor.newInstance(arguments)
                    : ((Method) creator).invoke(null, arguments);
            return Optional.ofNullable(created).orElseThrow(() -> new NoSampleException(null));
        } catch (ReflectiveOperationException | RuntimeException rejected) {
            throw new NoSampleException(rejected);
        }
    }

    private Executable creatorOf(JavaType type) throws NoSampleException, NoSuchMethodException {
        Class<?> raw = type.getRawClass();
        Optional<Executable> annotated = Classes.creatorOf(raw);
        if (!isBean.test(type) || (annotated.isEmpty() && !raw.isRecord())) {
            throw new NoSampleException(null);
        }
        return annotated.isPresent()
                ? annotated.get()
                : raw.getDeclaredConstructor(Stream.of(raw.getRecordComponents())
                        .map(RecordComponent::getType)
                        .toArray(Class<?>[]::new));
    }

    private boolean isOdd() {
        return kind == Kind.ODD;
    }

    /** Small, because a constructor may take it for a size. */
    private int number() {
        return 1 + count++ % 100;
    }

    private double fraction() {
        return number() + (isOdd() ? 1 / 3.0 : 0.5);
    }

    private int nanos() {
        return isOdd() ? 123_456_789 : 0;
    }

    private OffsetDateTime time() {
        int number = number();
        return OffsetDateTime.of(2001, 1, 1, 1, 1, number % 60, nanos(), ZoneOffset.ofHours(isOdd() ? -7 : 0))
                .plusDays(number);
    }

    private String text() {
        int number = number();
        return switch (kind) {
            case LETTERS -> "ab" + (char) ('a' + number % 26);
            case CAPITALS -> "AB" + (char) ('A' + number % 26);
            case DIGITS -> Integer.toString(number);
            case ODD -> " é&<\"'%\\/:,;|+_ " + number;
        };
    }
}
