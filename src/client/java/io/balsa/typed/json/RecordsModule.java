package io.balsa.typed.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;

/** Adds to a mapper what records as commands and states need. */
final class RecordsModule extends SimpleModule {
    private final transient ObjectMapper mapper;

    RecordsModule(ObjectMapper mapper) {
        this.mapper = mapper;
        addDeserializer(Class.class, new NoClass());
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.appendAnnotationIntrospector(new SealedTypes());
        context.addSerializers(new SortedCollections(mapper));
        context.addDeserializers(new UnmodifiableCollections());
        context.addValueInstantiators(new Singletons());
        JsonKeys keys = new JsonKeys(mapper);
        context.addKeySerializers(keys);
        context.addKeyDeserializers(keys);
    }

    /** {@link TypeCheck} rejects such a field, but it does not look into classes that have their own creator. */
    private static final class NoClass extends JsonDeserializer<Class<?>> {
        @Override
        public Class<?> deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            throw JsonMappingException.from(parser, "no class is loaded by its name");
        }
    }
}
