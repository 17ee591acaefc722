package io.balsa.released;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.model.FormatLevel;
import io.balsa.sim.disk.SimDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The stored data of a released version: a folder under {@code src/test/resources/released}.
 *
 * @param folder the folder, which has the name of the commit
 */
public record Release(Path folder) {
    private static final Path ALL = Path.of("src/test/resources/released");

    public static Release of(String commit) {
        return new Release(ALL.resolve(commit));
    }

    /** Returns all releases whose data later versions must open. */
    public static List<Release> all() {
        try (Stream<Path> folders = Files.list(ALL)) {
            return folders.filter(Files::isDirectory).sorted().map(Release::new).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the release that {@code last.release} of the POM names. */
    public static Release last() throws IOException {
        String pom = Files.readString(Path.of("pom.xml"));
        return all().stream()
                .filter(release -> pom.contains("/" + release + "</last.release>"))
                .findFirst()
                .orElseThrow();
    }

    public Path file(String name) {
        return folder.resolve(name);
    }

    /** Returns what must be found in the data, besides the keys. */
    public Config expected() {
        return ConfigFactory.parseFile(file("expected.conf").toFile());
    }

    /** Returns the newest format level that this release reads. */
    public int formatLevel() {
        return expected().hasPath("format-level") ? expected().getInt("format-level") : FormatLevel.FIRST;
    }

    /** Returns the jars with the classes of this release, the core first. */
    public List<Path> jars() {
        return List.of(file("balsa-core.jar"), file("balsa.jar"));
    }

    /** Returns the data folders of the nodes, by node name. */
    public SortedMap<String, SimDisk> data() {
        SortedMap<String, SimDisk> disks = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file("data.zip")))) {
            for (ZipEntry next = zip.getNextEntry(); next != null; next = zip.getNextEntry()) {
                String[] path = next.getName().split("/", 4); // data/NODE/GROUP/FILE
                disks.computeIfAbsent(path[1], node -> new SimDisk()).put(path[3], zip.readAllBytes());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return disks;
    }

    /** Writes the data folders of the nodes into {@code data} in this folder. */
    public void unpackInto(Path target) throws IOException {
        unpack("data.zip", target);
    }

    /** Unpacks an archive of this release into a folder. */
    public void unpack(String archive, Path target) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file(archive)))) {
            for (ZipEntry next = zip.getNextEntry(); next != null; next = zip.getNextEntry()) {
                Path file = target.resolve(next.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
    }

    @Override
    public String toString() {
        return folder.getFileName().toString();
    }
}
