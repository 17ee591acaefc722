package io.balsa.typed.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Describes how one class is written, as in {@code Deposit{"c" cents long}}. Data folders keep these texts, so the text
 * of a class must not change.
 */
final class JsonForms {
    private JsonForms() {}

    /** Returns nothing for a class of the JDK, to which a newer one may add. */
    static Optional<String> of(JavaType type, JacksonView view, ObjectMapper mapper) throws JsonProcessingException {
        if (Classes.isOfJdk(type.getRawClass())) {
            return Optional.empty();
        } else if (type.getRawClass().isEnum()) {
            return Optional.of(name(type) + constants(type, mapper));
        } else if (view.isWrittenAsBean()) {
            return Optional.of(view.written().stream()
                    .map(property -> field(property, type.isRecordType()))
                    .sorted()
                    .collect(Collectors.joining(", ", name(type) + "{", "}")));
        }
        return Optional.of(
                name(type) + view.value().map(value -> " as " + name(value)).orElse(" by a serializer"));
    }

    private static String constants(JavaType type, ObjectMapper mapper) throws JsonProcessingException {
        List<String> constants = new ArrayList<>();
        for (Object constant : type.getRawClass().getEnumConstants()) {
            constants.add(mapper.writeValueAsString(constant) + " " + ((Enum<?>) constant).name());
        }
        return constants.stream().sorted().collect(Collectors.joining(", ", "(", ")"));
    }

    /** The name of a component shows when two have swapped their names in the JSON. */
    private static String field(BeanPropertyWriter property, boolean ofRecord) {
        String component = property.getMember().getName();
        return "\"" + property.getName().replaceAll("\\p{Cc}", " ") + "\" "
                + (ofRecord && !component.equals(property.getName()) ? component + " " : "")
                + name(property.getType());
    }

    private static String name(JavaType type) {
        List<JavaType> arguments = type.getBindings().getTypeParameters();
        if (type.isArrayType()) {
            return name(type.getContentType()) + "[]";
        }
        return type.getRawClass().getSimpleName()
                + (arguments.isEmpty()
                        ? ""
                        : arguments.stream().map(JsonForms::name).collect(Collectors.joining(", ", "<", ">")));
    }
}
