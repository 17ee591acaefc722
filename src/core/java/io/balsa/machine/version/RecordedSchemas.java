package io.balsa.machine.version;

import io.balsa.InternalApi;
import io.balsa.machine.Encoding;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.Routing;
import io.balsa.machine.StateMachine;
import io.balsa.model.Decisions;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.ReplicaFiles;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Remembers the schemas of each version that a data folder has run, and refuses code that has other ones. Such code
 * could not read some commands of the log, so a restart would refuse commands that were acknowledged.
 */
@InternalApi
public final class RecordedSchemas {
    private final ReplicaFiles files;
    private final SortedSet<String> saved = new TreeSet<>();

    /** The schemas of the code that the file does not have yet. */
    private final Map<Version, SortedSet<String>> unsaved = new LinkedHashMap<>();

    /** The flaws of the versions that have any. */
    private final Map<Version, List<String>> flaws = new LinkedHashMap<>();

    private final Map<String, HostedMachine> machines;

    /** The routing keys of the code, by machine and version. */
    private final Map<String, SortedMap<Integer, Routing>> routings = new TreeMap<>();

    /** A kind of lines in the file. Older code ignores the lines that begin with "=" and that it does not know. */
    private enum Part {
        RECORDS(""),
        /** How the records are written. */
        FORMS("="),
        /** Only a shard that refuses other keys has these lines. Elsewhere a routing key decides nothing. */
        ROUTING_KEYS("=@");

        private final String mark;

        Part(String mark) {
            this.mark = mark;
        }
    }

    private record Version(String machine, int number, Part part) {
        /** The beginning of its lines in the file. */
        String prefix() {
            return part.mark + machine + " " + number + " ";
        }

        boolean isReachedBy(Decisions now) {
            return number <= now.version(machine)
                    && (part != Part.ROUTING_KEYS || now.sharding().ownKeys().isPresent());
        }
    }

    /** @throws FolderRefusedException when the records of a version have changed since the folder has run it */
    public RecordedSchemas(StateMachine all, ReplicaFiles files) {
        this.files = files;
        this.machines = HostedMachines.of(all).versioned();
        machines.forEach((name, hosted) -> hosted.withSchemas().ifPresent(machine -> {
            for (int number = machine.oldestVersion(); number <= machine.newestVersion(); number++) {
                Encoding encoding = machine.encodingOfVersion(number);
                unsaved.put(new Version(name, number, Part.RECORDS), machine.schemas(number));
                unsaved.put(new Version(name, number, Part.FORMS), encoding.forms());
                unsaved.put(
                        new Version(name, number, Part.ROUTING_KEYS),
                        encoding.routing().lines());
                flaws.put(new Version(name, number, Part.RECORDS), encoding.flaws());
                routings.computeIfAbsent(name, absent -> new TreeMap<>()).put(number, encoding.routing());
            }
        }));
        flaws.values().removeIf(List::isEmpty);
        if (!unsaved.isEmpty()) {
            saved.addAll(files.schemas());
            unsaved.entrySet().removeIf(version -> isSaved(version.getKey(), version.getValue()));
        }
    }

    /**
     * Rejects a newest version whose values would not come back as they were, while it has no data yet. Any other
     * version must still run, so that the next one can take its data over.
     *
     * @param reached the decisions of the log; empty when it has no entries
     * @param joins whether the server may get the data of a running cluster
     * @return a warning for each flaw of a version that may run
     * @throws IllegalArgumentException naming the field and the next step
     * @throws FolderRefusedException when the log is a shard's, and a version that it has not reached moves a key
     */
    public List<String> judgeTypes(Optional<Decisions> reached, boolean joins) {
        reached.filter(now -> now.sharding().isOfShard())
                .flatMap(this::movedKey)
                .ifPresent(moved -> {
                    throw new FolderRefusedException(moved);
                });
        List<String> warnings = new ArrayList<>();
        flaws.forEach((version, found) -> {
            int running = reached.map(now -> now.version(version.machine())).orElse(0);
            boolean isNew = version.number() > running && unsaved.containsKey(version) && !joins;
            String subject = "version " + version.number() + " of the state machine " + version.machine();
            if (isNew && version.number() == machines.get(version.machine()).newestVersion()) {
                throw new IllegalArgumentException(subject + " would lose data: " + String.join("; and ", found));
            } else if (version.number() >= running) {
                found.forEach(flaw -> warnings.add(subject + " may lose data: " + flaw + ". Do that in a new version"));
            }
        });
        return warnings;
    }

