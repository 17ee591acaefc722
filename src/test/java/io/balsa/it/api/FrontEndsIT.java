package io.balsa.it.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.EachWay;
import io.balsa.it.fixture.Group;
import io.balsa.it.fixture.GroupClient;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.SharedCluster;
import io.balsa.it.fixture.Way;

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

    private static GroupClient.Count repeated(GroupClient another, String key, long session) throws Exception {
        try (another) {
            return another.increment(key, session, 1);
        }
    }
}
