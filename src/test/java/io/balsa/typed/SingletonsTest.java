package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.testkit.MachineTestKit;
import io.balsa.typed.json.Verdict;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The classes here are what Kotlin compiles an {@code object} to. The trial release runs Kotlin itself. */
final class SingletonsTest {
    sealed interface Answer {}

    record Taken(long left) implements Answer {}

    static final class SoldOut implements Answer {
        public static final SoldOut INSTANCE = new SoldOut();

        private SoldOut() {}

        public String getReason() {
            return "none is left";
        }
    }

    static final class WithVariable {
        public static final WithVariable INSTANCE = new WithVariable();
        static int calls;

        private WithVariable() {}
    }

    static final class WithField {
        public static final WithField INSTANCE = new WithField();
        final AtomicInteger calls = new AtomicInteger();

        private WithField() {}
    }

    record Take() implements Command<Answer> {}

    record Answers(List<Answer> given) {}

    static final class Shop extends TypedMachine<Answers> {
        @Override
        protected Answers emptyState() {
            return new Answers(List.of());
        }

        @Override
        protected Handlers<Answers> handlers() {
            return newHandlers()
                    .onCommand(
                            Take.class,
                            (state, _) -> Effect.persist(new Answers(List.of(SoldOut.INSTANCE)))
                                    .thenReply(
                                            state.given().stream().findFirst().orElse(new Taken(0))));
        }
    }

    @Test
    void anObjectInAStateOrAReplyComesBackAsItself() {
        MachineTestKit<Shop> kit = MachineTestKit.of(Shop::new);

        assertThat(kit.runCommand(new Take())).isEqualTo(new Taken(0));
        assertThat(kit.runCommand(new Take())).isSameAs(SoldOut.INSTANCE);
    }

    @Test
    void itHasNoFlawAndCostsNoCheckOfEachValue() {
        Verdict verdict = CodecTrials.verdictOn(Codecs.jackson().of(Answer.class, Codecs.Use.STATE));

        assertThat(verdict.flaws()).isEmpty();
        assertThat(verdict.checksEachValue()).isFalse();
    }

    @Test
    void anObjectWithAStateOfItsOwnIsRejected() {
        for (Class<?> type : List.of(WithVariable.class, WithField.class)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Codecs.jackson().of(type, Codecs.Use.VALUE))
                    .withMessageContaining("is unknown");
        }
    }
}
