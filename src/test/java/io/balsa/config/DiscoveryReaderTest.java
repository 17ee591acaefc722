package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.platform.lookup.ThisHost;
import io.balsa.platform.lookup.ThisHost.Place;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code raft.discovery} gives the first members and the name of the node. */
final class DiscoveryReaderTest {
    private static final String PODS = "discovery { address = \"app-{n}.app:7051\", count = 3 }\n";

    @ParameterizedTest
    @CsvSource({"app-1", "APP-1", "app-1.app.default.svc.cluster.local"})
    void aPodHasItsNumberInItsHostName(String hostName) {
        NodeConfig node = read(PODS, new ThisHost(hostName, hosts -> fail("no name server is needed"), () -> false));

        assertThat(node.settings().address()).isEqualTo("pekko://raft@app-1.app:7051/user/raft");
        assertThat(node.settings().first().voters()).map(NodeId::name).containsExactly("app-0", "app-1", "app-2");
        assertThat(node.actorSystemConfig().getString("raft.node-id")).isEqualTo("app-1");
    }

    @ParameterizedTest
    @CsvSource({
        "shop-app-{n}:7051, shop-app-2, shop-app-2",
        "shop-app-{n}:7051, shop-app-12, shop-app-12",
        "10.0.0.{n}:7051, 10.0.0.3, node-3",
        "pekko://other@db.{n}x.example:7051/user/raft, db.1x.example, node-1"
    })
    void aReplicaTakesTheNameThatLeadsToIt(String pattern, String own, String name) {
        ThisHost replica = replica(List.of(host -> host.equals(own) ? Place.HERE : Place.ELSEWHERE));
        NodeConfig node = read("discovery { address = \"" + pattern + "\", count = 3, first = 1 }", replica);

        assertThat(node.settings().nodeId().name()).isEqualTo(name);
    }

    @Test
    void aNodeBeyondTheFoundersJoins() {
        Settings settings = read(PODS, called("app-3")).settings();

        assertThat(settings.first()).isEqualTo(Configuration.NONE);
        assertThat(settings.bootstrap().members()).hasSize(4);
    }

    @Test
    void aGivenNameComesBeforeTheHostName() {
        assertThat(read(PODS + "node-id = app-2", called("app-1"))
                        .settings()
                        .nodeId()
                        .name())
                .isEqualTo("app-2");
    }

    @Test
    void eachKeyHasAVariable() {
        Map<String, String> variables = Map.of(
                "RAFT_DISCOVERY_ADDRESS", "app-{n}:7051",
                "RAFT_DISCOVERY_COUNT", "5",
                "RAFT_DISCOVERY_FIRST", "1",
                "RAFT_DISCOVERY_ALLOW_JOIN", "on",
                "RAFT_NODE_ID", "app-5");
        Discovery read = NodeConfig.of(config(""), variables)
                .settings()
                .membership()
                .discovery()
                .orElseThrow();

        assertThat(read.founders().keySet())
                .map(NodeId::name)
                .startsWith("app-1")
                .hasSize(5);
        assertThat(read.allowJoin()).isTrue();
    }

    @Test
    void aClientAsksTheFoundersAndNeedsNoName() {
        assertThat(ClientConfig.ofApplication(config(PODS)).members()).hasSize(3);
    }

    @Test
    void anApplicationHasANodeOnlyOnANumberedHost() {
        Config config = config(PODS);

        assertThat(DiscoveryReader.withOwnName(config, () -> called("app-4")).getString("raft.node-id"))
                .isEqualTo("app-4");
        assertThat(DiscoveryReader.withOwnName(config, () -> called("web-4"))).isSameAs(config);
    }

    @ParameterizedTest
    @CsvSource({"NO_ANSWER, ELSEWHERE", "UNKNOWN, UNKNOWN"})
    void aLookUpThatDecidesNothingIsRepeated(Place own, Place others) {
        List<Function<String, Place>> rounds =
                List.of(secondFounderIs(own, others), secondFounderIs(Place.HERE, others));

        assertThat(DiscoveryReader.withOwnName(config(PODS), () -> replica(rounds))
                        .getString("raft.node-id"))
                .isEqualTo("app-1");
        assertThat(read(PODS, replica(rounds)).settings().nodeId().name()).isEqualTo("app-1");
    }

