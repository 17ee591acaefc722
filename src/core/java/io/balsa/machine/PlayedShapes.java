package io.balsa.machine;

import io.balsa.InternalApi;
import io.balsa.model.Decisions;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.ReplicaFiles;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Remembers the shapes of each version that a data folder has played, and refuses code that has other ones. Such code
 * could not read some commands of the log, so a restart would refuse commands that were acknowledged.
 */
@InternalApi
public final class PlayedShapes {
    private static final int MOST_SHOWN = 3;

    private final ReplicaFiles files;
    private final SortedSet<String> saved = new TreeSet<>();

    /** The shapes of the code that the file does not have yet. */
    private final Map<Version, SortedSet<String>> unsaved = new LinkedHashMap<>();

    private record Version(String machine, int number) {
        /** The beginning of its lines in the file. */
        String prefix() {
            return machine + " " + number + " ";
        }
    }

    /** @throws FolderRefusedException when the records of a version have changed since the folder has played it */
    public PlayedShapes(StateMachine all, ReplicaFiles files) {
        this.files = files;
        NamedMachines.of(all).versioned().forEach((name, machine) -> {
            for (int number = machine.oldestVersion(); number <= machine.newestVersion(); number++) {
                if (machine instanceof Shaped shaped) {
                    unsaved.put(new Version(name, number), shaped.shapes(number));
                }
            }
        });
        if (!unsaved.isEmpty()) {
            saved.addAll(files.shapes());
            unsaved.entrySet().removeIf(version -> isSaved(version.getKey(), version.getValue()));
        }
    }

    private boolean isSaved(Version version, Set<String> now) {
        Set<String> before = saved.stream()
                .filter(line -> line.startsWith(version.prefix()))
                .map(line -> line.substring(version.prefix().length()))
                .collect(Collectors.toCollection(TreeSet::new));
        if (!before.isEmpty() && !before.equals(now)) {
            throw new FolderRefusedException("the records of version " + version.number() + " of the state machine "
                    + version.machine() + " have changed: " + difference(before, now)
                    + ". Bring the old records back, and make the change a new version; nothing is lost. If this"
                    + " folder has only the data of a test, delete it");
        }
        return !before.isEmpty();
    }

    /** Returns what only one of two versions has, for people to read. */
    public static String difference(Set<String> before, Set<String> now) {
        return "the old code had " + only(before, now) + ", and the new code has " + only(now, before);
    }

    private static String only(Set<String> these, Set<String> others) {
        String shown = these.stream()
                .filter(line -> !others.contains(line))
                .limit(MOST_SHOWN)
                .collect(Collectors.joining(" and "));
        return shown.isEmpty() ? "nothing in its place" : shown;
    }

    /** Saves the shapes of the versions that the log has reached. On a full disk, a later call does that. */
    public void save(Decisions now) {
        unsaved.entrySet().removeIf(next -> {
            Version version = next.getKey();
            if (version.number() > now.version(version.machine())) {
                return false;
            }
            next.getValue().forEach(shape -> saved.add(version.prefix() + shape));
            return files.saveShapes(saved);
        });
    }
}
