package io.balsa.config;

import io.balsa.InternalApi;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds a configuration file by the name that the user has given, from any working directory. */
@InternalApi
public final class InstalledFile {
    private InstalledFile() {}

    /**
     * Looks for the file in the working directory, then in the folder {@code conf} of the installation, then in the
     * installation itself, so that {@code /opt/balsa/bin/node.sh conf/node-1.conf} works from any folder.
     *
     * @param home the folder of the installation
     * @throws BadConfigException naming all these places, when the file is in none of them
     */
    public static Path find(Path named, Path home) {
        List<Path> places = Stream.of(named, home.resolve("conf").resolve(named), home.resolve(named))
                .distinct()
                .toList();
        return places.stream()
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new BadConfigException(List.of(missing(places))));
    }

    private static Problem missing(List<Path> places) {
        List<String> others = places.stream()
                .skip(1)
                .map(place -> place.toAbsolutePath().normalize())
                .filter(place -> Files.isDirectory(place.getParent()))
                .distinct()
                .map(Path::toString)
                .toList();
        String elsewhere = others.isEmpty() ? "" : "; nor is there " + String.join(" or ", others);
        return new Problem(places.get(0).toString(), 0, "no such file" + elsewhere);
    }
}
