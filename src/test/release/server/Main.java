import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import io.balsa.kv.KeyValueMachine;

/** Runs a node with its HTTP server, and uses it through that port. */
final class Main {
    private Main() {}

    public static void main(String[] args) {
        try (Raft raft = Raft.start(ConfigFactory.load(), new KeyValueMachine());
                Connection http = Connection.open("http://127.0.0.1:" + System.getProperty("raft.http.port"));
                Coordination shared = Coordination.of(http)) {
            System.out.println("visit " + shared.counter("visits").increment());
        }
    }
}
