package io.balsa.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** The lists under {@code src/test/api}, with a line for each thing that programs and scripts may rely on. */
public final class ApiList {
    private static final Path FOLDER = Path.of("src/test/api");
    private static final Path FRESH = Path.of("target/api");

    private static final String GONE = "no longer there, or changed, but in %s. Programs for a released version use it:"
            + " put it back, or remove it from the list and give CHANGELOG.md the upgrade step";

    private ApiList() {}

    /** Fails when something in the list no longer exists, and when something new is not in the list. */
    public static void compare(String list, Collection<String> today) throws IOException {
        Path file = FOLDER.resolve(list);
        List<String> kept = Files.exists(file) ? Files.readAllLines(file) : List.of();
        NavigableSet<String> gone = new TreeSet<>(kept);
        gone.removeAll(today);
        NavigableSet<String> added = new TreeSet<>(today);
        kept.forEach(added::remove);

        assertThat(gone).as(GONE, file).isEmpty();
        assertThat(added)
                .as("not yet in %s; to add it: %s", file, command(list, today))
                .isEmpty();
    }

    private static String command(String list, Collection<String> today) throws IOException {
        Files.createDirectories(FRESH);
        Path fresh = Files.write(FRESH.resolve(list), new TreeSet<>(today));
        return "cp " + fresh + " " + FOLDER.resolve(list);
    }
}
