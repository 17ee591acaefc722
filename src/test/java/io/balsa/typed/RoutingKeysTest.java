package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.model.ShardSet;
import java.math.BigDecimal;
import java.time.temporal.ChronoUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stored data depends on the text of a routing key, and on the tag in a name. */
final class RoutingKeysTest {
    record Id(long number) {}

    record Address(String street, @RoutingKey Id town) {}

    record ByAddress(int other, @RoutingKey Address address) implements Command<Void> {}

    record ByUnit(@RoutingKey ChronoUnit unit) implements Command<Void> {}

    record ByText(@RoutingKey String text) implements Command<Void> {}

    record Twice(@RoutingKey String from, @RoutingKey String to) implements Command<Void> {}

    record ByAmount(@RoutingKey BigDecimal amount) implements Command<Void> {}

    record Total() implements Query<Long> {}

    @Test
    void theKeyIsTheTextOfTheInnermostValue() {
        assertThat(Stream.of(
                        new ByAddress(1, new Address("High Street", new Id(-42))),
                        new ByUnit(ChronoUnit.DAYS),
                        new ByText("{a}b")))
                .map(RoutingKeys::of)
                .containsExactly("-42", "DAYS", "{a}b");
    }

    @Test
    void aMistakeNamesTheNextStep() {
        assertThatThrownBy(() -> RequestFormat.of(Twice.class, Codecs.jackson()))
                .hasMessageContaining("mark only one");
        assertThatThrownBy(() -> RequestFormat.of(ByAmount.class, Codecs.jackson()))
                .hasMessageContaining("use a String");
        assertThatThrownBy(() -> RoutingKeys.of(new ByText(null))).hasMessageContaining("text is null");
        assertThatThrownBy(() -> RoutingKeys.of(new Total())).hasMessageContaining("readAll");
    }

    @ParameterizedTest
    @CsvSource({"a/{b}/c, b", "{a}{b}, a", "{}{b}, {}{b}", "a{b, a{b", "}a{, }a{", "{{a}}, {a", "plain, plain"})
    void onlyTheFirstTagOfANameCounts(String name, String key) {
        assertThat(ShardSet.routingKeyOf(name.getBytes(UTF_8))).asString(UTF_8).isEqualTo(key);
    }
}
