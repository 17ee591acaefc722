package io.balsa.typed.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.balsa.InternalApi;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

/**
 * Compares a value with what a codec has made of it. {@code equals} would not do: arrays and many classes have none,
 * and others compare only an id.
 *
 * <p>The class of a collection does not count, nor the order of a map or set that is not sorted, nor a transient field.
 * An empty {@code Optional} counts as the null that it was written for. A {@code JsonNode} counts by its JSON.
 */
@InternalApi
public final class ValueComparison {
    private static final Optional<String> SAME = Optional.empty();
    private static final Optional<String> CHANGED = Optional.of(" comes back as another value");
    private static final Optional<String> RESIZED = Optional.of(" comes back with another size");
    private static final Set<Object> EMPTY =
            Set.of(Optional.empty(), OptionalInt.empty(), OptionalLong.empty(), OptionalDouble.empty());

    private static final ClassValue<Parts> PARTS = new ClassValue<>() {
        @Override
        protected Parts computeValue(Class<?> type) {
            boolean ofJdk = Classes.isOfJdk(type);
            return new Parts(
                    ofJdk,
                    Classes.hasEquals(type),
                    !ofJdk && Classes.creatorOf(type).isPresent(),
                    Classes.fieldsOf(type));
        }
    };

    /** The objects whose fields are being compared. One of them may point back to another. */
    private final Set<Object> entered = Collections.newSetFromMap(new IdentityHashMap<>(2));

    private record Parts(boolean ofJdk, boolean hasEquals, boolean hasCreator, List<Field> fields) {}

    private ValueComparison() {}

    /** Names the first part that differs, as in {@code Book.orders[].at comes back as another value}, but no value. */
    public static Optional<String> change(Object written, Object read) {
        return new ValueComparison()
                .compare(written, read)
                .map(rest -> (written == null ? "null" : written.getClass().getSimpleName()) + rest);
    }

    private Optional<String> compare(Object one, Object other) {
        if (one == other) {
            return SAME;
        } else if (one == null || other == null) {
            return sameIf(one == null && (other instanceof JsonNode tree ? tree.isNull() : EMPTY.contains(other)));
        } else if (one instanceof String || one instanceof Long || one instanceof Enum<?>) {
            return sameIf(one.equals(other));
        } else if (one instanceof Record) {
            return one.getClass() == other.getClass() ? fields(one, other, false) : otherClass(one, other);
        } else if (one instanceof Map<?, ?> map && other instanceof Map<?, ?> back) {
            return maps(map, back);
        } else if (one instanceof Collection<?> all && other instanceof Collection<?> back) {
            return collections(all, back);
        } else if (one instanceof Object[] all && other instanceof Object[] back) {
            return inOrder(Arrays.asList(all), Arrays.asList(back));
        } else if (one instanceof JsonNode tree && other instanceof JsonNode back) {
            return sameIf(tree.equals((leaf, read) -> isSameLeaf(leaf, read) ? 0 : 1, back));
        }
        Parts parts = PARTS.get(one.getClass());
        return parts.ofJdk() ? ofJdk(one, other, parts) : objects(one, other, parts);
    }

    private static boolean isSameLeaf(JsonNode one, JsonNode other) {
        if (one.equals(other) || one.toString().equals(other.toString())) {
            return true;
        }
        return one.isNumber()
                && other.isNumber()
                && new BigDecimal(one.asText()).compareTo(new BigDecimal(other.asText())) == 0;
    }

    private Optional<String> ofJdk(Object one, Object other, Parts parts) {
        if (one instanceof Optional<?> wrapper && other instanceof Optional<?> back) {
            boolean filled = wrapper.isEmpty() && back.filter(EMPTY::contains).isPresent();
            return filled ? CHANGED : compare(wrapper.orElse(null), back.orElse(null));
        } else if (one instanceof AtomicReference<?> wrapper && other instanceof AtomicReference<?> back) {
            return compare(wrapper.get(), back.get());
        } else if (one instanceof Date date && other instanceof Date back) {
            return sameIf(isTimestamp(one) ? date.toInstant().equals(back.toInstant()) : other.equals(one));
        } else if (one instanceof Pattern pattern && other instanceof Pattern back && pattern.flags() != back.flags()) {
            return CHANGED;
        } else if (parts.hasEquals() || one.getClass().isArray()) {
            return sameIf(Objects.deepEquals(one, other));
        }
        boolean printsAll = one instanceof Number
                || one instanceof CharSequence
                || one instanceof AtomicBoolean
                || one instanceof Pattern;
        return sameIf(!printsAll || one.toString().equals(other.toString()));
    }

    /** Goes by the name, because a client may run without the module {@code java.sql}. */
    private static boolean isTimestamp(Object value) {
        return value.getClass().getName().equals("java.sql.Timestamp");
    }

    /** A library's {@code equals} is trusted, because the same value may have other fields, as a balanced tree has. */
    private Optional<String> objects(Object one, Object other, Parts parts) {
        boolean equal = parts.hasEquals() && one.equals(other);
        if (one.getClass() != other.getClass()) {
            return equal && !other.getClass().isInstance(one) ? SAME : otherClass(one, other);
        } else if (parts.hasEquals() && (parts.fields().isEmpty() || (equal && !parts.hasCreator()))) {
            return sameIf(equal);
        } else if (!entered.add(one)) {
            return SAME;
        }
        Optional<String> change = fields(one, other, equal);
        entered.remove(one);
        return change;
    }

    /** @param onlyFinal whether other fields are taken for caches, as that of a hash code */
    private Optional<String> fields(Object one, Object other, boolean onlyFinal) {
        for (Field field : PARTS.get(one.getClass()).fields()) {
            Optional<String> change = onlyFinal && !Modifier.isFinal(field.getModifiers())
                    ? SAME
                    : compare(valueOf(field, one), valueOf(field, other));
            if (change.isPresent()) {
                return Optional.of("." + field.getName() + change.get());
            }
        }
        return SAME;
    }

