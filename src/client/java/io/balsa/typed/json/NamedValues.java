package io.balsa.typed.json;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.deser.std.FromStringDeserializer;
import com.fasterxml.jackson.databind.module.SimpleDeserializers;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.jsr310.deser.InstantDeserializer;
import com.fasterxml.jackson.datatype.jsr310.deser.JSR310StringParsableDeserializer;
import java.io.IOException;
import java.nio.charset.Charset;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Currency;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.regex.Pattern;

/**
 * Reads a value that the JDK looks up by its name. The {@link NameLookup} in the attributes of the reader says how;
 * without one, the JDK decides.
 */
final class NamedValues extends StandardForms {
    private static final Map<Class<?>, JsonDeserializer<?>> OF_JACKSON = Map.of(
            ZonedDateTime.class, InstantDeserializer.ZONED_DATE_TIME,
            ZoneId.class, JSR310StringParsableDeserializer.ZONE_ID,
            TimeZone.class, FromStringDeserializer.findDeserializer(TimeZone.class),
            Currency.class, FromStringDeserializer.findDeserializer(Currency.class),
            Charset.class, FromStringDeserializer.findDeserializer(Charset.class),
            Locale.class, FromStringDeserializer.findDeserializer(Locale.class));

    /** The zones that need no table. */
    private static final Pattern OFFSET = Pattern.compile("Z|(UTC|GMT|UT)?([+-][0-9:]+)?");

    /** JDK 17 takes a {@link TimeZone} with such an offset for GMT, and JDK 25 does not. */
    private static final Pattern WITH_SECONDS = Pattern.compile("GMT[+-]\\d+:\\d+:\\d+");

    /** A JVM with {@code java.locale.useOldISOCodes} has these in place of he, yi and id. */
    private static final Set<String> OLD_LANGUAGES = Set.of("iw", "ji", "in");

    private final Class<?> type;

    private NamedValues(Class<?> type, JsonDeserializer<?> ofJackson) {
        super(ofJackson);
        this.type = type;
    }

    static Module module() {
        Map<Class<?>, JsonDeserializer<?>> all = new HashMap<>();
        OF_JACKSON.forEach((type, ofJackson) -> all.put(type, new NamedValues(type, ofJackson)));
        SimpleModule module = new SimpleModule();
        module.setDeserializers(new SimpleDeserializers(all));
        return module;
    }

    static boolean reads(Class<?> type) {
        return OF_JACKSON.containsKey(type);
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> ofJackson) {
        return new NamedValues(type, ofJackson);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        if (!(context.getAttribute(NameLookup.class) instanceof NameLookup lookup)
                || lookup == NameLookup.HOST
                || !parser.hasToken(JsonToken.VALUE_STRING)) {
            return super.deserialize(parser, context);
        } else if (type == Locale.class) {
            return locale(super.deserialize(parser, context), lookup);
        }
        String text = parser.getText().trim();
        String name = type == ZonedDateTime.class ? zoneIn(text) : text;
        if (name.isEmpty() || (isZone() && isOffset(type, name))) {
            return super.deserialize(parser, context);
        } else if (lookup == NameLookup.NONE || (lookup == NameLookup.LISTED && !isListed(type, name))) {
            throw unlisted(parser, name);
        }
        try {
            return asWritten(parser, context, name);
        } catch (DateTimeException malformed) {
            return lookup == NameLookup.LISTED
                    ? context.reportInputMismatch(type, "%s", malformed.getMessage())
                    : super.deserialize(parser, context);
        }
    }

    private boolean isZone() {
        return type != Currency.class && type != Charset.class;
    }

    private static String zoneIn(String time) {
        int bracket = time.indexOf('[');
        return bracket < 0 || !time.endsWith("]") ? "" : time.substring(bracket + 1, time.length() - 1);
    }

    static boolean isListed(Class<?> type, String name) {
        if (type == Currency.class) {
            return ListedNames.CURRENCIES.contains(name);
        } else if (type == Charset.class) {
            // equalsIgnoreCase also takes the Kelvin sign for a K, and no JDK has a charset of such a name
            return US_ASCII.newEncoder().canEncode(name)
                    && ListedNames.CHARSETS.stream().anyMatch(name::equalsIgnoreCase);
        }
        return ListedNames.ZONES.contains(name)
                || (type == TimeZone.class && ListedNames.SHORT_ZONES.contains(name))
                || isOffset(type, name);
    }

    private static boolean isOffset(Class<?> type, String name) {
        return OFFSET.matcher(name).matches()
                && !(type == TimeZone.class && WITH_SECONDS.matcher(name).matches());
    }

    private FieldRefusal unlisted(JsonParser parser, String name) {
        String next = isZone() ? "use an offset, " : "";
        return new FieldRefusal(
                parser,
                "names " + name + ", which not every JDK knows: check the spelling, " + next + "or declare a String");
    }

    private Object asWritten(JsonParser parser, DeserializationContext context, String name) throws IOException {
        if (type == ZonedDateTime.class) {
            String text = parser.getText().trim();
            return WrittenZones.time(OffsetDateTime.parse(text.substring(0, text.indexOf('['))), name);
        } else if (type == ZoneId.class) {
            return WrittenZones.zone(name);
        }
        try {
            Object value = super.deserialize(parser, context);
            if (value instanceof TimeZone zone
                    && name.contains("/")
                    && !zone.getID().equals(name)) {
                throw lacking(parser, context, name); // the JDK has answered with GMT
            }
            return value;
        } catch (JsonMappingException unknown) {
            throw lacking(parser, context, name);
        }
    }

    /** @throws HostLacksNameException in a command, which must not be refused for this */
    private IOException lacking(JsonParser parser, DeserializationContext context, String name) {
        String problem = "this JDK does not know the " + type.getSimpleName() + " " + name + ": update it";
        if (context.getAttribute(NameLookup.class) == NameLookup.LISTED) {
            throw new HostLacksNameException(problem);
        }
        return JsonMappingException.from(parser, problem);
    }

    private static Object locale(Object value, NameLookup lookup) {
        if (lookup == NameLookup.LISTED && value instanceof Locale read && OLD_LANGUAGES.contains(read.getLanguage())) {
            throw new HostLacksNameException(
                    "this JVM calls a language " + read.getLanguage() + ": remove -Djava.locale.useOldISOCodes");
        }
        return value;
    }
}
