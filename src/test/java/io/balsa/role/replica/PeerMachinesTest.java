package io.balsa.role.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.DiskQuota;
import io.balsa.protocol.Hello;
import io.balsa.protocol.reply.Digests;
import io.balsa.protocol.reply.MachineVersion;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What is known of the machines of a version that does not name them. */
final class PeerMachinesTest {
    @Test
    void itLacksTheTypedMachinesOfWhichItNamesNoVersion() {
        List<MachineVersion> versions = List.of(new MachineVersion("bank", 1, 1, 1));
        Hello.Replica older = new Hello.Replica(
                0, Digests.NONE, false, 0, 0, -1, List.of(), versions, DiskQuota.NONE, Optional.empty());

        assertThat(PeerMachines.namedBy(older, List.of("bank", "bytes", "queue"), List.of("bank", "queue")))
                .containsExactly("bank", "bytes");
    }
}
