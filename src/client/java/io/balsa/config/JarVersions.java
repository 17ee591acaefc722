package io.balsa.config;

import io.balsa.InternalApi;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLConnection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/**
 * Refuses a class path on which two jars have the client's classes in different versions (decision 43). The JVM would
 * take each class from the first jar that has it, and so mix the versions.
 *
 * <p>This class uses only the JDK, because any other class may come from the other version.
 */
@InternalApi
public final class JarVersions {
    /** Every version of {@code balsa-client} and {@code balsa-core} has it. */
    private static final String CLIENT = "io/balsa/client/Connection.class";

    private static volatile boolean checked;

    /** A jar or folder with the client's classes. A folder has no version, nor has the single jar of a program. */
    private record Copy(String location, Optional<String> version) {
        boolean differsFrom(Copy other) {
            return version.isPresent() && other.version.isPresent() && !version.equals(other.version);
        }

        @Override
        public String toString() {
            return version.orElseThrow() + " in " + location.replaceAll("^(jar:)?(file:)?|!?/$", "");
        }
    }

    private JarVersions() {}

    /**
     * Checks the class path of Balsa.
     *
     * @throws IllegalStateException naming both jars, when their versions differ
     */
    public static void requireEqual() {
        if (!checked) {
            // The loader is null if a program has put Balsa on the boot class path.
            requireEqual(
                    Objects.requireNonNullElse(JarVersions.class.getClassLoader(), ClassLoader.getSystemClassLoader()));
            checked = true;
        }
    }

    static void requireEqual(ClassLoader loader) {
        Set<String> locations = locationsInUse(loader);
        if (locations.size() < 2) {
            return;
        }
        Map<String, URL> manifests = find(loader, JarFile.MANIFEST_NAME);
        List<Copy> copies = locations.stream()
                .map(location -> new Copy(
                        location, Optional.ofNullable(manifests.get(location)).flatMap(JarVersions::version)))
                .toList();
        for (Copy copy : copies) {
            Optional<Copy> other = copies.stream().filter(copy::differsFrom).findFirst();
            if (other.isPresent()) {
                throw new IllegalStateException(mixed(copy, other.get()));
            }
        }
    }

    /**
     * Returns the jars and folders from which the client's classes may come. A loader that prefers its own, as that of
     * a web application does, hides those of its parent.
     */
    private static Set<String> locationsInUse(ClassLoader loader) {
        Set<String> locations = find(loader, CLIENT).keySet();
        if (locations.size() > 1 && loader.getParent() != null) {
            Set<String> ofParent = find(loader.getParent(), CLIENT).keySet();
            if (!ofParent.contains(location(loader.getResource(CLIENT), CLIENT))) {
                locations.removeAll(ofParent);
            }
        }
        return locations;
    }

    private static String location(URL file, String name) {
        return String.valueOf(file).replace(name, "");
    }

    /** Returns the files of this name by the jar or folder that has them, in the order of the class path. */
    private static Map<String, URL> find(ClassLoader loader, String name) {
        Map<String, URL> found = new LinkedHashMap<>();
        try {
            Collections.list(loader.getResources(name)).forEach(file -> found.put(location(file, name), file));
            return found;
        } catch (IOException unreadable) {
            throw new UncheckedIOException("cannot search the class path for " + name, unreadable);
        }
    }

    private static Optional<String> version(URL manifest) {
        try {
            URLConnection connection = manifest.openConnection();
            connection.setUseCaches(false); // a cached jar would stay open
            try (InputStream in = connection.getInputStream()) {
                Attributes main = new Manifest(in).getMainAttributes();
                return Optional.ofNullable(main.getValue(Attributes.Name.IMPLEMENTATION_TITLE))
                        .filter(title -> title.equals("Balsa client") || title.equals("Balsa core"))
                        .map(title -> main.getValue(Attributes.Name.IMPLEMENTATION_VERSION));
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException("cannot read " + manifest, unreadable);
        }
    }

    private static String mixed(Object one, Object other) {
        return "the class path has two versions of Balsa: " + one + ", and " + other
                + ". Give all artifacts of io.balsa"
                + " one version, for example by importing io.balsa:balsa-bom; mvn dependency:tree shows which library"
                + " brings the other one";
    }
}
