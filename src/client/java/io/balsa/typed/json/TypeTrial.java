package io.balsa.typed.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.balsa.InternalApi;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Judges a type by what a mapper does with it. It follows the fields that Jackson writes, and writes and reads {@link
 * Samples} of each type on the way.
 *
 * <p>Released versions have accepted types with flaws, so the caller decides what a flaw means. What no version has
 * accepted is rejected by {@link TypeCheck}.
 */
@InternalApi
public final class TypeTrial {
    /** Ends the way through a class that has itself as a field, with ever longer type arguments. */
    private static final int LONGEST_PATH = 1000;

    private static final Set<Class<?>> EXACT_CONTAINERS = Set.of(List.class, Set.class, Map.class, Optional.class);

    private final ObjectMapper mapper;
    private final ObjectReader reader;
    private final boolean ofRequest;
    private final Set<JavaType> seen = new HashSet<>();
    private final Map<JavaType, JacksonView> views = new HashMap<>();
    private final Set<String> forms = new TreeSet<>();
    private final List<String> flaws = new ArrayList<>();

    /** Whether a reply has annotations such as {@code @JsonIgnore}, by which its author wants it to change. */
    private final boolean changesByIntent;

    private boolean checksEachValue;

    private TypeTrial(ObjectMapper mapper, ObjectReader reader, boolean ofRequest) {
        this.mapper = mapper;
        this.reader = reader;
        this.ofRequest = ofRequest;
        this.changesByIntent = !TypeCheck.isExact(reader.getValueType(), mapper);
    }

    /** Judges the type of a reader, which {@link TypeCheck} has accepted. It calls constructors of the program. */
    public static Verdict of(ObjectMapper mapper, ObjectReader reader, boolean ofRequest) {
        TypeTrial trial = new TypeTrial(mapper, reader, ofRequest);
        JavaType type = reader.getValueType();
        trial.visit(type, type.getRawClass().getSimpleName());
        trial.visitAlone(type, type.getRawClass().getSimpleName());
        return new Verdict(
                List.copyOf(trial.forms),
                List.copyOf(trial.flaws),
                trial.checksEachValue && !trial.changesByIntent,
                trial.seen.stream().map(JavaType::getRawClass).anyMatch(ForeignValues::mayBeMisread));
    }

    /** Makes up a value of a record, to show to a user; empty if its constructor accepts none. */
    public static Optional<Object> example(Class<?> record) {
        TypeFactory types = TypeFactory.defaultInstance();
        try {
            return Optional.of(
                    new Samples(types, JavaType::isRecordType, Samples.Kind.LETTERS).of(types.constructType(record)));
        } catch (Samples.NoSampleException | RuntimeException none) {
            return Optional.empty();
        }
    }

    /** A type is not tried once a flaw is known, which may be that of a part. */
    private void visit(JavaType type, String path) {
        if (!seen.add(type) || path.length() > LONGEST_PATH) {
            return;
        }
        Optional<String> flaw;
        try {
            flaw = visitParts(type, path)
                    .or(() -> flaws.isEmpty() && !changesByIntent ? tried(type) : Optional.empty());
        } catch (JsonProcessingException | IllegalArgumentException e) {
            flaw = Optional.of("Jackson cannot handle: " + firstLine(e));
        } catch (RuntimeException ofAModule) {
            checksEachValue = true; // a serializer may need the field that it writes
            return;
        }
        flaw.ifPresent(why -> flaws.add(path + " has the type " + type.toCanonical() + ", which " + why));
        checksEachValue |= flaw.isPresent();
    }

    /** A whole value and an element of a set are written alone, and Jackson then forgets a sealed type's arguments. */
    private void visitAlone(JavaType type, String path) {
        if (!flaws.isEmpty() || !type.hasGenericTypes() || !SealedTypes.isSealedInterface(type.getRawClass())) {
            return;
        }
        if (!changesByIntent
                && firstFailure(type, value -> roundTrip(type, value)).isPresent()) {
            flaws.add(path + " has the type " + type.toCanonical()
                    + ", which loses its type arguments when it is not a field: put it into a record");
        }
        checksEachValue = true;
    }

    /** Returns a flaw of the type itself that needs no trial. */
    private Optional<String> visitParts(JavaType type, String path) throws JsonProcessingException {
        Class<?> raw = type.getRawClass();
        if (type.isContainerType() || type.isReferenceType()) {
            Optional.ofNullable(type.getKeyType()).ifPresent(key -> visit(key, path + "[]"));
            visit(type.getContentType(), path + "[]");
            if (type.isTypeOrSubTypeOf(Set.class)) {
                visitAlone(type.getContentType(), path + "[]");
            }
            checksEachValue |= !raw.isArray() && !EXACT_CONTAINERS.contains(raw);
            return flawOfContainer(raw);
        } else if (SealedTypes.isSealedInterface(raw)) {
            leavesOf(type)
                    .forEach(leaf -> visit(leaf, path + "." + leaf.getRawClass().getSimpleName()));
            return Optional.empty();
        }
        JacksonView view = view(type);
        JsonForms.of(type, view, mapper).ifPresent(forms::add);
        view.written().stream().filter(view::reads).forEach(field -> visit(field.getType(), path + "." + name(field)));
        view.value().filter(value -> !raw.isEnum() && !value.isJavaLangObject()).ifPresent(value -> visit(value, path));
        boolean isPlain = (raw.isRecord() || Singletons.isSingleton(raw)) && view.isWrittenAsBean();
        checksEachValue |= !Classes.isOfJdk(raw) && !raw.isEnum() && !isPlain;
        return view.lossOfTime(type).or(() -> changesByIntent ? Optional.empty() : flawOfClass(type, view));
    }

