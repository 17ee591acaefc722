package io.balsa.site;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The first Java example of each page compiles as it stands, in a project that has the classes of the tutorial. */
@Tag("long")
final class FirstExamplesTest {
    /**
     * {@code SpringPageTest} has Spring on its class path. The tour shows Balsa's own sources, which {@code
     * TourPageTest} compares.
     */
    private static final Set<String> COMPILED_ELSEWHERE = Set.of("spring.md", "tour.md");

    static List<String> pages() throws IOException {
        List<String> pages = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(Path.of("src/site/markdown"), "*.md")) {
            files.forEach(file -> pages.add(file.getFileName().toString()));
        }
        List<String> withJava = new ArrayList<>();
        for (String page : pages) {
            if (!COMPILED_ELSEWHERE.contains(page) && !FirstExample.blocks(page).isEmpty()) {
                withJava.add(page);
            }
        }
        return withJava;
    }

    @ParameterizedTest
    @MethodSource("pages")
    void compiles(String page, @TempDir Path project) throws IOException {
        for (String source : FirstExample.blocks("tutorial.md")) {
            FirstExample.save(source, project);
        }
        FirstExample.compile(FirstExample.blocks(page).get(0), project);
    }
}
