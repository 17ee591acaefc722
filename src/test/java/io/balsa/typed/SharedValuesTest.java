package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.balsa.typed.Codecs.Use;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client reads and replaces what another release has written. The JSON here has single quotes. */
final class SharedValuesTest {
    private static final Line TEA = new Line("tea", 1);
    private static final Line JAM = new Line("jam", 2);

    record Line(String item, int count) {}

    record Order(String state, Line gift, List<Line> lines, Map<String, Line> byShop) {}

    record Basket(Set<Line> lines, Map<Line, String> notes) {}

    sealed interface Payment {}

    record Card(long cents) implements Payment {}

    record Cash() implements Payment {}

    record Pay(long cents) implements Command<Line> {}

    record Aliased(@JsonAlias("credit") long balance, Optional<Long> limit) {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Tolerant(long balance) {}

    record Cached(String name, @JsonIgnore int hash) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes(@JsonSubTypes.Type(value = Circle.class, name = "circle"))
    sealed interface Shape {}

    record Circle(double radius) implements Shape {}

    static final class Account {
        @JsonProperty
        long balance;

        @JsonProperty
        @JsonUnwrapped
        Limits limits;

        @JsonCreator
        Account() {}
    }

    static final class Limits {
        @JsonProperty
        int daily;
    }

    static final class Meter {
        @JsonProperty
        long reading;

        @JsonCreator
        Meter() {}
    }

    private static <T> Codec<T> codec(Class<T> type) {
        return Codecs.jackson().of(type, Use.VALUE);
    }

    private static byte[] bytes(String json) {
        return json.replace('\'', '"').getBytes(UTF_8);
    }

    private static <T> T read(Class<T> type, String json) throws IOException {
        return SharedValues.checked(codec(type)).read(new ByteArrayInputStream(bytes(json)));
    }

    private static <T> String text(Codec<T> codec, T value) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        codec.write(value, out);
        return out.toString(UTF_8);
    }

    private static <T> String replace(Codec<T> codec, String stored, T next) throws IOException {
        String known = text(codec, codec.read(new ByteArrayInputStream(bytes(stored))));
        return SharedValues.replacement(codec, stored.replace('\'', '"'), known, text(codec, next))
                .replace('"', '\'');
    }