    private Optional<String> maps(Map<?, ?> one, Map<?, ?> other) {
        if (one.size() != other.size()) {
            return RESIZED;
        } else if (one instanceof SortedMap<?, ?> && other instanceof SortedMap<?, ?>) {
            return sorted(one.keySet(), other.keySet()).or(() -> inOrder(one.values(), other.values()));
        }
        List<List<?>> unmatched = new ArrayList<>();
        for (Map.Entry<?, ?> entry : one.entrySet()) {
            if (!other.containsKey(entry.getKey())) {
                unmatched.add(pair(entry));
                continue;
            }
            Optional<String> change = compare(entry.getValue(), other.get(entry.getKey()));
            if (change.isPresent()) {
                return Optional.of("[]" + change.get());
            }
        }
        if (unmatched.isEmpty()) {
            return SAME;
        }
        return inAnyOrder(
                unmatched,
                other.entrySet().stream()
                        .filter(entry -> !one.containsKey(entry.getKey()))
                        .map(ValueComparison::pair)
                        .toList());
    }

    private static List<?> pair(Map.Entry<?, ?> entry) {
        return Arrays.<Object>asList(entry.getKey(), entry.getValue());
    }

    private Optional<String> collections(Collection<?> one, Collection<?> other) {
        if (one.size() != other.size()) {
            return RESIZED;
        } else if (one instanceof SortedSet<?> && other instanceof SortedSet<?>) {
            return sorted(one, other);
        }
        if (one instanceof Set<?> && other instanceof Set<?>) {
            return inAnyOrder(notIn(other, one), notIn(one, other));
        }
        return isEqualBag(one, other) ? SAME : inOrder(one, other);
    }

    /** A library may have a collection that is neither a list nor a set, and whose order means nothing. */
    private static boolean isEqualBag(Object one, Object other) {
        return !(one instanceof List<?>) && one.equals(other);
    }

    /** Elements and keys that are equal count as the same, so a large set needs no index of its own. */
    private static List<?> notIn(Collection<?> set, Collection<?> elements) {
        return elements.stream().filter(element -> !set.contains(element)).toList();
    }

    private Optional<String> sorted(Collection<?> one, Collection<?> other) {
        return inOrder(one, other)
                .map(change -> inAnyOrder(one, other).orElse(" comes back in another order, without its comparator"));
    }

    private Optional<String> inOrder(Collection<?> one, Collection<?> other) {
        if (one.size() != other.size()) {
            return RESIZED;
        }
        Iterator<?> back = other.iterator();
        for (Object element : one) {
            Optional<String> change = compare(element, back.next());
            if (change.isPresent()) {
                return Optional.of("[]" + change.get());
            }
        }
        return SAME;
    }

    private Optional<String> inAnyOrder(Iterable<?> one, Iterable<?> other) {
        Map<Integer, List<Object>> byHash = new HashMap<>();
        other.forEach(back -> byHash.computeIfAbsent(hash(back, 0), hash -> new ArrayList<>(1))
                .add(back));
        for (Object element : one) {
            if (!removeSame(element, byHash.getOrDefault(hash(element, 0), List.of()))) {
                return Optional.of("[]" + CHANGED.orElseThrow());
            }
        }
        return SAME;
    }

    private boolean removeSame(Object element, List<Object> candidates) {
        for (int at = 0; at < candidates.size(); at++) {
            if (compare(element, candidates.get(at)).isEmpty()) {
                candidates.remove(at);
                return true;
            }
        }
        return false;
    }

    /** Is the same for values that count as the same. It looks only a few levels deep, so a cycle does no harm. */
    private static int hash(Object value, int depth) {
        if (value == null || value instanceof NullNode || depth > 4) {
            return 0;
        } else if (value instanceof Optional<?> wrapper) {
            return hash(wrapper.orElse(null), depth);
        } else if (value instanceof Collection<?> all) {
            return all.stream().mapToInt(element -> hash(element, depth + 1)).sum();
        } else if (value instanceof Map<?, ?> map) {
            return hash(map.keySet(), depth) + 31 * hash(map.values(), depth);
        } else if (value instanceof Object[] all) {
            return hash(Arrays.asList(all), depth);
        } else if (value instanceof JsonNode tree) {
            return hashOfTexts(tree);
        } else if (value.getClass().isArray()) {
            return Arrays.deepHashCode(new Object[] {value});
        }
        Parts parts = PARTS.get(value.getClass());
        if (parts.hasEquals() && !(value instanceof Record) && (parts.ofJdk() || !parts.hasCreator())) {
            return value.hashCode();
        }
        int hash = 0;
        for (Field field : parts.fields()) {
            boolean counts = !parts.hasEquals() || Modifier.isFinal(field.getModifiers());
            hash = 31 * hash + (counts ? hash(valueOf(field, value), depth + 1) : 0);
        }
        return hash;
    }

    /** A tree's own hash code depends on the classes of its leaves. */
    private static int hashOfTexts(JsonNode tree) {
        int hash = tree.isNumber() ? (int) tree.floatValue() : tree.asText().hashCode();
        for (JsonNode part : tree) {
            hash += hashOfTexts(part);
        }
        return hash;
    }

    private static Object valueOf(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static Optional<String> sameIf(boolean same) {
        return same ? SAME : CHANGED;
    }

    private static Optional<String> otherClass(Object one, Object other) {
        return Optional.of(" is a " + one.getClass().getName() + ", and comes back as a "
                + other.getClass().getName());
    }
}
