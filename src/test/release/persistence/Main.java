import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;

/** Runs a persistent actor on the single node of the journal. Pekko would refuse to start with mixed versions. */
final class Main extends EventSourcedBehavior<ActorRef<Integer>, String, Integer> {
    private Main() {
        super(PersistenceId.of("page", "home"));
    }

    @Override
    public Integer emptyState() {
        return 0;
    }

    @Override
    public CommandHandler<ActorRef<Integer>, String, Integer> commandHandler() {
        return (before, visitor) -> Effect().persist("visited").thenReply(visitor, visits -> visits);
    }

    @Override
    public EventHandler<Integer, String> eventHandler() {
        return (visits, event) -> visits + 1;
    }

    public static void main(String[] args) {
        Config config = ConfigFactory.load(ConfigFactory.parseString("include \"balsa-persistence\""));
        ActorSystem<ActorRef<Integer>> system = ActorSystem.create(new Main(), "shop", config);
        try {
            int visits = AskPattern.<ActorRef<Integer>, Integer>ask(
                            system, visitor -> visitor, Duration.ofMinutes(2), system.scheduler())
                    .toCompletableFuture()
                    .join();
            System.out.println("visit " + visits);
        } finally {
            system.terminate();
        }
    }
}
