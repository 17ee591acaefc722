package io.balsa.typed.json;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.Converter;
import java.util.function.UnaryOperator;

/** A step from one collection to another of the same elements, whose types Jackson must know. */
record Conversion(JavaType from, JavaType to, UnaryOperator<Object> step) implements Converter<Object, Object> {
    @Override
    public Object convert(Object value) {
        return step.apply(value);
    }

    @Override
    public JavaType getInputType(TypeFactory types) {
        return from;
    }

    @Override
    public JavaType getOutputType(TypeFactory types) {
        return to;
    }
}
