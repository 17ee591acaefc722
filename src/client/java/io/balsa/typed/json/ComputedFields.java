package io.balsa.typed.json;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;

/**
 * Lets a reader pass over what a helper method such as {@code isHeavy()} has written. Leaving it out of the JSON would
 * change the bytes that replicas compare, and snapshots have it already.
 */
final class ComputedFields extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1L;

    private final ObjectMapper mapper;

    ComputedFields(ObjectMapper mapper) {
        this.mapper = mapper;
    }

    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config, BeanDescription bean, BeanDeserializerBuilder builder) {
        mapper.getSerializationConfig().introspect(bean.getType()).findProperties().stream()
                .filter(written -> written.hasGetter() && !builder.hasProperty(written.getFullName()))
                .forEach(written -> builder.addIgnorable(written.getName()));
        return builder;
    }
}
