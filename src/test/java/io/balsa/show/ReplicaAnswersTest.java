package io.balsa.show;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Verification;
import io.balsa.model.ShardSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ReplicaAnswersTest {
    @Test
    void shardsThatWereNotVerifiedForOneReasonShareALine() {
        Stream<String> outage = new ShardSet("lots", 48, 3).groups().stream().map(shard -> shard + ": no leader");
        List<RuntimeException> failures = Stream.concat(outage, Stream.of("users-0: n2: too old"))
                .<RuntimeException>map(IllegalStateException::new)
                .toList();
        Verification result = new Verification(1, new TreeMap<>(), new TreeMap<>(), List.of(), 1, Map.of(), failures);

        assertThat(ReplicaAnswers.unverified(result))
                .containsExactly("lots-0: no leader (this applies to 48 shards of lots)", "users-0: n2: too old");
    }
}
