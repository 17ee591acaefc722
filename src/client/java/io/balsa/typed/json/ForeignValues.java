package io.balsa.typed.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DateDeserializers;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.FromStringDeserializer;
import com.fasterxml.jackson.databind.module.SimpleDeserializers;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.ReferenceType;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import com.fasterxml.jackson.datatype.jsr310.deser.InstantDeserializer;
import com.fasterxml.jackson.datatype.jsr310.deser.LocalDateDeserializer;
import com.fasterxml.jackson.datatype.jsr310.deser.LocalDateTimeDeserializer;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TimeZone;
import java.util.function.UnaryOperator;

/**
 * Reads dates and whole numbers as programs in other languages write them. One node does that before a request is sent,
 * and no replica does it when it applies the log. So these rules may change without a format level.
 */
final class ForeignValues {
    private static final Map<Class<?>, JsonDeserializer<?>> DATES = Map.of(
            Instant.class, new Dates(InstantDeserializer.INSTANT, ClearDates::withOffset),
            OffsetDateTime.class, new Dates(InstantDeserializer.OFFSET_DATE_TIME, ClearDates::withOffset),
            ZonedDateTime.class, new Dates(InstantDeserializer.ZONED_DATE_TIME, ClearDates::withOffset),
            Date.class, new Dates(new DateDeserializers.DateDeserializer(), ClearDates::ofLegacyDate),
            LocalDateTime.class, new Dates(LocalDateTimeDeserializer.INSTANCE, ClearDates::withoutOffset),
            LocalDate.class, new Dates(LocalDateDeserializer.INSTANCE, ClearDates::ofDay),
            TimeZone.class, new Dates(FromStringDeserializer.findDeserializer(TimeZone.class), ForeignValues::zone));

    private static final Set<Class<?>> WHOLE = Set.of(
            long.class,
            Long.class,
            int.class,
            Integer.class,
            short.class,
            Short.class,
            BigInteger.class,
            OptionalLong.class,
            OptionalInt.class);

    /** From here on, the sender's floating-point number may have lost digits. */
    private static final BigDecimal INEXACT = BigDecimal.valueOf(1L << 53);

    private ForeignValues() {}

    static Module module() {
        SimpleModule module = new SimpleModule();
        module.setDeserializers(new SimpleDeserializers(DATES));
        return module.setDeserializerModifier(new BeanDeserializerModifier() {
            @Override
            public JsonDeserializer<?> modifyDeserializer(
                    DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> reader) {
                boolean isOfJackson = reader.getClass().getName().startsWith("com.fasterxml.jackson.");
                return isOfJackson && WHOLE.contains(bean.getBeanClass()) ? new WholeNumbers(reader) : reader;
            }

            @Override
            public JsonDeserializer<?> modifyReferenceDeserializer(
                    DeserializationConfig config,
                    ReferenceType type,
                    BeanDescription bean,
                    JsonDeserializer<?> reader) {
                return modifyDeserializer(config, bean, reader);
            }
        });
    }

    /** Returns whether JSON that a replica can read as this type may still mean another value. */
    static boolean mayBeMisread(Class<?> type) {
        return DATES.containsKey(type) || NamedValues.reads(type);
    }

    /** The JDK takes an unknown zone for GMT. */
    private static String zone(String name) {
        if (!NamedValues.isListed(TimeZone.class, name)
                || !(name.startsWith("GMT")
                        || TimeZone.getTimeZone(name).getID().equals(name))) {
            throw new DateTimeException("no zone is called " + name);
        }
        return name;
    }

    private static Object read(JsonDeserializer<?> reader, TokenBuffer token, DeserializationContext context)
            throws IOException {
        try (JsonParser parser = token.asParserOnFirstToken()) {
            return reader.deserialize(parser, context);
        }
    }

    private static final class Dates extends StandardForms {
        private final transient UnaryOperator<String> clear;

        Dates(JsonDeserializer<?> ofJackson, UnaryOperator<String> clear) {
            super(ofJackson);
            this.clear = clear;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> ofJackson) {
            return new Dates(ofJackson, clear);
        }

        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            if (!parser.currentToken().isScalarValue()) {
                return super.deserialize(parser, context);
            }
            try (TokenBuffer token = context.bufferForInputBuffering(parser)) {
                token.writeString(clear.apply(parser.getText().trim()));
                return read(getDelegatee(), token, context);
            } catch (DateTimeException unclear) {
                return context.reportInputMismatch(handledType(), "%s", unclear.getMessage());
            }
        }
    }

    private static final class WholeNumbers extends DelegatingDeserializer {
        WholeNumbers(JsonDeserializer<?> ofJackson) {
            super(ofJackson);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> ofJackson) {
            return new WholeNumbers(ofJackson);
        }

        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            if (!parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT) || !isWhole(parser.getDecimalValue())) {
                return super.deserialize(parser, context);
            }
            try (TokenBuffer token = context.bufferForInputBuffering(parser)) {
                token.writeNumber(parser.getDecimalValue().longValue());
                return read(getDelegatee(), token, context);
            }
        }

        private static boolean isWhole(BigDecimal number) {
            return number.abs().compareTo(INEXACT) < 0
                    && number.stripTrailingZeros().scale() <= 0;
        }
    }
}
