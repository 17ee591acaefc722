import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.coordination.Coordination;
import io.balsa.kv.KeyValueMachine;

/** Runs a node. */
final class Main {
    private Main() {}

    public static void main(String[] args) {
        try (Raft raft = Raft.start(ConfigFactory.load(), new KeyValueMachine());
                Coordination shared = Coordination.of(raft)) {
            System.out.println("visit " + shared.counter("visits").increment());
        }
    }
}
