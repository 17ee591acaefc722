package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import io.balsa.typed.Codecs.Use;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Types and values that released versions have kept well are still sent, and get their snapshots. */
final class NoFalseAlarmTest {
    record Documents(JsonNode last, Set<JsonNode> all) implements Command<Void> {}

    @Test
    void aJsonTreeIsJudgedByItsJson() {
        ObjectNode tree = JsonNodeFactory.instance.objectNode().put("long", 1L).put("float", 0.1f);
        tree.put("price", new BigDecimal("19.90")).put("bytes", new byte[] {1});
        Documents documents = new Documents(tree, Set.of(tree));

        assertKept(Codecs.jackson(), Documents.class, documents);
        assertKept(Codecs.jackson(), Documents.class, new Documents(null, Set.of()));
        assertThat(RequestFormat.of(Documents.class, Codecs.jackson()).encode(documents))
                .isNotEmpty();
    }

    @Test
    void aJsonTreeThatLosesDigitsIsStillFound() {
        JsonNode exact = JsonNodeFactory.instance.arrayNode().add(new BigDecimal("0.12345678901234567890123"));
        Codec<Documents> codec = Codecs.jackson().of(Documents.class, Use.STATE);

        assertThat(new StateReadBack().loss(codec, new Documents(exact, Set.of())))
                .isPresent();
    }

    record Price(long cents) {}

    record Offer(Price price) {}

    /** Looks at its field, as serializers with annotations of their own do. */
    private static final class OfField extends JsonSerializer<Price> implements ContextualSerializer {
        @Override
        public JsonSerializer<?> createContextual(SerializerProvider provider, BeanProperty field) {
            return field.getName().isEmpty() ? null : this;
        }

        @Override
        public void serialize(Price price, JsonGenerator out, SerializerProvider provider) throws IOException {
            out.writeStartObject();
            out.writeNumberField("cents", price.cents());
            out.writeEndObject();
        }
    }

    @Test
    void aSerializerMayNeedItsField() {
        Codecs codecs = Codecs.jackson(new SimpleModule().addSerializer(Price.class, new OfField()));

        assertKept(codecs, Offer.class, new Offer(new Price(1)));
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(value = Circle.class, name = "circle"))
    interface Shape {}

    record Circle(long radius) implements Shape {}

    static final class Drawing {
        public final Shape shape;

        @JsonCreator
        Drawing(@JsonProperty("shape") Shape shape) {
            this.shape = shape;
        }
    }

    @Test
    void aClassMayHaveAnInterfaceThatNamesItsSubtypes() {
        assertKept(Codecs.jackson(), Drawing.class, new Drawing(new Circle(1)));
    }

    private static <T> void assertKept(Codecs codecs, Class<T> type, T state) {
        Codec<T> codec = codecs.of(type, Use.STATE);

        assertThat(CodecTrials.verdictOn(codec).flaws()).isEmpty();
        assertThat(new StateReadBack().loss(codec, state)).isEmpty();
    }
}
