package io.balsa.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.KeyValueMachine;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.machine.apply.DiskApplier;
import io.balsa.model.DiskQuota;
import io.balsa.storage.Disk;
import io.balsa.storage.FileDisk;
import io.balsa.storage.Storage;
import io.balsa.storage.offline.FolderCheck;
import io.balsa.store.Engine;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The data of released versions opens with {@code raft.store.key-values = disk}, and moves into RocksDB's files. */
final class ReleasedDataOnDiskTest {

    static List<Release> releases() {
        return Release.all();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void everyKeyIsThereOnDiskAndBackOnTheHeap(Release release, @TempDir Path folder) throws Exception {
        release.unpackInto(folder);
        String node = release.data().firstKey();
        Path ofNode = folder.resolve("data").resolve(node);
        Disk disk = new FileDisk(ofNode.resolve(new FileDisk(ofNode).list("").get(0)));
        try (Storage storage = FolderCheck.open(disk);
                DiskApplier server = new DiskApplier(disk, Engine.Provider.onClassPath(), namesOf(storage))) {
            server.start(new KeyValueMachine(), true);
            while (server.index() < storage.log().last().index()) {
                server.apply(storage.log().read(server.index() + 1, Long.MAX_VALUE, 1 << 20));
            }
            checkPairs(server, release);
            server.configure(Levels.FOURTH, DiskQuota.NONE);
            assertThat(server.snapshot().files()).isNotEmpty();

            checkPairs(server.start(new KeyValueMachine(), true), release);
            checkPairs(server.start(new KeyValueMachine(), false), release);
        }
    }

    private static DiskApplier.Names namesOf(Storage storage) {
        return new DiskApplier.Names(
                storage.identity().clusterId(), storage.identity().group());
    }

    private static void checkPairs(DiskApplier server, Release release) throws Exception {
        Map<String, String> pairs = new TreeMap<>();
        Optional<KvQuery.Scan> scan = Optional.of(KvQuery.Scan.of(new byte[0]));
        while (scan.isPresent()) {
            KvReply.Page page =
                    KvReply.decode(server.query(scan.get().encode())).page();
            page.pairs().forEach(pair -> pairs.put(text(pair.key()), text(pair.value())));
            scan = page.next().map(scan.get()::after);
        }
        assertThat(pairs).isEqualTo(ReleasedDataTest.pairs(release));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
