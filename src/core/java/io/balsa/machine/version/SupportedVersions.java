package io.balsa.machine.version;

import io.balsa.InternalApi;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.model.Decisions;
import io.balsa.protocol.reply.MachineVersion;
import io.balsa.storage.FolderRefusedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The versions that the state machines of one server support.
 *
 * @param machines only the {@link Versioned} ones; all others run version 1
 */
@InternalApi
public record SupportedVersions(List<MachineVersion> machines) {

    /**
     * Asks the machines.
     *
     * @throws IllegalArgumentException when one of them names no range of versions
     */
    public static SupportedVersions of(StateMachine all) {
        List<MachineVersion> machines = new ArrayList<>();
        HostedMachines.of(all).versioned().forEach((name, machine) -> {
            int oldest = machine.oldestVersion();
            int newest = machine.newestVersion();
            if (oldest < 1 || newest < oldest) {
                throw new IllegalArgumentException("the state machine " + name + " says that it supports the versions "
                        + oldest + " to " + newest + ": count from 1, and let the newest be at least the oldest");
            }
            machines.add(new MachineVersion(name, oldest, oldest, newest));
        });
        return new SupportedVersions(List.copyOf(machines));
    }

    /** Returns the decisions with the versions at which a new log begins. */
    public Decisions atOldest(Decisions first) {
        Decisions next = first;
        for (MachineVersion machine : machines) {
            next = next.playing(machine.machine(), machine.oldest());
        }
        return next;
    }

    /** Returns whether this server supports a newer version of any machine. */
    public boolean isAheadOf(Decisions now) {
        for (MachineVersion machine : machines) {
            if (machine.newest() > now.version(machine.machine())) {
                return true;
            }
        }
        return false;
    }

    /** Returns the decisions with the newest versions that this server and all these others support. */
    public Decisions sharedWith(Collection<SupportedVersions> others, Decisions now) {
        Decisions next = now;
        for (MachineVersion own : machines) {
            int shared = others.stream()
                    .mapToInt(other -> other.range(own.machine()).newest())
                    .reduce(own.newest(), Math::min);
            next = next.playing(own.machine(), Math.max(shared, now.version(own.machine())));
        }
        return next;
    }

    /** Returns the machines with the versions that a cluster runs. */
    public List<MachineVersion> running(Decisions now) {
        return machines.stream()
                .map(own -> new MachineVersion(own.machine(), now.version(own.machine()), own.oldest(), own.newest()))
                .toList();
    }

    /** Returns whether a cluster runs a version that is too new for this server. */
    public boolean isBehind(Decisions now) {
        return now.versions().keySet().stream()
                .anyMatch(name -> now.version(name) > range(name).newest());
    }

    /**
     * Checks that this server supports the versions of a part of its log.
     *
     * @throws FolderRefusedException when it cannot
     */
    public void require(Decisions then) {
        objectionTo(then).ifPresent(reason -> {
            throw new FolderRefusedException(reason);
        });
    }

    /** Returns why this server does not support the versions of a part of a log, with the next step. */
    public Optional<String> objectionTo(Decisions then) {
        for (String name : then.versions().keySet()) {
            int version = then.version(name);
            int newest = range(name).newest();
            if (version > newest) {
                return Optional.of("the cluster has moved the state machine " + name + " to version "
                        + version + ", and this code supports only up to version " + newest
                        + ": start the node with the newer code; nothing is lost");
            }
        }
        for (MachineVersion own : running(then)) {
            if (own.played() < own.oldest()) {
                return Optional.of("the log or snapshot has version " + own.played()
                        + " of the state machine " + own.machine() + ", and this code supports only from version "
                        + own.oldest() + " on: start the node with code that also supports version " + own.played()
                        + "; nothing is lost");
            }
        }
        return Optional.empty();
    }

    private MachineVersion range(String name) {
        return machines.stream()
                .filter(machine -> machine.machine().equals(name))
                .findFirst()
                .orElseGet(() -> new MachineVersion(name, 1, 1, 1));
    }
}