    @Test
    void aLookUpThatAlwaysTimesOutMakesNoClient() {
        ThisHost host = replica(List.of(secondFounderIs(Place.NO_ANSWER, Place.ELSEWHERE)));

        assertThatThrownBy(() -> DiscoveryReader.withOwnName(config(PODS), () -> host))
                .isInstanceOf(BadConfigException.class)
                .hasMessageContaining("whether this host is app-1. Check the name server");
    }

    @Test
    void aSingleFounderHasNoMemberToAsk() {
        assertThatThrownBy(() -> read(PODS + "discovery.count = 1, join = on", called("app-0")))
                .hasMessageContaining("Raise raft.discovery.count")
                .hasMessageNotContaining("raft.peers");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            discovery.address = "app:7051"             | must have {n} once
            discovery.address = "app-{n}:70{n}"        | must have {n} once
            discovery.address = "app-{n}"              | with the number 0 is not an address of the form HOST:PORT
            discovery.address = "shop_app_{n}:7051"    | a name must have no underscore
            discovery.address = ""                     | raft.discovery.address  is missing. Set it to a pattern
            discovery.count = 0                        | raft.discovery.count  is missing. Set it to the number
            discovery.count = many                     | raft.discovery.count = "many" must be
            discovery.count = 100                      | must be from 0 to 99
            discovery.first = -1                       | must be from 0 to 1000
            discovery.first = 2                        | has a number below raft.discovery.first = 2. Set that to
            discovery { count = 1, allow-join = on }   | To grow from one node, set the count
            discovery.cuont = 3                        | Did you mean raft.discovery.count?
            peers.a = "a:7051"                         | raft.peers  and raft.discovery both name the members
            node-id = app-01                           | is not among the nodes of raft.discovery (app-0, app-1 and
            discovery.address = "db-{n}:7051"          | the host name "app-1" is none of db-0, db-1 and so on
            """)
    void aMistakeGetsOneErrorWithTheNextStep(String mistake, String error) {
        assertThatThrownBy(() -> read(PODS + mistake, called("app-1")))
                .isInstanceOfSatisfying(
                        BadConfigException.class,
                        bad -> assertThat(bad.problems()).hasSize(1))
                .hasMessageContaining(error);
    }

    @Test
    void aMachineWithSeveralOfTheAddressesNeedsAName() {
        String ports = "discovery { address = \"127.0.0.1:705{n}\", count = 3 }\n";

        assertThatThrownBy(() -> read(ports, ThisHost.real()))
                .hasMessageContaining("[node-0, node-1, node-2] all lead to this host. Set it to one of them");
        assertThat(read(ports + "node-id = node-2", ThisHost.real()).settings().address())
                .contains(":7052/");
    }

    private static ThisHost called(String hostName) {
        return new ThisHost(hostName, hosts -> places(hosts, host -> Place.ELSEWHERE), () -> fail("nothing is open"));
    }

    /** A host with a random name. Its name server gives other answers after each pause, until the time is over. */
    private static ThisHost replica(List<Function<String, Place>> rounds) {
        AtomicInteger round = new AtomicInteger();
        return new ThisHost(
                "3f2a9c1b77de",
                hosts -> places(hosts, rounds.get(round.get())),
                () -> round.incrementAndGet() < rounds.size());
    }

    private static Map<String, Place> places(Collection<String> hosts, Function<String, Place> place) {
        return hosts.stream().collect(Collectors.toMap(host -> host, place));
    }

    private static Function<String, Place> secondFounderIs(Place own, Place others) {
        return host -> host.equals("app-1.app") ? own : others;
    }

    private static NodeConfig read(String raft, ThisHost host) {
        return NodeConfig.of(config(raft), "test", Map.of(), () -> host);
    }

    private static Config config(String raft) {
        return ConfigFactory.parseString("raft { cluster-id = test\n" + raft + "\n}");
    }
}
