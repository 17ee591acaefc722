package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.model.PeerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** All problems are reported at once, each with its file, its line and the correction. */
final class BadConfigTest {
    private static final String LEFT_BEHIND =
            ". If the node has run before, its data is in a folder of that name where it was started: move it first";

    @TempDir
    Path folder;

    @BeforeEach
    void cluster() throws IOException {
        Files.writeString(folder.resolve("cluster.conf"), """
                raft {
                  cluster-id = "demo"
                  peers {
                    node-1 = "pekko://raft@127.0.0.1:7051/user/raft"
                    node-2 = "pekko://raft@127.0.0.1:7052/user/raft"
                    node-3 = "pekko://raft@127.0.0.1:7053/user/raft"
                  }

                  heartbeat-interval = 200 ms
                }
                """);
    }

    @Test
    void allProblemsAtOnceInTwoColumns() throws IOException {
        String said = complaints("""
                include "cluster.conf"

                # Who this is
                raft.node-id = "node-4"

                raft.election-timeout.min = 300 ms
                raft.election-timout.max = 900 ms
                """);

        assertThat(said).isEqualTo("""
                cluster.conf:9 raft.heartbeat-interval 200 ms must be at most a third of \
                raft.election-timeout.min (300 ms)
                node.conf:4    raft.node-id = "node-4" is not among raft.peers (node-1, node-2, node-3)
                node.conf:7    raft.election-timout  unknown key. Did you mean raft.election-timeout?""");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "raft.heartbeat-interval = soon | ~ = \"soon\" must be a duration, for example 100 ms",
                "raft.heartbeat-interval = 0 s | ~ 0 ms must be from 1 ms to 3600 s",
                "raft.storage.sync = maybe | ~ = \"maybe\" must be on or off",
                "raft.storage.segment-size = 1 KiB | ~ 1 KiB must be from 64 KiB to 1024 MiB",
                "raft.max-pending-reads = many | ~ = \"many\" must be a whole number",
                "raft.max-pending-reads = 1.5 | ~ = 1.5 must be a whole number",
                "raft.session.max = 0 | ~ 0 must be from 1 to 10000000",
                "raft.group = \"a/b\" | ~ = \"a/b\" must be 1 to 64 letters, digits, dots, dashes or underscores",
                "raft.node-id = [] | ~ = [] must be a text",
                "raft.peers = 5 | ~  must be a section",
                "raft.session = 5 | ~  must be a section with expire-after, max, max-replies, window",
                "raft.client.timeout = 0 s | ~ 0 ms must be from 1 ms to 86400 s",
                "raft.client.max-in-flight = many | ~ = \"many\" must be a whole number",
                "raft.client.max-pending = 1 KiB | ~ 1 KiB must be from 64 KiB to 1048576 MiB",
                "raft.trace.file = [] | ~ = [] must be a text",
                "raft.trace.max-size = 1 KiB | ~ 1 KiB must be from 1 MiB to 1048576 MiB",
                "raft.trace.max-queue = 2 GiB | ~ 2048 MiB must be from 1 MiB to 1024 MiB",
                "raft.heartbeat-interval = null | ~ = null must be a duration, for example 100 ms",
                "raft.cluster-id = null | ~  is missing. Give the cluster a name, the same on all nodes",
                "raft.peers = null | ~  must be a section",
                "raft.session = null | ~  must be a section with expire-after, max, max-replies, window",
                "raft.peers.node-2 = null | ~ = null is not an address of the form " + PeerAddress.FORM,
                "raft.http.peers = 5 | ~  must be a section",
                "raft.http.peers.two = \"http://h:80\" | ~ = \"http://h:80\" is not an address of the form HOST:PORT",
                "raft.http.peers.node-2 = \"h:65536\" | ~ = \"h:65536\" is not an address of the form HOST:PORT",
                "raft = 5 | ~  must be a section; reference.conf lists its keys",
                "raft = null | ~  must be a section; reference.conf lists its keys",
                "raft.serializer = null | ~ = null must be a text",
                "raft.serializer = java | ~ = \"java\" must be jackson-cbor or jackson-json",
            })
    void aValueThatCannotBeUsed(String line, String complaint) throws IOException {
        assertThat(complaints(sound() + line)).isEqualTo("node.conf:4 " + complaint.replace("~", key(line)));
    }

    @ParameterizedTest
    @CsvSource({
        "raft.sync = on, raft.storage.sync",
        "raft.election-timeout-min = 1 s, raft.election-timeout.min",
        "raft.storage.segmentsize = 1 MiB, raft.storage.segment-size",
        "raft.peer = x, raft.peers",
    })
    void anUnknownKeyAndWhatWasMeant(String line, String meant) throws IOException {
        assertThat(complaints(sound() + line))
                .isEqualTo("node.conf:4 " + key(line) + "  unknown key. Did you mean " + meant + "?");
    }

    /** HOCON reads it as a section that has only the keys after that line. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "raft.http = on\nraft.http.port = 9000",
                "raft.storage = 7, raft.storage { sync = on }",
                "raft.http.peers = 5, raft.http = 6, raft.http { host = h }",
            })
    void aLineThatHidesAllDefaultsOfASection(String lines) throws IOException {
        String section = lines.substring(0, lines.indexOf(" = ")).replace(".peers", "");

        assertThat(complaints(sound() + lines))
                .startsWith("node.conf:")
                .contains(section + "  has no ", " hides all its defaults; remove that line");
    }

    @Test
    void anUnknownKeyLikeNoOther() throws IOException {
        assertThat(complaints(sound() + "raft.colour = blue"))
                .startsWith("node.conf:4 raft.colour  unknown key. Known here: "
                        + "anybody-on-the-network-may-do-anything, applier-dispatcher, client, client-dispatcher");
        assertThat(complaints(sound() + "raft.session.colour = blue"))
                .isEqualTo("node.conf:4 raft.session.colour  unknown key. Known here: "
                        + "expire-after, max, max-replies, window");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "raft.election-timeout.max = 700 ms | more than raft.election-timeout.min (700 ms)",
                "raft.max-command-size = 4065 KiB | at least 32 KiB less than ARTERY.maximum-large-frame-size (4 MiB)",
                "raft.max-pending = 512 KiB | at least raft.max-command-size (1 MiB)",
                "raft.storage.max-unsynced = 512 KiB | at least raft.max-command-size (1 MiB)",
            })
    void valuesThatDoNotGoTogether(String line, String relation) throws IOException {
        String right = relation.replace("ARTERY", "pekko.remote.artery.advanced");
        assertThat(complaints(sound() + line)).isEqualTo("node.conf:4 " + line.replace(" =", "") + " must be " + right);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "tcp://127.0.0.1:7051 | is not an address of the form FORM",
                "127.0.0.1 | is not an address of the form HOST:PORT or pekko://SYSTEM@HOST:PORT/user/raft",
                "::1:7051 | is not an address of the form FORM",
                "h:0 | has port 0, which must be from 1 to 65535",
                "127.0.0.1:7052 | has the host and port of raft.peers.node-2. EACH",
                "pekko://raft@:7051/user/raft | is not an address of the form FORM",
                "pekko://raft@h:7051/user/other | is not an address of the form FORM",
                "pekko://raft@h:70510/user/raft | has port 70510, which must be from 1 to 65535",
                "pekko://r@127.0.0.1:7052/user/raft | has the host and port of raft.peers.node-2. EACH",
            })
    void anAddressThatCannotBeUsed(String address, String complaint) throws IOException {
        String line = "raft.peers.node-3 = \"" + address + "\"";

        assertThat(complaints(sound() + line))
                .isEqualTo("node.conf:4 " + line + " "
                        + complaint.replace("FORM", PeerAddress.FORM).replace("EACH", "Each node needs its own"));
    }

    /** Clusters of earlier versions may run with such peers, so only new nodes refuse to start. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "balsa_node_3:7053 | names the host balsa_node_3, which Pekko cannot dial: a name must have no",
                "db.1:7053 | names the host db.1, which Pekko cannot dial: it must be an address, or a name",
                "127.0.0.256:7053 | names the host 127.0.0.256, which Pekko cannot dial",
                "a..b:7053 | names the host a..b, which Pekko cannot dial",
                "HOST-4:7054 | has the host and port of four. Each node needs its own",
            })
    void aMemberThatNoNewClusterMayHave(String place, String complaint) throws IOException {
        String line = "raft.peers.node-3 = \"pekko://raft@" + place + "/user/raft\"";
        NodeConfig config = node(sound() + "raft.peers.four = \"pekko://raft@host-4:7054/user/raft\"\n" + line);

        assertThat(judged(config)).contains("node.conf:5 " + line + " " + complaint);
        assertThat(catchThrowableOfType(BadConfigException.class, config::requireKeys))
                .isNotNull();
        Files.createDirectories(config.settings().dataDir());
        config.requireKeys();
    }

    @Test
    void namesThatDifferOnlyInCase() throws IOException {
        String line = "raft.peers.NODE-3 = \"pekko://raft@h:1/user/raft\"";

        assertThat(judged(node(sound() + line)))
                .isEqualTo("cluster.conf:6 raft.peers.node-3 = "
                        + "\"pekko://raft@127.0.0.1:7053/user/raft\" belongs to node-3, which differs from"
                        + " NODE-3 only in upper and lower case");
    }

    /** HOCON takes the last address of a name, so the mistake shows at the node whose name is missing. */
    @Test
    void aMemberThatIsNamedTwiceInPlaceOfAnother() throws IOException {
        String peers = "raft.peers { a = \"A:1\", b = \"B:1\", b = \"C:1\" }";

        assertThat(complaints("raft { cluster-id = c, node-id = c }\n" + peers)).contains("raft.node-id", "raft.peers");
    }

    @Test
    void anAddressThatAnotherFileOrSectionSetsAnew() throws IOException {
        node(sound() + "raft.peers.node-3 = \"pekko://raft@h:1/user/raft\"").requirePeers();
        node("""
                raft { cluster-id = c, node-id = a, peers { a = "pekko://raft@h:1/user/raft" } }
                raft.peers.a = "pekko://raft@h:2/user/raft"
                """).requirePeers();
    }

    @Test
    void aNameWithADotThatStandsInNoQuotes() throws IOException {
        assertThat(complaints(sound() + "raft.peers.db.1 = \"pekko://raft@h:1/user/raft\""))
                .contains("raft.peers.db = { } is a section and no address. A name with a dot in it must stand");
    }

    @ParameterizedTest
    @ValueSource(strings = {"${DATA}/x", "/srv/${?A}/${B}", "$DATA/x", "%DATA%/x", "~/x", "~"})
    void aPathOfWhichAPartWasMeantToBeReplaced(String path) throws IOException {
        for (String key : List.of("raft.data-dir", "raft.trace.file")) {
            String line = key + " = \"" + path + "\"";
            assertThat(complaints(sound() + line)).startsWith("node.conf:4 " + line + " is used literally");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "'/srv/x' | has quotation marks that HOCON reads as a part of it. Use straight double ones",
                "\" /srv/x\" | begins or ends with a blank. Remove it",
                "\"/srv/x \" | begins or ends with a blank. Remove it",
                "\"$(pwd)/x\" | is used literally: nothing in it is replaced. Write the whole path",
                "\"{{ data }}/x\" | is used literally: nothing in it is replaced. Write the whole path",
                "\"~balsa/x\" | is used literally: nothing in it is replaced. Write the whole path",
                "\"file:///srv/x\" | is used literally: nothing in it is replaced. Write the whole path",
            })
    void aPathThatNamesAnotherFolderThanWasMeant(String written, String complaint) throws IOException {
        assertThat(complaints(sound() + "raft.data-dir = " + written))
                .startsWith("node.conf:4 raft.data-dir = ")
                .contains(complaint);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/mnt/c$/data", "a~b", "traces/%n.jsonl", "x/~/y", "100%/x", "/srv/a b"})
    void aPathThatOnlyLooksAsIf(String path) throws IOException {
        Config config = ConfigFactory.parseMap(Map.of("raft.data-dir", path, "raft.trace.file", path))
                .withFallback(
                        ConfigFactory.parseFile(folder.resolve("cluster.conf").toFile()));
        Settings settings = NodeConfig.of(config.withFallback(ConfigFactory.parseString(
                        "raft { node-id = node-1, election-timeout { min = 700 ms, max = 1400 ms } }")))
                .settings();

        assertThat(settings.dataDir()).isEqualTo(Path.of(path, "node-1", "main"));
        assertThat(settings.tracing().file()).contains(Path.of(path.replace("%n", "node-1")));
    }

    /** Earlier versions accepted such names, so an existing folder is still opened. */
    @ParameterizedTest
    @ValueSource(strings = {"${DATA}", "$DATA/x", "gr\uFFFD\uFFFDe", "data "})
    void aNodeGoesOnInAFolderOfALiteralName(String name) throws IOException {
        Path data = folder.resolve(name).resolve("node-1/main");
        String text = sound() + "raft.data-dir = \"" + folder.resolve(name) + "\"";
        assertThat(complaints(text)).as("a new node").startsWith("node.conf:4 raft.data-dir = ");
        Files.createDirectories(data);

        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(ConfigWarnings.class);
        lines.start();
        logger.addAppender(lines);
        try {
            Path file = Files.writeString(folder.resolve("node.conf"), text);
            assertThat(NodeConfig.load(file).settings().dataDir()).isEqualTo(data);
        } finally {
            logger.detachAppender(lines);
        }
        assertThat(lines.list).singleElement().asString().contains("The node goes on with its data in " + data);
    }

    @Test
    void anEmptyFolder() throws IOException {
        assertThat(complaints(sound() + "raft.data-dir = \"\""))
                .endsWith("names no folder. Write \".\" for the working directory");
    }

    @Test
    void nothingIsReplacedInAVariableOfTheEnvironmentEither() throws IOException {
        Path file = Files.writeString(folder.resolve("node.conf"), sound());

        assertThat(catchThrowableOfType(
                        BadConfigException.class, () -> NodeConfig.load(file, Map.of("RAFT_DATA_DIR", "~/x"))))
                .hasMessageStartingWith("environment variable RAFT_DATA_DIR raft.data-dir = \"~/x\" is used literally")
                .hasMessageEndingWith(LEFT_BEHIND);
    }

    @Test
    void aFileOfKeysThatWasMeantToBeSomewhereElse() throws IOException {
        String tls = "raft.tls { enabled = on, key-store = \"${KEYS}/n1.p12\" }";

        assertThat(catchThrowableOfType(BadConfigException.class, node(sound() + tls)::requireKeys))
                .hasMessageContainingAll("is not there", "is used literally");
    }

    @Test
    void whatIsMissing() throws IOException {
        assertThat(complaints("raft.group = g")).isEqualTo("""
                node.conf raft.cluster-id  is missing. Give the cluster a name, the same on all nodes
                node.conf raft.peers  is empty. Name each member: NAME = "HOST:PORT"
                node.conf raft.node-id  is missing. Set it to a name in raft.peers""");
    }

    @Test
    void aValueThatDoesNotGoWithADefaultIsTheOneToChange() throws IOException {
        assertThat(complaints("""
                include "cluster.conf"
                raft.node-id = node-1
                raft.heartbeat-interval = 100 ms
                raft.election-timeout.max = 400 ms
                raft.max-command-size = 80 MiB
                pekko.remote.artery.advanced.maximum-large-frame-size = 128 MiB""")).isEqualTo("""
                node.conf:4 raft.election-timeout.max 400 ms must be more than raft.election-timeout.min (500 ms)
                node.conf:5 raft.max-pending 64 MiB must be at least raft.max-command-size (80 MiB)
                node.conf:5 raft.storage.max-unsynced 32 MiB must be at least raft.max-command-size (80 MiB)""");
    }

    @Test
    void aFileThatIsMissing() {
        BadConfigException failure =
                catchThrowableOfType(BadConfigException.class, () -> NodeConfig.load(folder.resolve("node-9.conf")));

        assertThat(failure.getMessage()).isEqualTo(folder + "/node-9.conf no such file");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "include \"clutser.conf\"",
                "include file(\"clutser.conf\")",
                "include \"clutser\"",
                "include classpath(\"clutser.conf\")",
                "include url(\"file:/clutser.conf\")",
            })
    void anIncludeThatLeadsNowhere(String include) throws IOException {
        assertThat(complaints("# one\n" + include + "\nraft.node-id = node-1"))
                .startsWith("node.conf include \"")
                .contains("clutser")
                .endsWith("no such file");
    }

    @Test
    void anIncludeThatLeadsNowhereFromAnIncludedFile() throws IOException {
        Files.writeString(folder.resolve("shared.conf"), "include \"clutser.conf\"\n");

        assertThat(complaints("# one\n\ninclude \"shared.conf\"\nraft.node-id = node-1"))
                .isEqualTo("node.conf include \"clutser.conf\": no such file");
    }

    @Test
    void textThatIsNotHocon() throws IOException {
        assertThat(complaints("raft {\n  node-id = \"node-1\"\n  peers = [\n}\n"))
                .startsWith("node.conf:4 ");
    }

    @Test
    void aReferenceToNothing() throws IOException {
        assertThat(complaints("include \"cluster.conf\"\nraft.node-id = ${NOBODY_SET_THIS}"))
                .startsWith("node.conf:2 ")
                .contains("NOBODY_SET_THIS");
    }

    private static String key(String line) {
        return line.substring(0, line.indexOf(" ="));
    }

    private static String sound() {
        return """
                include "cluster.conf"
                raft.node-id = node-1
                raft.election-timeout { min = 700 ms, max = 1400 ms }
                """;
    }

    private NodeConfig node(String text) throws IOException {
        String elsewhere = "\nraft.data-dir = \"" + folder.resolve("data") + "\"\n";
        return NodeConfig.load(Files.writeString(folder.resolve("node.conf"), text + elsewhere));
    }

    private String judged(NodeConfig config) {
        return catchThrowableOfType(BadConfigException.class, config::requirePeers)
                .getMessage()
                .replace(folder + "/", "");
    }

    /** Returns the problems of a file with this text, without the path of its folder. */
    private String complaints(String text) throws IOException {
        Path file = Files.writeString(folder.resolve("node.conf"), text);
        BadConfigException failure = catchThrowableOfType(BadConfigException.class, () -> NodeConfig.load(file));
        return failure.getMessage().replace(folder + "/", "");
    }
}
