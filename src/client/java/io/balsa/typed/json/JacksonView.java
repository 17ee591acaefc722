package io.balsa.typed.json;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.JsonValueSerializer;
import com.fasterxml.jackson.databind.ser.std.ToEmptyObjectSerializer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The writer and the reader that a mapper has made for one type, whatever annotations and modules have led to them.
 *
 * @param value the type of the {@code @JsonValue}, if it is written as that
 */
record JacksonView(JsonSerializer<?> writer, JsonDeserializer<?> reader, Optional<JavaType> value) {
    private static final Set<String> BY_TIME_ZONE =
            Set.of("java.sql.Date", "java.sql.Time", "java.util.Calendar", "java.util.GregorianCalendar");

    static JacksonView of(JavaType type, ObjectMapper mapper) throws JsonMappingException {
        JsonSerializer<?> writer = mapper.getSerializerProviderInstance().findValueSerializer(type, null);
        JsonDeserializer<?> reader = ((DefaultDeserializationContext) mapper.getDeserializationContext())
                .createDummyInstance(mapper.getDeserializationConfig())
                .findNonContextualValueDeserializer(type);
        Optional<JavaType> value = Optional.of(type)
                .filter(any -> writer instanceof JsonValueSerializer)
                .map(any -> mapper.getSerializationConfig().introspect(type).findJsonValueAccessor())
                .map(AnnotatedMember::getType);
        return new JacksonView(writer, reader, value);
    }

    boolean isReadAsBean() {
        return reader instanceof BeanDeserializerBase;
    }

    boolean isAbstract() {
        return reader instanceof AbstractDeserializer;
    }

    boolean isWrittenAsBean() {
        return writer instanceof BeanSerializerBase || writer instanceof ToEmptyObjectSerializer;
    }

    /** Returns the fields of its JSON; none when it is not written by its getters. */
    List<BeanPropertyWriter> written() {
        List<BeanPropertyWriter> all = new ArrayList<>();
        if (isWrittenAsBean()) {
            writer.properties().forEachRemaining(property -> all.add((BeanPropertyWriter) property));
        }
        return all;
    }

    boolean reads(BeanPropertyWriter property) {
        return reader instanceof BeanDeserializerBase bean && bean.findProperty(property.getName()) != null;
    }

    /** Says what Jackson's own code loses of a date. A trial cannot show that in every time zone. */
    Optional<String> lossOfTime(JavaType type) {
        String name = type.getRawClass().getName();
        if (!writer.getClass().getName().startsWith("com.fasterxml.jackson.databind.")) {
            return Optional.empty();
        } else if (BY_TIME_ZONE.contains(name)) {
            return Optional.of("changes with the time zone of the process: declare a type of java.time");
        }
        return Optional.of("would lose its nanoseconds: declare an Instant")
                .filter(loss -> name.equals("java.sql.Timestamp"));
    }

    /** Says why no value can be read back, if that shows without one. */
    Optional<String> mismatch(boolean rejectsUnknownFields) {
        if (!(reader instanceof BeanDeserializerBase bean)) {
            return Optional.empty();
        }
        ValueInstantiator creator = bean.getValueInstantiator();
        boolean takesObject = creator.canCreateFromObjectWith() || creator.canCreateUsingDefault();
        if (creator.canCreateUsingDelegate() || creator.canCreateUsingArrayDelegate()) {
            return Optional.empty();
        } else if (value.isPresent()) {
            boolean isObject = value.get().isMapLikeType() || value.get().isRecordType();
            return takesScalar(creator) || (isObject && takesObject)
                    ? Optional.empty()
                    : Optional.of("is written as its @JsonValue, and has no @JsonCreator for that: add one");
        } else if (isWrittenAsBean() && !takesObject) {
            return Optional.of("is written as an object, and has no @JsonCreator for that: add a @JsonValue");
        }
        return isWrittenAsBean() ? unpairedField(bean, rejectsUnknownFields) : Optional.empty();
    }

    private static boolean takesScalar(ValueInstantiator creator) {
        return creator.canCreateFromString()
                || creator.canCreateFromInt()
                || creator.canCreateFromLong()
                || creator.canCreateFromDouble()
                || creator.canCreateFromBoolean()
                || creator.canCreateFromBigInteger()
                || creator.canCreateFromBigDecimal();
    }

    private Optional<String> unpairedField(BeanDeserializerBase bean, boolean rejectsUnknownFields) {
        Set<String> names = written().stream().map(BeanPropertyWriter::getName).collect(Collectors.toSet());
        List<String> missing = new ArrayList<>();
        bean.creatorProperties().forEachRemaining(property -> missing.add(property.getName()));
        missing.removeAll(names);
        if (!missing.isEmpty()) {
            return Optional.of("does not write \"" + missing.get(0) + "\", which its creator takes: add a getter");
        }
        return written().stream()
                .filter(property -> rejectsUnknownFields && !reads(property))
                .findFirst()
                .map(property -> "writes \"" + property.getName() + "\", which its creator does not take: rename "
                        + property.getMember().getName() + ", or declare a record");
    }
}
