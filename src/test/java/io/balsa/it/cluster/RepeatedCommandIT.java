package io.balsa.it.cluster;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.balsa.Applied;
import io.balsa.cli.InProcessClient;
import io.balsa.client.Connection;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.Shell;
import io.balsa.kv.KeyValueMachine;
import io.balsa.kv.KvReply;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One pair of session and sequence, sent by programs and by the command line, before and after crashes. */
@Tag("light")
final class RepeatedCommandIT {
    private static final int TIMES = 16;

    private final List<String> answers = new ArrayList<>();

    @Test
    void aPairSentFiftyTimesIsAppliedOnceAndAnsweredTheSame() throws Exception {
        try (TestCluster cluster = TestCluster.start(KeyValueMachine::new)) {
            long session = join(cluster.client().openSession());
            send(cluster, session);
            cluster.leader().crash();
            send(cluster, session);
            cluster.nodes().forEach(TestNode::crash);
            cluster.nodes().forEach(TestNode::restart);
            send(cluster, session);
            cluster.awaitApplied();
            sendByVerb(cluster.leader(), session);
            sendByVerb(cluster.followers().get(0), session);

            assertThat(answers).hasSize(50).containsOnly(answers.get(0));
            assertThat(new KeyValueClient(cluster.client()).get("fifty")).contains("1");
        }
    }

    /** Takes a new client, which knows nothing of the earlier answers. */
    private void send(TestCluster cluster, long session) throws Exception {
        try (Connection client = cluster.newClient()) {
            for (int i = 0; i < TIMES; i++) {
                Applied applied = join(client.submit(session, 1, KeyValueClient.increment("fifty")));
                answers.add(
                        applied.index() + " " + KvReply.decode(applied.reply()).number());
            }
        }
    }

    private void sendByVerb(TestNode node, long session) throws Exception {
        String line = "--endpoints " + node.address() + " -o json incr fifty --session " + session + " --seq 1";
        InProcessClient.Ended ended = InProcessClient.run(Shell.HOME, line.split(" ", -1));
        assertThat(ended.code()).as(ended.err()).isZero();
        JsonNode answer = new ObjectMapper().readTree(ended.out());
        answers.add(answer.get("index").asText() + " " + answer.get("value").asText());
    }
}
