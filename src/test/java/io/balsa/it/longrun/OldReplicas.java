package io.balsa.it.longrun;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.history.KeptFolder;
import io.balsa.it.fixture.Shell;
import io.balsa.model.EntryId;
import io.balsa.model.Snapshot;
import io.balsa.protocol.reply.ShardStatus;
import io.balsa.storage.FileDisk;
import io.balsa.storage.StoredLineage;
import io.balsa.storage.offline.FolderCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The folders that shards leave behind. A node deletes them, unless a later leader has replaced their last entries.
 * That happens when a shard moves away from a leader that has a fault, and the operator then removes the folder.
 */
final class OldReplicas {
    private final FiveNodes nodes;
    private int removed;

    OldReplicas(FiveNodes nodes) {
        this.nodes = nodes;
    }

    /** Returns the folders of a shard that their nodes have neither deleted nor set aside yet. */
    Stream<String> surplus(ShardStatus shard) {
        return FiveNodes.ALL.stream()
                .filter(id -> !shard.concerns(id))
                .map(id -> data(id).resolve(shard.group()))
                .filter(Files::exists)
                .map(Path::toString);
    }

    /** Returns the folders of a shard that a node has set aside. */
    List<Path> kept(String id, ShardStatus shard) throws IOException {
        try (Stream<Path> folders = Files.list(data(id))) {
            return folders.filter(folder -> folder.getFileName().toString().startsWith(shard.group() + ".kept-"))
                    .toList();
        }
    }

    /** Fails if the node had no reason to keep the folder, or if the shard has lost what it knew as committed. */
    void checkAndRemove(Path kept, ShardStatus shard) throws IOException, InterruptedException {
        Path ofLeader = data(shard.leader().orElseThrow()).resolve(shard.group());
        try (FolderCheck old = FolderCheck.of(FileDisk.readOnly(kept))) {
            KeptFolder folder = new KeptFolder(kept.toString(), committed(old), old.last());
            System.out.println(folder);
            folder.judge(StoredLineage.in(ofLeader));
        }
        assertThat(Shell.run("rm", "-r", kept.toString()).err()).isEmpty();
        removed++;
    }

    private static EntryId committed(FolderCheck folder) {
        List<EntryId> inLog = new ArrayList<>();
        folder.forEach(folder.knownCommitted(), folder.knownCommitted(), entry -> inLog.add(entry.id()));
        return inLog.isEmpty() ? folder.snapshot().map(Snapshot::last).orElse(EntryId.NONE) : inLog.get(0);
    }

    int removed() {
        return removed;
    }

    private Path data(String id) {
        return nodes.disk(id).resolve(id);
    }
}