    @Test
    void aFieldThatOnlyOneReleaseHasIsLeftOutOrEmpty() throws IOException {
        assertThat(read(Line.class, "{'count':1,'item':'tea','price':{'cents':3}}"))
                .isEqualTo(TEA);
        assertThat(read(Line.class, "{'item':'tea'}")).isEqualTo(new Line("tea", 0));
        assertThat(read(Line.class, "{'count':1,'name':'tea'}")).isEqualTo(new Line(null, 1));
        assertThat(read(Cached.class, "{'age':1,'name':'ann'}")).isEqualTo(new Cached("ann", 0));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'gift':{'amount':1,'item':'tea'}}",
                "{'gift':{'amount':1,'count':null}}",
                "{'lines':[{'count':1},{'amount':1}]}",
                "{'byShop':{'a':{'amount':1}}}",
                "{'amount':1,'gift':{'item':'tea'}}"
            })
    void aRenamedOrMovedNumberDoesNotReadAsZero(String json) {
        assertThatIOException()
                .isThrownBy(() -> read(Order.class, json))
                .withMessageContainingAll("lacks Line.count", ".amount");
    }

    @Test
    void aRenamedNumberIsFoundInEveryKindOfClass() {
        Map.of(
                        Payment.class, "{'Card':{'was':1}}",
                        Tolerant.class, "{'was':1}",
                        Shape.class, "{'was':1,'kind':'circle'}",
                        Meter.class, "{'was':1}",
                        Basket.class, "{'notes':{'{\\'was\\':1}':''}}")
                .forEach((type, json) -> assertThatIOException()
                        .as(json)
                        .isThrownBy(() -> read(type, json))
                        .withMessageContainingAll("it lacks", ".was"));
    }

    @Test
    void bothNextStepsOfTheMessageWork() throws IOException {
        assertThat(read(Aliased.class, "{'credit':5,'more':1}")).isEqualTo(new Aliased(5, Optional.empty()));
        assertThat(replace(codec(Aliased.class), "{'credit':5}", new Aliased(6, Optional.empty())))
                .isEqualTo("{'balance':6,'limit':null}");
        assertThat(replace(codec(Aliased.class), "{'credit':5,'more':1}", new Aliased(6, Optional.empty())))
                .isEqualTo("{'balance':6,'limit':null,'more':1}");
    }

    @Test
    void repliesAndEventsAreReadInTheSameWay() throws IOException {
        RequestFormat<Pay, Line> pay = RequestFormat.of(Pay.class, Codecs.jackson());
        WantedEvents<Payment> events = new WantedEvents<>(Payment.class, Codecs.jackson(), _ -> {});

        assertThat(pay.decodeReply(bytes("+{'count':1,'item':'tea','price':3}")))
                .isEqualTo(TEA);
        assertThatIOException()
                .isThrownBy(() -> pay.decodeReply(bytes("+{'amount':1,'item':'tea'}")))
                .withMessageContainingAll("Line.count", "Line.amount");
        assertThat(events.decode(bytes("Card {'bank':'b','cents':1}"))).contains(new Card(1));
        assertThatIOException()
                .isThrownBy(() -> events.decode(bytes("Card {'amount':1}")))
                .withMessageContainingAll("Card.cents", "Card.amount");
    }

    /** A failure there would stop every node at an entry that an earlier release has applied. */
    @Test
    void aReplicaConvertsAnEventAsItAlwaysHas() {
        assertThat(new EventFormats(Codecs.jackson()).convert(TEA, Card.class)).isEqualTo(new Card(0));
    }

    @Test
    void theUnknownFieldsOfTheValueAreKeptExactly() throws IOException {
        String unknown = "'price':[-0.0,0.1000000000000000000001,1e400,null,true,'\\uD800']";

        assertThat(replace(codec(Line.class), "{'count':1,'item':'tea'," + unknown + "}", JAM))
                .isEqualTo("{'count':2,'item':'jam'," + unknown + "}");
        assertThat(replace(codec(Tolerant.class), "{'balance':1,'more':2}", new Tolerant(3)))
                .isEqualTo("{'balance':3,'more':2}");
        assertThat(replace(codec(Payment.class), "{'Card':{'bank':'b','cents':1}}", new Card(2)))
                .isEqualTo("{'Card':{'cents':2,'bank':'b'}}");
    }

    @Test
    void anUnchangedObjectKeepsItsFieldsWhenOthersChangeAroundIt() throws IOException {
        String tea = "{'count':1,'item':'tea','state':%d}";
        String jam = "{'count':2,'item':'jam'}";
        String stored =
                "{'byShop':{'a':" + tea + "},'gift':" + tea + ",'lines':[" + tea + "," + tea + "],'state':'new'}";
        Order next = new Order("paid", TEA, List.of(JAM, TEA, TEA), Map.of("a", TEA, "b", JAM));

        assertThat(replace(codec(Order.class), stored.formatted(1, 2, 3, 4), next))
                .isEqualTo(("{'byShop':{'a':" + tea + ",'b':" + jam + "},'gift':" + tea + ",'lines':[" + jam + "," + tea
                                + "," + tea + "],'state':'paid'}")
                        .formatted(1, 2, 3, 4));
    }

    @Test
    void theElementsOfASetAreFoundInAnotherOrder() throws IOException {
        String stored = "{'lines':[{'a':1,'count':2,'item':'jam'},{'a':2,'count':1,'item':'tea'}]}";

        assertThat(replace(codec(Basket.class), stored, new Basket(Set.of(TEA, JAM, new Line("x", 3)), null)))
                .contains("{'a':1,'count':2,'item':'jam'}", "{'a':2,'count':1,'item':'tea'}", "{'count':3,'item':'x'}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'gift':{'count':1,'item':'tea','price':3}}",
                "{'lines':[{'count':1,'item':'tea','price':3}]}",
                "{'lines':[{'count':2,'item':'jam','price':3},{'count':2,'item':'jam','price':4}]}",
                "{'byShop':{'a':{'count':1,'item':'tea','price':3}}}",
                "{'byShop':{'gone':{'count':2,'item':'jam','price':3}}}"
            })
    void aChangedOrRemovedObjectWithUnknownFieldsIsNotReplaced(String stored) {
        Order next = new Order("new", JAM, List.of(JAM), Map.of("a", JAM));

        assertThatIOException()
                .isThrownBy(() -> replace(codec(Order.class), stored, next))
                .withMessageContaining("unknown Line.price");
    }

    @Test
    void anotherRecordDoesNotTakeOverUnknownFields() {
        assertThatIOException()
                .isThrownBy(() -> replace(codec(Payment.class), "{'Card':{'bank':'b','cents':1}}", new Cash()))
                .withMessageContaining("unknown Card.bank");
    }

    @Test
    void aFieldThatJacksonPassesOverUnseenIsNotDropped() {
        assertThatIOException()
                .isThrownBy(() -> replace(codec(Cached.class), "{'hash':1,'name':'ann'}", new Cached("bob", 0)))
                .withMessageContaining("its field hash");
        assertThatIOException()
                .isThrownBy(() -> replace(codec(Account.class), "{'balance':1,'daily':2,'weekly':3}", new Account()))
                .withMessageContaining("weekly");
    }

    @Test
    void aCodecOfTheProgramMayChangeOnlyTheLayoutOfJson() throws IOException {
        Codec<Line> own = new Codec<>() {
            @Override
            public void write(Line value, OutputStream out) throws IOException {
                codec(Line.class).write(value, out);
            }

            @Override
            public Line read(InputStream in) {
                return TEA;
            }
        };

        assertThat(replace(own, "{ 'item': 'tea', 'count': 1 }", JAM)).isEqualTo("{'count':2,'item':'jam'}");
        assertThatIOException()
                .isThrownBy(() -> replace(own, "{'amount':1,'item':'tea'}", JAM))
                .withMessageContaining("its field amount");
        assertThatIOException().isThrownBy(() -> replace(own, "tea,1,300", JAM)).withMessageContaining("another text");
    }
}
