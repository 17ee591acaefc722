package io.balsa.typed.json;

import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.InvalidNullException;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import io.balsa.InternalApi;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Collection;
import java.util.Date;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says which field of a request in JSON does not fit its record, and what it must be, in the words of JSON. */
@InternalApi
public final class UnreadableRequest {
    private static final String WHOLE = "a whole number";
    private static final String TIME = "a time with an offset, such as \"2030-01-31T12:00:00Z\"";

    private static final Map<Class<?>, String> FORMS = Map.ofEntries(
            Map.entry(String.class, "a text"),
            Map.entry(boolean.class, "true or false"),
            Map.entry(Boolean.class, "true or false"),
            Map.entry(int.class, WHOLE),
            Map.entry(Integer.class, WHOLE),
            Map.entry(long.class, WHOLE),
            Map.entry(Long.class, WHOLE),
            Map.entry(BigInteger.class, WHOLE),
            Map.entry(double.class, "a number"),
            Map.entry(byte[].class, "a text in base64"),
            Map.entry(Duration.class, "a duration such as \"PT30S\", or a number of seconds"),
            Map.entry(Instant.class, TIME),
            Map.entry(OffsetDateTime.class, TIME),
            Map.entry(Date.class, TIME),
            Map.entry(ZonedDateTime.class, TIME + ", which a known zone may follow, such as [Europe/London]"),
            Map.entry(LocalDateTime.class, "a time without an offset or Z, such as \"2030-01-31T12:00:00\""),
            Map.entry(LocalDate.class, "a date such as \"2030-01-31\""),
            Map.entry(UUID.class, "a UUID as a text"));

    private UnreadableRequest() {}

    /** Returns the reason; empty when the failure is not one of Jackson, as with a program's own codec. */
    public static Optional<String> reason(IOException failure) {
        if (failure instanceof ValueInstantiationException refused && refused.getCause() != null) {
            String why = Optional.ofNullable(refused.getCause().getMessage()).orElse("no reason is given");
            return Optional.of("the constructor refuses " + place(refused) + ": " + why);
        }
        return failure instanceof JsonMappingException wrong
                ? rule(wrong).map(rule -> place(wrong) + " " + rule)
                : Optional.empty();
    }

    /** Returns the reason if it is a name that replicas refuse; see {@link NameLookup#LISTED}. */
    public static Optional<String> unlistedName(IOException failure) {
        return failure instanceof FieldRefusal ? reason(failure) : Optional.empty();
    }

    private static Optional<String> rule(JsonMappingException failure) {
        if (failure instanceof FieldRefusal) {
            return Optional.of(failure.getOriginalMessage());
        } else if (failure instanceof UnrecognizedPropertyException) {
            return Optional.of("is not known");
        } else if (failure instanceof InvalidNullException) {
            return Optional.of("is missing or null");
        } else if (failure instanceof InvalidTypeIdException unknown) {
            return Optional.of("must be " + form(unknown.getBaseType().getRawClass()));
        } else if (failure instanceof MismatchedInputException other && other.getTargetType() != null) {
            return Optional.of("must be " + form(other.getTargetType()));
        }
        return failure.getCause() instanceof InputCoercionException ? Optional.of("is too large") : Optional.empty();
    }

    private static String place(JsonMappingException failure) {
        String path = failure.getPath().stream()
                .map(step -> step.getFieldName() == null ? "[" + step.getIndex() + "]" : "." + step.getFieldName())
                .collect(Collectors.joining());
        return path.isEmpty() ? "the request" : "the field " + path.replaceFirst("^\\.", "");
    }

    private static String form(Class<?> type) {
        if (FORMS.containsKey(type)) {
            return FORMS.get(type);
        } else if (type.isEnum()) {
            return "one of " + list(Stream.of(type.getEnumConstants()).map(constant -> ((Enum<?>) constant).name()));
        } else if (SealedTypes.isSealedInterface(type)) {
            return "an object with one of the fields "
                    + list(SealedTypes.leavesOf(type).stream().map(Class::getSimpleName));
        } else if (type.isArray() || Collection.class.isAssignableFrom(type)) {
            return "a list";
        } else if (type.isRecord() || Map.class.isAssignableFrom(type)) {
            return "an object";
        }
        return Number.class.isAssignableFrom(type) ? "a number" : "a valid " + type.getSimpleName();
    }

    private static String list(Stream<String> names) {
        return names.collect(Collectors.joining(", "));
    }
}
