package io.balsa.launcher;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.balsa.InternalApi;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * The jars from which a class archive would be made. {@code bin/java.sh} names an archive after their bytes, because
 * Java compares only sizes and dates. So an archive must not get any class that is not in those bytes.
 */
@InternalApi
public final class ArchivedJars {
    private final List<Path> jars;

    ArchivedJars(List<Path> jars) {
        this.jars = jars.stream().map(jar -> jar.toAbsolutePath().normalize()).toList();
    }

    static ArchivedJars ofThisProcess() {
        String[] entries = System.getProperty("java.class.path").split(File.pathSeparator, -1);
        return new ArchivedJars(Stream.of(entries).map(Path::of).toList());
    }

    /** For {@code bin/cds.sh}: prints a source of classes outside the class path, if there is one. */
    public static void main(String... none) {
        ofThisProcess().outside().ifPresent(System.out::println);
    }

    /** Returns whether a JVM with this start and these options has only classes that the jars still have. */
    boolean holdAllCode(Instant start, List<String> options) throws IOException {
        for (Path jar : jars) {
            if (changed(jar).isAfter(start) || changed(jar, NOFOLLOW_LINKS).isAfter(start)) {
                return false;
            }
        }
        return outside().isEmpty()
                && options.stream().noneMatch(option -> option.matches("-Xbootclasspath.*|--.*module-path.*"));
    }

    /** Unlike the date of a file, this time cannot be set back. */
    private static Instant changed(Path jar, LinkOption... links) throws IOException {
        return ((FileTime) Files.getAttribute(jar, "unix:ctime", links)).toInstant();
    }

    /** Returns a further jar or folder that the manifest of a jar adds to the class path. */
    private Optional<Path> outside() {
        return jars.stream()
                .flatMap(jar -> classPathOf(jar).flatMap(entry -> resolve(jar, entry)))
                .filter(named -> Files.exists(named) && !jars.contains(named))
                .findFirst();
    }

    private static Stream<String> classPathOf(Path jar) {
        try (JarFile file = new JarFile(jar.toFile(), false)) {
            return Stream.ofNullable(file.getManifest())
                    .flatMap(manifest ->
                            Stream.ofNullable(manifest.getMainAttributes().getValue(Attributes.Name.CLASS_PATH)))
                    .flatMap(entries -> Stream.of(entries.split("\\s+", -1)))
                    .filter(entry -> !entry.isEmpty());
        } catch (IOException _) {
            return Stream.empty(); // Java loads nothing from it either
        }
    }

    /** An entry is a URL, but Java also accepts characters that a URL must escape. */
    private static Stream<Path> resolve(Path jar, String entry) {
        try {
            return Stream.ofNullable(new URI(entry).getPath())
                    .map(path -> jar.resolveSibling(path).normalize());
        } catch (URISyntaxException _) {
            return Stream.of(jar.resolveSibling(entry).normalize());
        }
    }
}
