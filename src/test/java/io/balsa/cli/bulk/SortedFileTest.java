package io.balsa.cli.bulk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.KvReply.Listed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SortedFileTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 1000, 20_000, SortedFile.BUFFER_BYTES})
    void returnsTheLastPairOfEachKeyInTheOrderOfTheKeysAsOftenAsItIsRead(int bufferBytes) {
        Random random = new Random(1);
        Map<String, String> expected = new TreeMap<>();
        try (SortedFile file = new SortedFile(bufferBytes)) {
            for (int i = 1; i <= 1000; i++) {
                byte[] key = {(byte) random.nextInt(256), (byte) random.nextInt(2)};
                byte[] value = (i + " ".repeat(random.nextInt(100))).getBytes(ISO_8859_1);
                Listed pair =
                        new Listed(key, value, value.length, i % 2 == 0 ? OptionalLong.of(i) : OptionalLong.empty());
                file.add(pair);
                expected.put(new String(key, ISO_8859_1), text(pair));
            }

            assertThat(read(file)).containsExactlyElementsOf(expected.values()).isEqualTo(read(file));
        }
    }

    private static List<String> read(SortedFile file) {
        List<String> pairs = new ArrayList<>();
        file.forEach(pair -> pairs.add(text(pair)));
        return pairs;
    }

    private static String text(Listed pair) {
        return new String(pair.key(), ISO_8859_1) + new String(pair.value(), ISO_8859_1) + pair.ttlMillis();
    }
}
