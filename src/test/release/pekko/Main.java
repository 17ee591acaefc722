import io.balsa.coordination.Coordination;
import io.balsa.pekko.Balsa;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Runs a node by the extension. */
final class Main {
    private Main() {}

    public static void main(String[] args) {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop");
        try (Coordination shared = Coordination.of(Balsa.get(system))) {
            System.out.println("visit " + shared.counter("visits").increment());
        } finally {
            system.terminate();
        }
    }
}
