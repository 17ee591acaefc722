package io.balsa.spring.it;

import static org.assertj.core.api.Assertions.assertThat;

import example.aot.Prebuilt;
import io.balsa.spring.Apps;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplicationAotProcessor;

/** An AOT build fixes the beans. A mode that needs other ones is refused with that cause. */
@Tag("slow-2")
final class AheadOfTimeIT {
    private static final String ENDPOINTS = "balsa.client.endpoints=http://" + Apps.address();

    @TempDir
    private Path folder;

    private Programs programs;
    private String classPath;
    private int runs;

    @BeforeEach
    void prepare() {
        programs = new Programs(folder);
        classPath = Stream.concat(
                        Stream.of(folder.resolve("classes"), folder.resolve("resources"), Programs.testClasses()),
                        Programs.libraries("devtools|" + Programs.OPTIONAL.replace("spring-integration|reactor|", ""))
                                .stream())
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
    }

    @AfterEach
    void close() {
        programs.close();
    }

    private String java(List<String> arguments, String property) throws IOException, InterruptedException {
        String name = "run-" + runs++;
        List<String> launch = new ArrayList<>(List.of("-cp", classPath));
        launch.addAll(arguments);
        assertThat(programs.start(name, Map.of(), launch, property).waitFor(Apps.LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        return programs.output(name);
    }

    private void build(String property) throws IOException, InterruptedException {
        String processor = SpringApplicationAotProcessor.class.getName();
        String output = java(
                List.of(processor, Prebuilt.class.getName(), "sources", "resources", "classes", "example", "shop"),
                property);
        assertThat(folder.resolve("sources")).as(output).isDirectory();
        try (Stream<Path> files = Files.walk(folder.resolve("sources"))) {
            String[] arguments = Stream.concat(
                            Stream.of(
                                    "-proc:none",
                                    "-nowarn",
                                    "-cp",
                                    classPath,
                                    "-d",
                                    folder.resolve("classes").toString()),
                            files.filter(Files::isRegularFile).map(Path::toString))
                    .toArray(String[]::new);
            assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                    .isZero();
        }
    }

    private String run(String property) throws IOException, InterruptedException {
        return java(List.of("-Dspring.aot.enabled=true", Prebuilt.class.getName()), property);
    }

    @Test
    void aBuildWithoutSettingsRefusesEndpointsAndOff() throws IOException, InterruptedException {
        build("balsa.mode=auto");

        assertThat(run(ENDPOINTS)).contains("FAILED TO START", "AOT build", "with balsa.mode=client");
        assertThat(run("balsa.mode=off")).contains("FAILED TO START", "AOT build", "with balsa.mode=off");
    }

    @Test
    void aBuildAsAClientGetsItsEndpointsAtRunTime() throws IOException, InterruptedException {
        build("balsa.mode=client");

        assertThat(run(ENDPOINTS)).contains("runs with Connection");
    }

    @Test
    void aBuildWithoutBalsaRefusesEndpoints() throws IOException, InterruptedException {
        build("balsa.mode=off");

        assertThat(run(ENDPOINTS)).contains("FAILED TO START", "AOT build", "with balsa.mode=client");
    }
}
