package io.balsa.typed.json;

import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;

/** Wraps Jackson's reader of the standard forms of a type. A field with a program's own pattern bypasses it. */
abstract class StandardForms extends DelegatingDeserializer {
    StandardForms(JsonDeserializer<?> ofJackson) {
        super(ofJackson);
    }

    @Override
    public final JsonDeserializer<?> createContextual(DeserializationContext context, BeanProperty field)
            throws JsonMappingException {
        return findFormatOverrides(context, field, handledType()).hasPattern()
                ? context.handleSecondaryContextualization(getDelegatee(), field, context.constructType(handledType()))
                : super.createContextual(context, field);
    }
}
