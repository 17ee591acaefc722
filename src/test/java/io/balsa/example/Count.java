package io.balsa.example;

import com.typesafe.config.ConfigFactory;
import io.balsa.Applied;
import io.balsa.Raft;
import java.nio.charset.StandardCharsets;

// begin count
/** Runs a node, and adds one to the counter of its cluster. */
public final class Count {
    private Count() {}

    public static void main(String[] args) {
        try (Raft raft = Raft.start(ConfigFactory.load(), new Counter())) {
            Applied applied = raft.submit(new byte[0]).toCompletableFuture().join();
            System.out.println("the count is " + new String(applied.reply(), StandardCharsets.UTF_8));
            raft.whenStopped().toCompletableFuture().join(); // serves the other nodes until the process is stopped
        }
    }
}
// end count
