package io.balsa.released;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.util.List;

/** A program in {@code src/test/resources/programs}. It knows what it has stored with a release, and checks that. */
public interface StoredProgram extends AutoCloseable {
    List<String> nodes();

    /**
     * @param folder {@code raft.data-dir}, which also has the program's own files
     * @param place the node's id, folder, peers and ports
     */
    void start(Path folder, String id, Config place);

    /** Throws unless the running nodes have all that was stored. */
    void check() throws Exception;

    /** The same for nodes from a backup, which has no sessions and locks, and a new history. */
    default void checkRestored() throws Exception {
        check();
    }

    @Override
    void close();
}
