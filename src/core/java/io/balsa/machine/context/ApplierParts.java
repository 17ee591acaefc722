package io.balsa.machine.context;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.machine.HostedMachine;
import io.balsa.model.EntryId;
import io.balsa.protocol.Local;
import io.balsa.protocol.LogRead;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The dependencies of an applier.
 *
 * @param reader reads the log files
 * @param raft receives {@link Local.Applied} and the messages about snapshots
 * @param applied publishes the applied index to other threads
 * @param queries counts the queries that are not answered yet
 * @param recovered the last entry of the log at the server's start
 * @param nanos the server's monotonic clock
 */
@InternalApi
public record ApplierParts(
        String group,
        HostedMachine machine,
        ActorRef<? super LogRead.Read> reader,
        ActorRef<? super Local> raft,
        AppliedIndex applied,
        UnansweredQueries queries,
        Settings.Subscriptions subscriptions,
        SnapshotParts snapshots,
        DiskParts disk,
        EntryId recovered,
        LongSupplier nanos) {}
