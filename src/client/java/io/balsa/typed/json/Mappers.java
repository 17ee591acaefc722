package io.balsa.typed.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.ContextAttributes;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.std.NumberDeserializers;
import com.fasterxml.jackson.databind.introspect.AccessorNamingStrategy;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.AnnotationIntrospectorPair;
import com.fasterxml.jackson.databind.introspect.DefaultAccessorNamingStrategy;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.PolymorphicTypeValidator;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.balsa.InternalApi;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Creates the mappers. They name all their limits, because a program may change Jackson's defaults. */
@InternalApi
public final class Mappers {
    /** Low enough that no request overflows the stack, which would happen on some nodes only. */
    private static final int DEEPEST_REQUEST = 100;

    /** Parsing a number takes more than linear time. */
    private static final int LONGEST_NUMBER_IN_REQUEST = 1000;

    private Mappers() {}

    /** Rejects nulls. Leaves an empty {@code Optional} out, so that a version without that field can read the rest. */
    public static ObjectMapper forRequests(List<Module> modules) {
        ObjectMapper mapper = create(DEEPEST_REQUEST, LONGEST_NUMBER_IN_REQUEST, modules);
        mapper.registerModule(new SimpleModule().addDeserializer(BigDecimal.class, new BoundedDecimals()));
        mapper.setDefaultSetterInfo(JsonSetter.Value.construct(Nulls.FAIL, Nulls.FAIL));
        mapper.setDefaultPropertyInclusion(
                JsonInclude.Value.construct(JsonInclude.Include.NON_ABSENT, JsonInclude.Include.ALWAYS));
        for (Class<?> optional : List.of(Optional.class, OptionalInt.class, OptionalLong.class, OptionalDouble.class)) {
            mapper.configOverride(optional).setSetterInfo(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY));
        }
        return mapper;
    }

    /** Does {@link #forRequests} for JSON that another language has written; see {@link ForeignValues}. */
    public static ObjectMapper forForeignRequests(List<Module> modules) {
        return forRequests(Stream.concat(Stream.of(ForeignValues.module()), modules.stream())
                .toList());
    }

    /** Has no limits, so that it reads all that it has written. */
    public static ObjectMapper forStatesAndValues(List<Module> modules) {
        ObjectMapper mapper = create(Integer.MAX_VALUE, Integer.MAX_VALUE, modules);
        mapper.setDefaultAttributes(
                ContextAttributes.getEmpty().withSharedAttribute(NameLookup.class, NameLookup.AS_WRITTEN));
        return mapper.registerModule(new SimpleModule().setDeserializerModifier(new ComputedFields(mapper)));
    }

    /** Does {@link #forStatesAndValues}, and reports the unknown fields even of a class that ignores them. */
    public static ObjectMapper forValues(List<Module> modules) {
        ObjectMapper mapper = forStatesAndValues(modules);
        return mapper.setAnnotationIntrospector(
                new NoneIgnoresUnknown(mapper.getDeserializationConfig().getAnnotationIntrospector()));
    }

    /** Does {@link #forStatesAndValues} for the search of {@link MissingPrimitives}. */
    public static ObjectMapper forMissingPrimitives(List<Module> modules) {
        return forStatesAndValues(modules)
                .registerModule(MissingPrimitives.module())
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }

    static ObjectMapper forTrees() {
        return new ObjectMapper(factory(Integer.MAX_VALUE, Integer.MAX_VALUE));
    }

    private static ObjectMapper create(int depth, int digits, List<Module> modules) {
        JsonMapper mapper = JsonMapper.builder(factory(depth, digits))
                .addModules(new Jdk8Module(), new JavaTimeModule(), NamedValues.module())
                .addModules(modules)
                .defaultLocale(Locale.ROOT)
                .accessorNaming(new ComponentsOnly())
                .polymorphicTypeValidator(new NoClassNames())
                .enable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
                .disable(MapperFeature.SORT_CREATOR_PROPERTIES_FIRST, MapperFeature.USE_GETTERS_AS_SETTERS)
                .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
                .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS, SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                .enable(
                        DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
                        DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
                .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .build();
        mapper.registerModule(new RecordsModule(mapper)); // the last one wins, so no module changes the order of a set
        return mapper;
    }

    /**
     * It has no table of names, which has a random seed and could overflow on one node only. The JDK prints
     * some doubles differently from version 19 on, and Jackson's own writer does not.
     */
    private static JsonFactory factory(int depth, int digits) {
        return JsonFactory.builder()
                .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                .enable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
                .disable(StreamWriteFeature.AUTO_CLOSE_TARGET, StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
                .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
                .streamWriteConstraints(
                        StreamWriteConstraints.builder().maxNestingDepth(depth).build())
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(depth)
                        .maxNumberLength(digits)
                        .maxStringLength(Integer.MAX_VALUE)
                        .maxNameLength(Integer.MAX_VALUE)
                        .build())
                .build();
    }

    /** Rejects every type whose annotations take the name of a class from the JSON. */
    private static final class NoClassNames extends PolymorphicTypeValidator.Base {
        @Override
        public Validity validateBaseType(MapperConfig<?> config, JavaType base) {
            return Validity.DENIED;
        }
    }

    private static final class NoneIgnoresUnknown extends AnnotationIntrospectorPair {
        private static final long serialVersionUID = 1L;

        NoneIgnoresUnknown(AnnotationIntrospector all) {
            super(all, AnnotationIntrospector.nopInstance());
        }

        @Override
        public JsonIgnoreProperties.Value findPropertyIgnoralByName(MapperConfig<?> config, Annotated annotated) {
            JsonIgnoreProperties.Value ignored = super.findPropertyIgnoralByName(config, annotated);
            return ignored == null ? null : ignored.withoutIgnoreUnknown();
        }
    }

    /** Keeps a method such as {@code isEmpty()} out of the JSON of a record. */
    private static final class ComponentsOnly extends DefaultAccessorNamingStrategy.Provider {
        @Override
        public AccessorNamingStrategy forRecord(MapperConfig<?> config, AnnotatedClass record) {
            return new DefaultAccessorNamingStrategy.RecordNaming(config, record) {
                @Override
                public String findNameForRegularGetter(AnnotatedMethod method, String name) {
                    return _fieldNames.contains(name) ? name : null;
                }

                @Override
                public String findNameForIsGetter(AnnotatedMethod method, String name) {
                    return null;
                }
            };
        }
    }

    /** Rejects a number such as 1e999999999, which is short, and to which no handler could add anything. */
    private static final class BoundedDecimals extends NumberDeserializers.BigDecimalDeserializer {
        @Override
        public BigDecimal deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            BigDecimal number = super.deserialize(parser, context);
            if (number != null && Math.abs((long) number.scale()) > LONGEST_NUMBER_IN_REQUEST) {
                throw JsonMappingException.from(parser, "an exponent is beyond " + LONGEST_NUMBER_IN_REQUEST);
            }
            return number;
        }
    }
}
