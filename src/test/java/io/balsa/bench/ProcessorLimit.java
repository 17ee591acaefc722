package io.balsa.bench;

import io.balsa.cli.local.LocalFailure;
import io.balsa.cli.local.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Gives each node a control group with a limit of processor time, as a container has. Needs root. */
final class ProcessorLimit implements AutoCloseable {
    private static final Path VERSION_1 = Path.of("/sys/fs/cgroup/cpu");
    private static final Path VERSION_2 = Path.of("/sys/fs/cgroup");
    private static final String PROCESSES = "cgroup.procs";
    private static final int PERIOD_MICROS = 100_000;

    private final boolean isVersion1 = Files.exists(VERSION_1.resolve("cpu.cfs_quota_us"));
    private final List<Path> groups = new ArrayList<>();

    void limit(NodeProcess node, int millicores) throws LocalFailure {
        long pid = node.process().pid();
        long quota = (long) millicores * PERIOD_MICROS / 1000;
        try {
            Path group = Files.createDirectory(ownGroup().resolve("balsa-bench-" + pid));
            groups.add(group);
            Files.writeString(
                    group.resolve(isVersion1 ? "cpu.cfs_quota_us" : "cpu.max"),
                    isVersion1 ? Long.toString(quota) : quota + " " + PERIOD_MICROS);
            Files.writeString(group.resolve(PROCESSES), Long.toString(pid));
        } catch (IOException e) {
            throw new LocalFailure("cannot limit " + node.id() + " (" + e + "): run as root, or say --millicores 0");
        }
    }

    private Path ownGroup() throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/self/cgroup"))) {
            String[] fields = line.split(":", 3);
            if (isVersion1 ? List.of(fields[1].split(",", -1)).contains("cpu") : fields[1].isEmpty()) {
                return (isVersion1 ? VERSION_1 : VERSION_2).resolve(fields[2].substring(1));
            }
        }
        throw new IOException("this process is in no control group");
    }

    /** Moves the nodes back, and removes the groups. */
    @Override
    public void close() throws IOException {
        for (Path group : groups) {
            for (String pid : Files.readAllLines(group.resolve(PROCESSES))) {
                Files.writeString(group.resolveSibling(PROCESSES), pid);
            }
            Files.delete(group);
        }
    }
}
