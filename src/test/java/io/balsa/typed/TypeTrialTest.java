package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.balsa.example.Bank;
import io.balsa.typed.Codecs.Use;
import io.balsa.typed.json.ValueComparison;
import io.balsa.typed.json.Verdict;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** What is found in a type at the start, and in a value before it is sent or replaces the log. */
final class TypeTrialTest {
    record Label(long grams, String unit) {
        @JsonValue
        String printed() {
            return grams + " " + unit;
        }
    }

    record Doubling(long cents) {
        Doubling {
            cents *= 2;
        }
    }

    record Masked(String card) {
        @Override
        public String card() {
            return "*" + card.substring(1);
        }
    }

    record SortsInPlace(List<String> names) {
        SortsInPlace {
            Collections.sort(names);
        }
    }

    enum Twins {
        ONE,
        OTHER;

        @JsonValue
        String printed() {
            return "twin";
        }
    }

    static final class Swapped {
        public final long from;
        public final long to;

        @JsonCreator
        Swapped(@JsonProperty("to") long from, @JsonProperty("from") long to) {
            this.from = from;
            this.to = to;
        }
    }

    /** No made-up value passes its constructor. */
    static final class NoGetter {
        @JsonCreator
        NoGetter(@JsonProperty("iban") String iban) {
            throw new IllegalArgumentException(iban);
        }
    }

    static final class Loose {
        public final Object value;

        @JsonCreator
        Loose(@JsonProperty("value") Object value) {
            this.value = value;
        }
    }

    static final class Tags extends ArrayList<String> {
        private static final long serialVersionUID = 1L;
        String owner = "";
    }

    static List<Class<?>> flawedInEveryUse() {
        return List.of(
                Label.class,
                Doubling.class,
                Masked.class,
                SortsInPlace.class,
                Twins.class,
                Swapped.class,
                NoGetter.class,
                Loose.class,
                Tags.class,
                java.sql.Date.class,
                Timestamp.class,
                Calendar.class);
    }

    @ParameterizedTest
    @MethodSource("flawedInEveryUse")
    void aTypeThatWouldNotComeBackHasAFlaw(Class<?> type) {
        for (Use use : Use.values()) {
            assertThat(verdict(type, use).flaws()).singleElement().asString().startsWith(type.getSimpleName());
        }
    }

    static class Weight {
        private final long grams;

        @JsonCreator
        Weight(@JsonProperty("grams") long grams) {
            this.grams = grams;
        }

        public long getGrams() {
            return grams;
        }

        public boolean isHeavy() {
            return grams > 1000;
        }
    }

    @Test
    void aHelperMethodIsPassedOverInAStateAndIsAFlawOfARequest() {
        assertThat(verdict(Weight.class, Use.STATE).flaws()).isEmpty();
        assertThat(loss(Weight.class, new Weight(1500))).isEmpty();
        assertThat(verdict(Weight.class, Use.REQUEST).flaws())
                .singleElement()
                .asString()
                .contains("rename isHeavy");
    }

    record Email(String text) {
        Email {
            text = text.toLowerCase(Locale.ROOT).strip();
            if (!text.contains("@")) {
                throw new IllegalArgumentException(text);
            }
        }
    }

    record Tree(Optional<Tree> left, List<Tree> others, Map<String, Tree> byName, byte[] bytes) {}

    record Chain(Chain next) {}

    record Sundry(Date at, Locale locale, SortedSet<String> names, HashMap<String, Long> sums) {}

    /** Its samples end at the depth of the {@code Optional}. */
    record Deep(List<List<List<Map<String, Optional<Long>>>>> sums) {}

    @ParameterizedTest
    @ValueSource(classes = {Email.class, Tree.class, Chain.class, Sundry.class, Deep.class})
    void aTypeThatWorksHasNoFlaw(Class<?> type) {
        for (Use use : Use.values()) {
            assertThat(verdict(type, use).flaws()).isEmpty();
        }
    }

    @Test
    void aReplyMayLeaveAFieldOutByIntent() {
        record User(String name, @JsonIgnore String password) {}

        assertThat(verdict(User.class, Use.VALUE).flaws()).isEmpty();
    }

    /** Its keys would come back in quotes. */
    @Test
    void aGenericSealedReplyMustKeepItsArguments() {
        record Sums() implements Query<GeneratedTypes.Either<Map<String, Long>, String>> {}
        record Count() implements Query<GeneratedTypes.Either<Long, String>> {}

        assertThat(RequestFormat.of(Sums.class, Codecs.jackson()).verdicts().flatMap(one -> one.flaws().stream()))
                .singleElement()
                .asString()
                .endsWith("put it into a record");
        assertThat(RequestFormat.of(Count.class, Codecs.jackson()).verdicts())
                .allMatch(one -> one.flaws().isEmpty());
    }

    @Test
    void aReplyThatChangesIsGivenAndLogged() {
        record When() implements Query<Date> {}
        RequestFormat<When, Date> format = RequestFormat.of(When.class, Codecs.jackson());
        LossReport losses = new LossReport("A reply to When");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(LossReport.class);
        lines.start();
        logger.addAppender(lines);
        try {
            losses.encodeReply(format, Date.from(Instant.EPOCH));
            assertThat(losses.encodeReply(format, Timestamp.from(Instant.ofEpochSecond(1, 1))))
                    .startsWith('+');
        } finally {
            logger.detachAppender(lines);
        }

        assertThat(lines.list).singleElement().asString().contains("A reply to When is not kept as it is");
    }

