package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.typed.protocol.Explanation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A sender without the records learns which field is wrong, and no word of Jackson. */
final class UnreadableRequestTest {
    enum Size {
        SMALL,
        LARGE
    }

    sealed interface Payment permits Cash {}

    record Cash() implements Payment {}

    record Item(String name, int count) {
        Item {
            if (count < 0) {
                throw new IllegalArgumentException("count is negative");
            }
        }
    }

    record Order(List<Item> items, Optional<Duration> within, Optional<Size> size, Optional<Payment> by)
            implements Query<Long> {}

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{}                                    | the field items is missing or null",
                "[]                                    | the request must be an object",
                "{'items':7}                           | the field items must be a list",
                "{'items':[],'sise':1}                 | the field sise is not known",
                "{'items':[{'name':'a'}]}              | the field items[0].count is missing or null",
                "{'items':[{'name':'a','count':'1'}]}  | the field items[0].count must be a whole number",
                "{'items':[{'name':'a','count':1.5}]}  | the field items[0].count must be a whole number",
                "{'items':[{'count':3000000000}]}      | the field items[0].count is too large",
                "{'items':[{'name':[],'count':1}]}     | the field items[0].name must be a text",
                "{'items':[{'name':'a','count':-1}]}   | the constructor refuses the field items[0]: count is negative",
                "{'items':[],'within':'5s'}            | must be a duration such as \"PT30S\", or a number of seconds",
                "{'items':[],'size':'small'}           | the field size must be one of SMALL, LARGE",
                "{'items':[],'by':{'Card':{}}}         | the field by must be an object with one of the fields Cash",
                "{'items':[],'by':'Cash'}              | the field by must be an object with one of the fields Cash"
            })
    void theFieldAndItsFormAreNamed(String json, String expected) {
        RequestTable<Long> table =
                new RequestTable<Long>(Codecs.jackson()).withQuery(Order.class, (state, order) -> state);
        byte[] request = ("Order " + json.replace('\'', '"')).getBytes(UTF_8);

        assertThat(table.explain(new Explanation(false, request), Optional.empty()))
                .endsWith(expected);
    }
}
