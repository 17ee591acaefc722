package io.balsa.example;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
final class CartRecoveryTest {
    private static final String SETTINGS = """
            include required(classpath("balsa-persistence"))
            pekko.actor.serialization-bindings."io.balsa.example.Cart$Json" = jackson-json
            raft { development = on, client.timeout = 30s }
            """;

    @Test
    void aCartOutlivesItsActorSystem(@TempDir Path folder) {
        add("tea", folder);
        assertThat(add("rice", folder).names()).containsExactly("tea", "rice");
    }

    private static Cart.Items add(String item, Path folder) {
        var config = ConfigFactory.parseString(SETTINGS)
                .withValue("raft.data-dir", ConfigValueFactory.fromAnyRef(folder.toString()));
        var kit = ActorTestKit.create(ConfigFactory.load(config));
        try {
            var replies = kit.createTestProbe(Cart.Items.class);
            kit.spawn(new Cart("ann")).tell(new Cart.Add(item, replies.getRef()));
            return replies.receiveMessage(Duration.ofMinutes(1));
        } finally {
            kit.shutdownTestKit();
        }
    }
}
