package io.balsa.machine.apply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.AllShardsQuery;
import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.OwnKeys;
import io.balsa.model.Payload;
import io.balsa.model.ShardSet;
import io.balsa.model.Sharding;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.released.Levels;
import io.balsa.sim.disk.SimDisk;
import io.balsa.store.Store;
import io.balsa.typed.DiskHandlers;
import io.balsa.typed.Lots;
import io.balsa.typed.Table;
import io.balsa.typed.TypedDiskMachine;
import io.balsa.typed.protocol.WaitingQuery;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A typed state machine on disk refuses the keys of other shards, wherever its state has come from. */
final class OwnKeysOnDiskTest {
    private static final ShardSet SET = new ShardSet("lots", 100, 3);
    private static final String OWN = "own";
    private static final String FOREIGN = "123456789";

    private final LotsOnDisk lots = new LotsOnDisk();

    @AutoClose
    private final DiskApplier leader = DiskApplier.on(new SimDisk()).start(new LotsOnDisk(), false);

    @AutoClose
    private final DiskApplier follower = DiskApplier.on(new SimDisk());

    private static final class LotsOnDisk extends TypedDiskMachine {
        private final Table<String, String> sellers = table("sellers", String.class, String.class);

        @Override
        protected DiskHandlers handlers() {
            return newHandlers()
                    .onCommand(Lots.Open.class, this::open)
                    .onQuery(
                            Lots.Has.class,
                            (view, has) -> sellers.get(view, has.id()).isPresent())
                    .readyWhen(
                            Lots.Has.class,
                            (view, has) -> sellers.get(view, has.id()).isPresent());
        }

        private Boolean open(Store store, Lots.Open open) {
            sellers.put(store, open.id(), open.seller());
            return true;
        }
    }

    @BeforeEach
    void nameTheKeys() {
        Sharding owning = Sharding.NONE.owning(Optional.of(new OwnKeys(SET, SET.shardOf(OWN))));
        leader.apply(new Payload.Reconfigure(
                Configuration.NONE.atFormatLevel(Levels.SEVENTH).with(Decisions.NONE.with(owning))));
    }

    private boolean refusesToOpen(DiskApplier replica, String lot) {
        replica.send(List.of(new Payload.Command(0, 0, 0, lots.encode(new Lots.Open(lot, "ann")))));
        replica.awaitApplied();
        byte[] reply =
                replica.client.expectMessageClass(ClientReply.Submitted.class).replies()[0];
        return lots.versionThatRefused(reply).isPresent();
    }

    @Test
    void aForeignCommandIsRefusedAfterARestartAndAfterATransfer() throws IOException {
        assertThat(refusesToOpen(leader, FOREIGN)).isTrue();
        leader.snapshot();

        follower.start(new LotsOnDisk(), false).install(leader);
        leader.start(new LotsOnDisk(), false);

        for (DiskApplier replica : List.of(leader, follower)) {
            assertThat(refusesToOpen(replica, FOREIGN)).isTrue();
            assertThat(refusesToOpen(replica, OWN)).isFalse();
        }
    }

    @Test
    void aForeignQueryDoesNotWaitButIsAnsweredForAllShards() {
        byte[] foreign = lots.encode(new Lots.Has(FOREIGN));

        leader.ask(WaitingQuery.onlyIfReady(foreign), Optional.of(60_000L));

        byte[] answer =
                leader.client.expectMessageClass(ClientReply.Queried.class).answers()[0];
        assertThat(lots.versionThatRefused(answer)).hasValue(1);
        assertThat(leader.query(AllShardsQuery.of(foreign))).asString(UTF_8).isEqualTo("+false");
    }
}
