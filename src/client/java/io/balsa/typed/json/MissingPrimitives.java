package io.balsa.typed.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.NameTransformer;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import io.balsa.typed.json.ValueReader.Field;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Reads an object as Jackson does, and notes each primitive field for which the JSON has no value. */
final class MissingPrimitives extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    private record Found(List<Field> fields) {}

    private MissingPrimitives(JsonDeserializer<?> ofJackson) {
        super(ofJackson);
    }

    static Module module() {
        return new SimpleModule().setDeserializerModifier(new BeanDeserializerModifier() {
            @Override
            public JsonDeserializer<?> modifyDeserializer(
                    DeserializationConfig config, BeanDescription type, JsonDeserializer<?> reader) {
                boolean readsFields = reader instanceof BeanDeserializerBase bean
                        && !bean.getValueInstantiator().canCreateUsingDelegate()
                        && !primitivesOf(bean).isEmpty();
                return readsFields ? new MissingPrimitives(reader) : reader;
            }
        });
    }

    /** @param reader of a mapper with the {@link #module} */
    static List<Field> in(String json, ObjectReader reader) throws IOException {
        Found found = new Found(new ArrayList<>());
        reader.withAttribute(Found.class, found).readValue(json);
        return found.fields();
    }

    private static List<SettableBeanProperty> primitivesOf(BeanDeserializerBase bean) {
        List<SettableBeanProperty> all = new ArrayList<>();
        bean.properties().forEachRemaining(all::add);
        all.removeIf(field -> !field.getType().isPrimitive() || field.isIgnorable());
        return all;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> ofJackson) {
        return ofJackson instanceof BeanDeserializerBase ? new MissingPrimitives(ofJackson) : ofJackson;
    }

    @Override
    public JsonDeserializer<Object> unwrappingDeserializer(NameTransformer names) {
        return bean().unwrappingDeserializer(names);
    }

    private BeanDeserializerBase bean() {
        return (BeanDeserializerBase) getDelegatee();
    }

    /** The parser is inside the object already if a field of that has named its class. */
    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        if (parser.currentToken().isScalarValue() || parser.hasToken(JsonToken.START_ARRAY)) {
            return super.deserialize(parser, context);
        }
        try (TokenBuffer object = context.bufferForInputBuffering(parser)) {
            Set<String> present = copy(parser, object);
            Found found = (Found) context.getAttribute(Found.class);
            primitivesOf(bean()).stream()
                    .filter(field -> !present.contains(field.getName()))
                    .forEach(field -> found.fields().add(new Field(handledType(), field.getName())));
            return super.deserialize(object.asParserOnFirstToken(), context);
        }
    }

    /** Returns the fields that have a value, by their own names even if the JSON has an alias. */
    private Set<String> copy(JsonParser parser, TokenBuffer object) throws IOException {
        Set<String> present = new HashSet<>();
        object.writeStartObject();
        JsonToken token = parser.hasToken(JsonToken.START_OBJECT) ? parser.nextToken() : parser.currentToken();
        for (; token == JsonToken.FIELD_NAME; token = parser.nextToken()) {
            SettableBeanProperty field = bean().findProperty(parser.currentName());
            object.copyCurrentStructure(parser);
            if (field != null && !parser.hasToken(JsonToken.VALUE_NULL)) {
                present.add(field.getName());
            }
        }
        object.writeEndObject();
        return present;
    }
}
