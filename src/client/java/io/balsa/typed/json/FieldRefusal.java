package io.balsa.typed.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonMappingException;

/** Refuses the value of a field. Its message continues a sentence that begins with the name of the field. */
final class FieldRefusal extends JsonMappingException {
    FieldRefusal(JsonParser parser, String rule) {
        super(parser, rule);
    }
}
