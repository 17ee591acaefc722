package io.balsa.config.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;

/** Which dispatchers share their threads. */
final class SharedThreadsTest {
    @Test
    void theJournalLendsNoTaskAndTheStateMachineKeepsItsThread() {
        Config shared = above("");

        assertThat(shared.getBoolean("raft.node-dispatcher.lends")).isTrue();
        assertThat(shared.getBoolean("raft.journal-dispatcher.lends")).isFalse();
        assertThat(shared.hasPath("raft.applier-dispatcher")).isFalse();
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

        assertThat(shared.getBoolean("raft.http-dispatcher.lends")).isFalse();
        assertThat(shared.getBoolean("raft.transport-dispatcher.lends")).isFalse();
    }

    private static Config above(String setting) {
        return SharedThreads.above(ConfigFactory.load(ConfigFactory.parseString(setting)));
    }
}
