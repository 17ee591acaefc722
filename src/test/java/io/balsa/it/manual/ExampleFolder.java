package io.balsa.it.manual;

import io.balsa.config.HttpSettings;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The distribution as a user unpacks it, with free ports for the three nodes in {@code conf}. */
public final class ExampleFolder {
    private final Path folder;
    private final Placeholders names = new Placeholders();
    private final List<Integer> ports =
            Stream.generate(Ports::freeWithHttp).limit(3).toList();
    private final List<Integer> httpPorts =
            ports.stream().map(HttpSettings::beside).toList();

    public ExampleFolder(Path folder) throws IOException {
        this.folder = folder;
        Files.createSymbolicLink(folder.resolve("lib"), Shell.HOME.resolve("lib"));
        copy("bin");
        copy("conf");
        for (int number = 1; number <= 3; number++) {
            int http = httpPorts.get(number - 1);
            names.put("127.0.0.1:705" + number, "127.0.0.1:" + ports.get(number - 1));
            names.put("127.0.0.1:805" + number, "127.0.0.1:" + http);
        }
        Path cluster = folder.resolve("conf/cluster.conf");
        Files.writeString(cluster, names.inTest(Files.readString(cluster)));
    }

    public PageCommands page(String page) {
        return new PageCommands(page, folder, names);
    }

    public List<Integer> httpPorts() {
        return httpPorts;
    }

    private void copy(String part) throws IOException {
        Path copy = Files.createDirectory(folder.resolve(part));
        try (Stream<Path> files = Files.list(Shell.HOME.resolve(part))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, copy.resolve(file.getFileName().toString()));
            }
        }
    }
}
