package io.balsa.peers.shards;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.peers.library.BalsaLibrary;
import java.io.File;
import java.io.IOException;
import java.util.Map;
import java.util.function.Supplier;

/** A program with a node, whose groups have a user's state machine beside their key-value store. */
final class EmbeddedNode {
    private EmbeddedNode() {}

    /** Takes the file with the node's settings, and runs until its input ends. */
    public static void main(String... args) throws IOException {
        Config config = ConfigFactory.parseFile(new File(args[0])).withoutPath("raft.http");
        Supplier<StateMachine> machine =
                () -> NamedMachines.of(new KeyValueMachine()).with("own", new BalsaLibrary.NoState());
        Map<String, Supplier<? extends StateMachine>> sets =
                config.hasPath("raft.shards") ? Map.of(ShardedCluster.SET, machine) : Map.of();
        try (Raft _ = Raft.start(config, machine.get(), sets)) {
            System.in.readAllBytes();
        }
    }
}
