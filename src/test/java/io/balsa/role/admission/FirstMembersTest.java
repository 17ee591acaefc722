package io.balsa.role.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Servers with empty logs agree on their first members, however each of them writes the hosts. */
final class FirstMembersTest {

    @Test
    void hostsMayBeWrittenInAnotherWay() {
        assertThat(Greetings.fingerprint(members("Node-1")))
                .isEqualTo(Greetings.fingerprint(members("NODE-1")))
                .isNotEqualTo(Greetings.fingerprint(members("node-2")));
    }

    @Test
    void whereAllIsInSmallLettersItIsTheSameNumberAsEver() {
        assertThat(Greetings.fingerprint(members("node-1"))).isEqualTo(40824109);
    }

    private static Configuration members(String host) {
        return Configuration.of(Map.of(NodeId.of("n1"), "pekko://raft@" + host + ":7051/user/raft"));
    }
}
