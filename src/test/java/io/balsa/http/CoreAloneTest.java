package io.balsa.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.config.BadConfigException;
import io.balsa.kv.KeyValueMachine;
import io.balsa.node.HttpProvider;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

/** A program that depends on {@code balsa-core} has no HTTP server, and is told what to depend on instead. */
final class CoreAloneTest {
    private static final String SERVICES = "META-INF/services/" + HttpProvider.class.getName();

    /** The classes of this test, once more, without the service that the server module registers. */
    private static final class Core extends URLClassLoader {
        Core() throws IOException {
            super(urls(), ClassLoader.getPlatformClassLoader());
        }

        private static URL[] urls() throws IOException {
            String[] entries = System.getProperty("java.class.path").split(File.pathSeparator, -1);
            URL[] urls = new URL[entries.length];
            for (int i = 0; i < urls.length; i++) {
                urls[i] = Path.of(entries[i]).toUri().toURL();
            }
            return urls;
        }

        @Override
        public Enumeration<URL> findResources(String name) throws IOException {
            return name.equals(SERVICES) ? Collections.emptyEnumeration() : super.findResources(name);
        }
    }

    /** Starts a node that should serve HTTP; returns why it does not. */
    public static final class Program implements Callable<String> {
        @Override
        public String call() {
            String config = """
                    raft {
                      cluster-id = demo
                      node-id = n
                      http.embedded = on
                      peers.n = "pekko://raft@127.0.0.1:7051/user/raft"
                    }
                    """;
            try (Raft raft = Raft.start(
                    ConfigFactory.parseString(config).withFallback(ConfigFactory.load()), new KeyValueMachine())) {
                return "started, applied " + raft.appliedIndex();
            } catch (BadConfigException refused) {
                return refused.getMessage();
            }
        }
    }

    @Test
    void httpWithoutTheServerModuleIsRefusedWithTheArtifactToUse() throws Exception {
        try (Core core = new Core()) {
            Callable<?> program = (Callable<?>)
                    core.loadClass(Program.class.getName()).getConstructor().newInstance();
            assertThat(program.call().toString())
                    .contains("raft.http.embedded", "depend on io.balsa:balsa instead of io.balsa:balsa-core");
        }
    }
}
