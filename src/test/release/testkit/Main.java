import io.balsa.coordination.Coordination;
import io.balsa.kv.KeyValueMachine;
import io.balsa.testkit.TestCluster;

/** Runs a cluster of the test kit. */
final class Main {
    private Main() {}

    public static void main(String[] args) {
        try (TestCluster cluster = TestCluster.start(KeyValueMachine::new);
                Coordination shared = Coordination.of(cluster.client())) {
            System.out.println("visit " + shared.counter("visits").increment());
        }
    }
}
