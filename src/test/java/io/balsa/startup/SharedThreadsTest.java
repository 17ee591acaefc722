package io.balsa.startup;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;

/** Which dispatchers share their threads. */
final class SharedThreadsTest {
    @Test
    void theJournalAndTheStateMachineLendNoTask() {
        Config shared = above("");

        assertThat(shared.getString("raft.node-dispatcher.sharing")).isEqualTo("LENDS");
        assertThat(shared.getString("raft.client-dispatcher.sharing")).isEqualTo("LENDS");
        assertThat(shared.getString("raft.journal-dispatcher.sharing")).isEqualTo("KEEPS_TASKS");
        assertThat(shared.getString("raft.applier-dispatcher.sharing")).isEqualTo("RUNS_USER_CODE");
        assertThat(shared.getInt("raft.applier-dispatcher.throughput"))
                .as("messages in a task, the next of which would call the state machine again")
                .isEqualTo(1);
    }

    @Test
    void theSettingsOfTheUserHold() {
        assertThat(above("raft.share-threads = off").isEmpty()).isTrue();
        assertThat(above("raft.transport-dispatcher.executor = fork-join-executor")
                        .hasPath("raft.transport-dispatcher"))
                .isFalse();
    }

    @Test
    void handshakesStayOnTheirOwnThreads() {
        Config shared = above("raft.http.tls = on, pekko.remote.artery.transport = tls-tcp");

        assertThat(shared.getString("raft.http-dispatcher.sharing")).isEqualTo("KEEPS_TASKS");
        assertThat(shared.getString("raft.transport-dispatcher.sharing")).isEqualTo("KEEPS_TASKS");
    }

    private static Config above(String setting) {
        return SharedThreads.above(ConfigFactory.load(ConfigFactory.parseString(setting)));
    }
}
