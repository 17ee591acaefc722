package io.balsa.it.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.Connection;
import io.balsa.client.RefusedException;
import io.balsa.coordination.Coordination;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.EachWay;
import io.balsa.it.fixture.Group;
import io.balsa.it.fixture.GroupClient;
import io.balsa.it.fixture.HttpCaller;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.SharedCluster;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Way;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What holds in the main group and in a shard, through Java, HTTP and the command line alike. */
@SharedCluster
final class FrontEndsIT {
    @EachWay
    void aValueIsOnlyInTheGroupThatItWasWrittenTo(Way way, Nodes nodes) throws Exception {
        String key = way.key("value");
        try (GroupClient client = way.open(nodes, 1)) {
            assertThat(client.get(key)).isEmpty();
            client.put(key, "grüße");
            assertThat(client.get(key)).contains("grüße");
        }
        for (Group group : Group.values()) {
            assertThat(nodes.in(group).get(2, "/api/v1/kv/" + key).status())
                    .as("in %s", group)
                    .isEqualTo(group == way.group() ? 200 : 404);
        }
    }

    @EachWay
    void aRepeatedCommandIsAppliedOnceWhicheverNodeGetsIt(Way way, Nodes nodes) throws Exception {
        String key = way.key("counter");
        try (GroupClient client = way.open(nodes, 1)) {
            long session = client.openSession();
            GroupClient.Count first = client.increment(key, session, 1);

            for (int number = 1; number <= 3; number++) {
                assertThat(repeated(way.open(nodes, number), key, session))
                        .as("at node-%d", number)
                        .isEqualTo(first);
            }

            assertThat(client.get(key)).contains("1");
            assertThat(client.increment(key, session, 2).value()).isEqualTo(2);
        }
    }

    @Test
    void aShardRefusesANameWhoseTagBelongsToAnother(Nodes nodes) throws Exception {
        String tag = Stream.of("a", "b", "c", "d", "e", "f")
                .filter(one -> !Group.SET.group(Group.SET.shardOf(one)).equals(Group.SHARD.id()))
                .findFirst()
                .orElseThrow();
        String name = "{" + tag + "}/foreign";
        HttpCaller.Answer overHttp = nodes.in(Group.SHARD).put(1, "/api/v1/kv/%7B" + tag + "%7D%2Fforeign", "1");
        Shell.Result ofVerb = nodes.verb("--group", Group.SHARD.id(), "put", name, "1");

        assertThat(overHttp.status()).isEqualTo(400);
        assertThat(ofVerb.code()).isEqualTo(1);
        assertThat(List.of(overHttp.text(), ofVerb.err())).allMatch(text -> text.contains("another shard"));
        try (Connection cluster = nodes.connect(ClientKind.HTTP, 1);
                Coordination shard = Coordination.of(Group.SHARD.of(cluster))) {
            assertThatThrownBy(() -> shard.map("{" + tag + "}").put("foreign", "1"))
                    .isInstanceOf(RefusedException.class);
            assertThatThrownBy(() -> shard.lock(name).tryAcquire()).isInstanceOf(RefusedException.class);
        }
    }

    private static GroupClient.Count repeated(GroupClient another, String key, long session) throws Exception {
        try (another) {
            return another.increment(key, session, 1);
        }
    }
}
