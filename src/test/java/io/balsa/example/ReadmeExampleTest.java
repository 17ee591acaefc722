package io.balsa.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.example.Tickets.Buy;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import io.balsa.pekko.Balsa;
import io.balsa.pekko.MachineActor.Execute;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The README's state machine and an actor that calls it run in three applications, with the README's setting. */
@Tag("long")
final class ReadmeExampleTest {
    private static final String SETTING = "raft.state-machine = com.shop.Tickets";

    static Behavior<StatusReply<Boolean>> customer(int count, ActorRef<String> screen) {
        return Behaviors.setup(context -> {
            var tickets = Balsa.get(context.getSystem()).machine();
            tickets.tell(new Execute<>(new Buy(count), context.getSelf()));
            return Behaviors.receiveMessage(sold -> {
                screen.tell(sold.getValue() ? "enjoy the show" : "not enough tickets");
                return Behaviors.stopped();
            });
        });
    }

    @Test
    void noTicketIsSoldTwiceAfterTheLossOfANode(@TempDir Path folder) throws IOException {
        assertThat(Files.readString(Path.of("README.md"))).contains("`" + SETTING + "`");
        String setting = SETTING.replace("com.shop", "io.balsa.example");
        try (PekkoApplications applications = new PekkoApplications(folder, 3, setting)) {
            List<ActorSystem<Void>> shops = applications.startFirst(3);
            assertThat(buy(shops.get(0), 60)).isEqualTo("enjoy the show");

            PekkoApplications.stop(shops.get(0));

            assertThat(buy(shops.get(1), 41)).isEqualTo("not enough tickets");
            assertThat(buy(shops.get(1), -1)).isEqualTo("not enough tickets");
            assertThat(buy(shops.get(2), 40)).isEqualTo("enjoy the show");
            assertThat(buy(shops.get(2), 1)).isEqualTo("not enough tickets");
        }
    }

    private static String buy(ActorSystem<Void> shop, int count) {
        TestProbe<String> screen = TestProbe.create(shop);
        shop.systemActorOf(customer(count, screen.getRef()), "customer" + count, Props.empty());
        return screen.receiveMessage(Waiting.LIMIT);
    }
}