    /** Says which version after the running ones moves a routing key, with the next step; empty if none does. */
    public Optional<String> movedKey(Decisions now) {
        return routings.keySet().stream()
                .flatMap(machine -> routings.get(machine).tailMap(now.version(machine) + 1).keySet().stream()
                        .flatMap(version -> movedBy(machine, version, now.version(machine)).stream()))
                .findFirst();
    }

    /** Compares with each version from the running one on, because one in between may lack the request or its key. */
    private Optional<String> movedBy(String machine, int version, int running) {
        SortedMap<Integer, Routing> versions = routings.get(machine);
        return versions.subMap(running, version).values().stream()
                .flatMap(earlier -> versions.get(version).movedFrom(earlier).stream())
                .findFirst()
                .map(moved -> "version " + version + " of the state machine " + machine + " moves " + moved
                        + ", but stored data stays in its shard. Put @RoutingKey back; nothing is lost. For another"
                        + " key, add a request with a new name, and move the data to a new set");
    }

    private boolean isSaved(Version version, Set<String> now) {
        Set<String> before = saved.stream()
                .filter(line -> line.startsWith(version.prefix()))
                .map(line -> line.substring(version.prefix().length()))
                .collect(Collectors.toCollection(TreeSet::new));
        if (!before.isEmpty() && !before.equals(now)) {
            if (version.part() == Part.ROUTING_KEYS) {
                throw otherRoutingKeys(version, difference(before, now));
            } else if (declaresWhatHasFailed(version, before, now)) {
                return false;
            }
            throw new FolderRefusedException(difference(before, now) + ". So the records of version " + version.number()
                    + " of the state machine " + version.machine()
                    + " have changed. Bring the old records back, and make the change a new version; nothing is lost."
                    + " If the bytes stay the same, as with @JsonProperty(\"oldName\") on a renamed field, delete the"
                    + " file shapes-1 in the data folder. If the old code was the wrong one, delete the files"
                    + " shapes-1 and applied-1. If the folder has only the data of a test, delete it");
        }
        return !before.isEmpty() || now.isEmpty();
    }

    private static FolderRefusedException otherRoutingKeys(Version version, String difference) {
        return new FolderRefusedException(difference + ". So the routing keys of version " + version.number()
                + " of the state machine " + version.machine() + " have changed, and this shard would accept other"
                + " commands than before. Put @RoutingKey back; nothing is lost. Only a new version may add or remove"
                + " a key. If the old code was the wrong one, delete the file shapes-1 in the shard's folder");
    }

    /**
     * Returns whether the code only adds declarations of events or timers, on a folder that is blocked at a failing
     * entry. That change is allowed. A handler that uses an undeclared event or timer throws, so no entry was ever
     * applied with one, and the code that adds the declaration must be able to start.
     */
    private boolean declaresWhatHasFailed(Version version, Set<String> before, Set<String> now) {
        return files.poisonIndex() != 0
                && now.containsAll(before)
                && now.stream()
                        .filter(line -> !before.contains(line) && version.part() == Part.RECORDS)
                        .allMatch(line -> line.startsWith("the event ") || line.startsWith("the timer "));
    }

    /** Returns what only one of two versions has, for people to read. */
    public static String difference(Set<String> before, Set<String> now) {
        return SchemaDifference.of(before, now);
    }

    /** Saves the schemas of the versions that the log has reached. On a full disk, a later call does that. */
    public void save(Decisions now) {
        if (unsaved.isEmpty()) {
            return;
        }
        List<Version> reached = unsaved.keySet().stream()
                .filter(version -> version.isReachedBy(now))
                .toList();
        reached.forEach(version -> unsaved.get(version).forEach(schema -> saved.add(version.prefix() + schema)));
        if (!reached.isEmpty() && files.saveSchemas(saved)) {
            reached.forEach(unsaved::remove);
        }
    }
}