    private Optional<String> flawOfClass(JavaType type, JacksonView view) {
        return view.isAbstract() && !namesItsSubtypes(type)
                ? Optional.of("cannot be read: declare a record or a sealed interface")
                : TypeCheck.objectionTo(type.getRawClass()).or(() -> view.mismatch(ofRequest));
    }

    private boolean namesItsSubtypes(JavaType type) {
        return mapper.getDeserializationConfig()
                .introspectClassAnnotations(type)
                .getClassAnnotations()
                .has(JsonTypeInfo.class);
    }

    private static Optional<String> flawOfContainer(Class<?> raw) {
        if (LinkedHashMap.class.isAssignableFrom(raw) || LinkedHashSet.class.isAssignableFrom(raw)) {
            return Optional.of(TypeCheck.LOSES_ORDER);
        }
        boolean extendsJdk = List.of(ArrayList.class, HashSet.class, HashMap.class).stream()
                .anyMatch(known -> known.isAssignableFrom(raw));
        return Classes.fieldsOf(raw).stream()
                .filter(field -> extendsJdk)
                .findFirst()
                .map(field -> "would lose its field " + field.getName() + ": put it and the collection into a record");
    }

    private static String name(BeanPropertyWriter field) {
        return field.getMember().getDeclaringClass().isRecord()
                ? field.getMember().getName()
                : field.getName();
    }

    private List<JavaType> leavesOf(JavaType type) {
        return SealedTypes.leavesOf(type.getRawClass()).stream()
                .map(leaf -> mapper.getTypeFactory().constructSpecializedType(type, leaf))
                .toList();
    }

    private JacksonView view(JavaType type) throws JsonMappingException {
        if (!views.containsKey(type)) {
            views.put(type, JacksonView.of(type, mapper));
        }
        return views.get(type);
    }

    private boolean isBean(JavaType type) {
        try {
            return view(type).isReadAsBean();
        } catch (JsonMappingException reportedByTheVisit) {
            return false;
        }
    }

    /** A list keeps the arguments of a sealed type, as a field does. */
    private Optional<String> tried(JavaType type) {
        JavaType list = mapper.getTypeFactory().constructCollectionType(List.class, type);
        return SealedTypes.isSealedInterface(type.getRawClass())
                ? firstFailure(type, value -> roundTrip(list, List.of(value)))
                : firstFailure(type, value -> roundTrip(type, value));
    }

    /** Tries each constant of an enum, each record of a sealed interface, or some values of any other type. */
    private Optional<String> firstFailure(JavaType type, Function<Object, Optional<String>> trial) {
        List<Object> usual = new ArrayList<>();
        if (type.getRawClass().isEnum()) {
            usual.addAll(List.of(type.getRawClass().getEnumConstants()));
        } else {
            for (JavaType leaf : SealedTypes.isSealedInterface(type.getRawClass()) ? leavesOf(type) : List.of(type)) {
                List.of(Samples.Kind.LETTERS, Samples.Kind.CAPITALS, Samples.Kind.DIGITS)
                        .forEach(kind -> sample(leaf, kind).ifPresent(usual::add));
                Optional<Object> odd = sample(leaf, Samples.Kind.ODD);
                boolean survives = odd.isPresent() && trial.apply(odd.get()).isEmpty();
                checksEachValue |= !survives;
            }
        }
        return usual.stream().flatMap(value -> trial.apply(value).stream()).findFirst();
    }

    private Optional<Object> sample(JavaType type, Samples.Kind kind) {
        try {
            return Optional.of(new Samples(mapper.getTypeFactory(), this::isBean, kind).of(type));
        } catch (Samples.NoSampleException | RuntimeException none) {
            return Optional.empty();
        }
    }

    private Optional<String> roundTrip(JavaType type, Object value) {
        String json;
        try {
            json = new String(mapper.writerFor(type).writeValueAsBytes(value), UTF_8);
        } catch (InvalidDefinitionException e) {
            return Optional.of("cannot be written (" + firstLine(e) + "): declare a plain record");
        } catch (JsonProcessingException | RuntimeException ofAGetter) {
            checksEachValue = true; // it may rely on something that a made-up value lacks
            return Optional.empty();
        }
        String next = "; let its constructor take what its accessors give, and keep that as it is";
        try {
            return ValueComparison.change(value, reader.forType(type).readValue(SurrogateEscapes.decode(json)))
                    .map(change -> "changes when it is written as " + json + " and read: " + change + next);
        } catch (JsonProcessingException | RuntimeException e) {
            return Optional.of("is written as " + json + ", and cannot be read from that: " + firstLine(e) + next);
        }
    }

    private static String firstLine(Exception failure) {
        return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    }
}