    @Test
    void aModuleIsJudgedToo() {
        record Point(int x, int y) {}
        Codecs oneWay = Codecs.jackson(new SimpleModule().addSerializer(Point.class, ToStringSerializer.instance));

        assertThat(CodecTrials.verdictOn(oneWay.of(Point.class, Use.STATE)).flaws())
                .singleElement()
                .asString()
                .contains("cannot be read from that");
    }

    @Test
    void plainRecordsCostNoCheckOfEachValue() {
        assertThat(verdict(Bank.Transfer.class, Use.REQUEST).checksEachValue()).isFalse();
        assertThat(verdict(Boolean.class, Use.VALUE).checksEachValue()).isFalse();
        assertThat(verdict(Bank.Accounts.class, Use.STATE).checksEachValue()).isFalse();
    }

    /** Data folders have these texts, and a node does not start when they differ. */
    @Test
    void theFormsStay() {
        record All(GeneratedTypes.Pair<Weight[], GeneratedTypes.Mark> pair, GeneratedTypes.Cents cents) {}

        assertThat(verdict(All.class, Use.STATE).forms())
                .containsExactly(
                        "All{\"cents\" Cents, \"pair\" Pair<Weight[], Mark>}",
                        "Blank{}",
                        "Cents as String",
                        "Code as String",
                        "Pair<Weight[], Mark>{\"1st\" first Weight[], \"second\" Mark}",
                        "Suit(\"SPADES\" SPADES, \"h\" HEARTS)",
                        "Weight{\"grams\" long, \"heavy\" boolean}");
    }

    record Stamp(Date at) implements Command<Void> {}

    record Post(String html) implements Command<Void> {
        Post {
            html = html.replace("&", "&amp;");
        }
    }

    @Test
    void aCommandThatWouldArriveAsAnotherIsNotSent() {
        Bank any = new Bank();

        assertThat(any.encode(new Stamp(Timestamp.from(Instant.ofEpochMilli(1)))))
                .isNotEmpty();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> any.encode(new Stamp(Timestamp.from(Instant.ofEpochSecond(1, 1)))))
                .withMessageContaining("Stamp.at comes back as another value");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> any.encode(new Post("a & b")))
                .withMessageContaining("Post.html");
    }

    @Test
    void aStateIsJudgedByItsValues() {
        record Parcels(Map<String, Weight> byName, Set<Weight> all, SortedSet<String> names) {}
        SortedSet<String> backwards = new TreeSet<>(Comparator.reverseOrder());
        backwards.addAll(List.of("a", "b"));
        Set<Weight> two = Set.of(new Weight(1), new Weight(2));

        assertThat(loss(Parcels.class, new Parcels(Map.of("a", new Weight(1)), two, null)))
                .isEmpty();
        assertThat(loss(Parcels.class, new Parcels(Map.of("a", new Weight(1) {}), two, null))
                        .orElseThrow())
                .contains("Parcels.byName[] is a ");
        assertThat(loss(Parcels.class, new Parcels(Map.of(), two, backwards)).orElseThrow())
                .contains("without its comparator");
        assertThat(loss(Parcels.class, new Parcels(Collections.singletonMap(null, null), two, null))
                        .orElseThrow())
                .startsWith("it cannot be written");
    }

    @Test
    void aPatternThatLosesItsFlagsIsALoss() {
        assertThat(loss(Pattern.class, Pattern.compile("(?i)a"))).isEmpty();
        assertThat(loss(Pattern.class, Pattern.compile("a", Pattern.CASE_INSENSITIVE)))
                .isPresent();
    }

    @Test
    void keysWithoutEqualsAndANullOptionalAreNoLoss() {
        record Blobs(Map<byte[], Long> sizes, Optional<String> note) {}
        Map<String, Optional<String>> notes = Map.of();

        assertThat(loss(Blobs.class, new Blobs(Map.of(new byte[] {1}, 1L, new byte[] {2}, 2L), notes.get("absent"))))
                .isEmpty();
    }

    @Test
    void anEmptyOptionalThatGetsAnotherInsideIsALoss() {
        assertThat(ValueComparison.change(Optional.empty(), Optional.of(Optional.empty())))
                .contains("Optional comes back as another value");
    }

    @Test
    void aStateThatOverflowsTheStackIsALoss() {
        Chain chain = null;
        for (int link = 0; link < 50_000; link++) {
            chain = new Chain(chain);
        }

        assertThat(loss(Chain.class, chain).orElseThrow()).contains("nested too deeply");
    }

    @Test
    void aLargeStateIsReadBackUnlessTheHeapIsShort() {
        Codec<Post> codec = Codecs.jackson().of(Post.class, Use.STATE);

        assertThat(new StateReadBack().loss(codec, new Post("é".repeat(50_000))))
                .isEmpty();
        assertThat(new StateReadBack().loss(codec, new Post("é".repeat(50_000) + "&")))
                .isPresent();
        assertThat(new StateReadBack(20_000).loss(codec, new Post("é".repeat(50_000) + "&")))
                .isEmpty();
    }

    private static <T> Optional<String> loss(Class<T> type, T state) {
        return new StateReadBack().loss(Codecs.jackson().of(type, Use.STATE), state);
    }

    private static Verdict verdict(Class<?> type, Use use) {
        return CodecTrials.verdictOn(Codecs.jackson().of(type, use));
    }
}
