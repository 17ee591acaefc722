import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.machine.DiskMachine;
import io.balsa.store.Store;
import io.balsa.store.StoreView;

/** Runs a node whose machine has its state on disk. */
final class Main {
    private Main() {}

    /** Keeps each command as a key, and replies with their number. */
    private static final class Visitors extends DiskMachine {
        @Override
        protected byte[] apply(Origin origin, byte[] command, Store store) {
            store.put(command, new byte[0]);
            return query(new byte[0], store);
        }

        @Override
        protected byte[] query(byte[] prefix, StoreView view) {
            return ("visit " + view.withPrefix(prefix).count()).getBytes(UTF_8);
        }
    }

    public static void main(String[] args) {
        try (Raft raft = Raft.start(ConfigFactory.load(), new Visitors())) {
            byte[] reply = raft.submit("ann".getBytes(UTF_8)).toCompletableFuture().join().reply();
            System.out.println(new String(reply, UTF_8));
        }
    }
}
