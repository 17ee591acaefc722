package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.typed.Codecs.Use;
import io.balsa.typed.GeneratedTypes.Generated;
import io.balsa.typed.json.ValueComparison;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Properties of generated types and values. {@code -Dbalsa.types.seeds=10000} tries more of them. */
@Tag("long")
final class CodecPropertiesTest {
    private static final int SEEDS = Integer.getInteger("balsa.types.seeds", 120);
    private static final int VALUES = 8;

    /** Its own, so that the generated types do not stay in the shared one. */
    private final Codecs codecs = Codecs.jackson(new com.fasterxml.jackson.databind.Module[0]);

    @ParameterizedTest
    @EnumSource
    void whatTheManualAllowsHasNoFlawAndComesBack(Use use) {
        List<String> wrong = new ArrayList<>();
        int accepted = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Generated generated = GeneratedTypes.around(GeneratedTypes.anyLeaf(random), random);
            Optional<Codec<Object>> codec = codecOf(generated, use);
            accepted += codec.isPresent() ? 1 : 0;
            String where = "seed " + seed + ", " + generated.type().toCanonical() + ": ";
            codec.flatMap(known -> firstFault(known, generated, use, random))
                    .ifPresent(fault -> wrong.add(where + fault));
        }

        assertThat(wrong).isEmpty();
        assertThat(accepted).isGreaterThan(SEEDS * 3 / 4);
    }

    private static Optional<String> firstFault(
            Codec<Object> codec, Generated generated, Use use, SplittableRandom random) {
        return CodecTrials.verdictOn(codec).flaws().stream()
                .findFirst()
                .or(() -> LongStream.range(0, VALUES)
                        .mapToObj(any -> generated.values().apply(random))
                        .flatMap(value -> fault(codec, value, use).stream())
                        .findFirst());
    }

    /** A request may be refused for an empty {@code Optional} in a collection, which is a null in its JSON. */
    private static Optional<String> fault(Codec<Object> codec, Object value, Use use) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            codec.write(value, out);
            Object back = codec.read(new ByteArrayInputStream(out.toByteArray()));
            return back.equals(value) ? ValueComparison.change(value, back) : Optional.of(value + " becomes " + back);
        } catch (IOException e) {
            return use == Use.REQUEST && value.toString().contains("Optional.empty")
                    ? Optional.empty()
                    : Optional.of(value + " fails: " + e.getMessage());
        }
    }

    @Test
    void aFlawIsFoundWhereverItIs() {
        List<Class<?>> flawed = TypeTrialTest.flawedInEveryUse();
        int judged = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Class<?> leaf = flawed.get(seed % flawed.size());
            Generated generated = GeneratedTypes.around(GeneratedTypes.leaf(leaf), random);
            Optional<Codec<Object>> codec =
                    codecOf(generated, List.of(Use.values()).get(random.nextInt(3)));
            if (codec.isPresent()) {
                judged++;
                assertThat(CodecTrials.verdictOn(codec.get()).flaws())
                        .as("seed %d, %s", seed, generated.type())
                        .isNotEmpty();
            }
        }
        assertThat(judged).isGreaterThan(SEEDS * 3 / 4);
    }

    @Test
    void theComparisonAgreesWithAnExactEquals() {
        for (long seed = 0; seed < SEEDS * 10L; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Generated generated = GeneratedTypes.around(GeneratedTypes.anyLeaf(random), random);
            Object one = generated.values().apply(random);
            Object other = generated.values().apply(random);

            assertThat(ValueComparison.change(one, other).isEmpty())
                    .as("seed %d: %s and %s", seed, one, other)
                    .isEqualTo(one.equals(other));
        }
    }

    /** Returns nothing for the three forms that the manual rules out. */
    private Optional<Codec<Object>> codecOf(Generated generated, Use use) {
        try {
            return Optional.of(codecs.<Object>of(generated.type(), use))
                    .filter(codec -> !generated.type().toCanonical().matches(".*Set<[^<]*Either<.*")
                            || !CodecTrials.verdictOn(codec).flaws().toString().contains("loses its type arguments"));
        } catch (IllegalArgumentException rejected) {
            assertThat(rejected).hasMessageFindingMatch("two ways to be empty|sealed interface as its key");
            return Optional.empty();
        }
    }
}
