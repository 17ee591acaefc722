package io.balsa.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.MalformedException;
import io.balsa.lock.protocol.LockFormatException;
import io.balsa.lock.protocol.LockQuery;
import io.balsa.lock.protocol.LockState;
import io.balsa.model.MachineAddress;
import io.balsa.model.Payload;
import io.balsa.model.Snapshot;
import io.balsa.storage.Storage;
import io.balsa.storage.offline.FolderCheck;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The locks and the expiring keys that a released version has stored are there, and end when they should. */
final class ReleasedCoordinationTest {
    private static final ActorTestKit KIT = ActorTestKit.create();

    /** Checks the state after the last entry. */
    private interface Check {
        void of(RestoredStore store) throws Exception;
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    static List<Release> releases() {
        return Release.all().stream()
                .filter(release -> release.formatLevel() >= Levels.THIRD)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void aLockKeepsItsFenceUntilItsSessionEnds(Release release) throws Exception {
        fromEachBeginning(release, store -> {
            for (Config lock : release.expected().getConfigList("locks")) {
                assertThat(state(store, lock).limit()).isEqualTo(lock.getInt("limit"));
                assertThat(state(store, lock).holders()).singleElement().satisfies(holder -> {
                    assertThat(holder.fence()).isEqualTo(lock.getLong("fence"));
                    assertThat(holder.permits()).isEqualTo(lock.getInt("permits"));
                });
                store.apply(new Payload.CloseSession(lock.getLong("session")));
                assertThat(state(store, lock).isFree()).isTrue();
            }
        });
    }

    @ParameterizedTest
    @MethodSource("releases")
    void aKeyEndsWithItsSessionOrAtItsTime(Release release) throws Exception {
        fromEachBeginning(release, store -> {
            for (Config key : release.expected().getConfigList("session-keys")) {
                assertThat(has(store, key)).as("%s", key).isTrue();
                store.apply(new Payload.CloseSession(key.getLong("session")));
                assertThat(has(store, key)).as("%s", key).isFalse();
            }
            for (Config key : release.expected().getConfigList("expiring-keys")) {
                store.apply(key.getLong("time") - 1, new Payload.NoOp());
                assertThat(has(store, key)).as("%s", key).isTrue();
                store.apply(key.getLong("time"), new Payload.NoOp());
                assertThat(has(store, key)).as("%s", key).isFalse();
            }
        });
    }

    @ParameterizedTest
    @MethodSource("releases")
    void aWatchGoesOnWithoutAGap(Release release) throws Exception {
        fromEachBeginning(release, store -> {
            for (Config wanted : release.expected().getConfigList("changes")) {
                KvQuery query = new KvQuery.Changes(new byte[0], true, wanted.getLong("after"), 10);
                KvReply.Changes found = ask(store, query).changes();
                assertThat(found.gap()).isFalse();
                assertThat(found.changes())
                        .extracting(change -> new String(change.key(), UTF_8))
                        .isEqualTo(wanted.getStringList("keys"));
            }
        });
    }

    private static void fromEachBeginning(Release release, Check check) throws Exception {
        try (Storage storage = FolderCheck.open(release.data().get("node-3"))) {
            List<Optional<Snapshot>> beginnings = ReleasedDataTest.beginnings(storage);
            assertThat(beginnings).as("a snapshot, and the log alone").hasSizeGreaterThan(1);
            for (Optional<Snapshot> beginning : beginnings) {
                check.of(new RestoredStore(KIT, storage, beginning));
            }
        }
    }

    private static LockState state(RestoredStore store, Config lock) throws LockFormatException {
        byte[] query = new LockQuery.Get(lock.getString("name"), 0).encode();
        return LockState.decode(store.machines().query(MachineAddress.put(CoordinationMachines.LOCKS, query)));
    }

    private static boolean has(RestoredStore store, Config key) throws MalformedException {
        return ask(store, new KvQuery.Get(key.getString("key").getBytes(UTF_8))).status() == KvReply.Status.OK;
    }

    private static KvReply ask(RestoredStore store, KvQuery query) throws MalformedException {
        return KvReply.decode(store.machine().query(query.encode()));
    }
}
