package io.balsa.it.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.balsa.Raft;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.kv.KeyValueMachine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Runs nodes in this JVM from the files and data folders that {@link NodeProcesses} uses. So a cluster needs a process
 * only for the node that a test is about, and a node can move between a process and this JVM.
 */
final class NodesInThisJvm implements AutoCloseable {
    private static final Config DEFAULTS = ConfigFactory.parseString("""
            raft.storage.segment-size = 1 MiB
            pekko.coordinated-shutdown.run-by-jvm-shutdown-hook = off
            pekko.remote.artery.advanced.shutdown-flush-timeout = 50 ms
            """);

    private final Path folder;
    private final SortedMap<String, Raft> running = new TreeMap<>();

    /**
     * @param folder has the file {@code ID.conf} of each node, and the folder {@code data}
     */
    NodesInThisJvm(Path folder) {
        this.folder = folder;
    }

    void start(List<String> ids) {
        ids.forEach(id -> start(id, ""));
    }

    /** Starts a node with settings that override its file. */
    void start(String id, String settings) {
        String data = folder.resolve("data").toString();
        Config config = ConfigFactory.parseString(settings)
                .withValue("raft.data-dir", ConfigValueFactory.fromAnyRef(data))
                .withFallback(
                        ConfigFactory.parseFile(folder.resolve(id + ".conf").toFile()))
                .withFallback(DEFAULTS);
        running.put(id, Raft.start(config, new KeyValueMachine()));
    }

    boolean runs(String id) {
        return running.containsKey(id);
    }

    /** Stops a node in order: a leader hands over first. */
    void stop(String id) {
        running.remove(id).close();
    }

    void stopAll() {
        List.copyOf(running.keySet()).forEach(this::stop);
    }

    /** Waits for a leader among these nodes and the running processes, and returns its id. */
    String awaitLeader(NodeProcesses processes) throws Exception {
        List<String> all = new ArrayList<>(running.keySet());
        all.addAll(processes.running());
        List<String> found = new ArrayList<>();
        processes.await("a leader", () -> {
            all.stream().filter(processes::leads).findFirst().ifPresent(found::add);
            return !found.isEmpty();
        });
        return found.get(0);
    }

    @Override
    public void close() {
        stopAll();
    }
}
