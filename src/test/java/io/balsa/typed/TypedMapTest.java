package io.balsa.typed;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.coordination.Coordination;
import io.balsa.coordination.SharedMap;
import io.balsa.coordination.TypedMap;
import io.balsa.testkit.TestClusterExtension;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("long")
final class TypedMapTest {
    @RegisterExtension
    static final TestClusterExtension NODE = TestClusterExtension.singleNode();

    private static final User ANN = new User("Ann", Set.of("b", "a"));
    private static final User BOB = new User("Bob", Set.of());

    record User(String name, Set<String> roles) {}

    record Customer(String name, Set<String> roles, long credit) {}

    record Renamed(String name, Set<String> roles, long balance) {}

    record Team(User owner) {}

    @AutoClose
    private Coordination shared;

    private SharedMap texts;
    private TypedMap<User> users;

    @BeforeEach
    void open(TestInfo test) {
        shared = Coordination.of(NODE.cluster().client());
        texts = shared.map(test.getDisplayName());
        users = texts.as(User.class);
    }

    @Test
    void onlyReplaceKeepingExpiryLetsAValueEndWithItsProgram(TestInfo test) {
        try (Coordination program = Coordination.of(NODE.cluster().client())) {
            TypedMap<User> own = program.map(test.getDisplayName()).as(User.class);
            List.of("compared", "any", "replaced").forEach(key -> own.register(key, ANN));

            assertThat(own.replaceKeepingExpiry("compared", BOB, BOB)).isFalse();
            assertThat(own.replaceKeepingExpiry("compared", ANN, BOB)).isTrue();
            assertThat(own.replaceKeepingExpiry("any", BOB)).isTrue();
            assertThat(own.replaceKeepingExpiry("absent", BOB)).isFalse();
            assertThat(own.replace("replaced", ANN, BOB)).isTrue();
            assertThat(users.entries()).isEqualTo(Map.of("compared", BOB, "any", BOB, "replaced", BOB));
        }

        assertThat(users.entries()).containsOnlyKeys("replaced");
    }

    @Test
    void valuesAreStoredAsJson() {
        users.put("ann", ANN);

        assertThat(texts.get("ann")).contains("{\"name\":\"Ann\",\"roles\":[\"a\",\"b\"]}");
        assertThat(users.putIfAbsent("ann", BOB)).isFalse();
        assertThat(users.putIfAbsent("bob", BOB)).isTrue();
        assertThat(users.getAsync("ann").toCompletableFuture().join()).contains(ANN);
        assertThat(users.entries()).isEqualTo(Map.of("ann", ANN, "bob", BOB));
        assertThat(users.remove("ann")).isTrue();
        assertThat(users.get("ann")).isEmpty();
    }

    @Test
    void aValueThatWouldComeBackAsAnotherIsNotStored() {
        TypedMap<Timestamp> times = texts.as(Timestamp.class);
        Timestamp whole = Timestamp.from(Instant.ofEpochMilli(1));
        times.put("at", whole);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> times.put("at", Timestamp.from(Instant.ofEpochSecond(1, 1))))
                .withMessageContaining("not sent: Timestamp comes back as another value");
        assertThat(times.get("at")).contains(whole);
    }

    /** Otherwise a loop of get and replace would never end. */
    @Test
    void aValueThatAnotherProgramHasWrittenCanBeReplaced() {
        texts.put("ann", "{ \"roles\": [\"b\", \"a\"], \"name\": \"Ann\", \"age\": 30 }");

        assertThat(users.replace("ann", BOB, BOB)).isFalse();
        assertThat(users.replace("eve", ANN, BOB)).isFalse();
        assertThat(users.replace("ann", users.get("ann").orElseThrow(), BOB)).isTrue();
        assertThat(users.entries()).isEqualTo(Map.of("ann", BOB));
        assertThat(users.replaceAsync("ann", ANN, ANN).toCompletableFuture().join())
                .isFalse();
        assertThat(users.replaceAsync("ann", BOB, ANN).toCompletableFuture().join())
                .isTrue();
    }

    @Test
    void eachComparingReplacementKeepsTheFieldsOfANewerReleaseAndPutDoesNot() {
        TypedMap<Customer> newer = texts.as(Customer.class);
        newer.put("ann", new Customer(ANN.name(), ANN.roles(), 500));

        assertThat(users.replace("ann", ANN, BOB)).isTrue();
        assertThat(join(users.replaceAsync("ann", BOB, ANN))).isTrue();
        assertThat(users.replaceKeepingExpiry("ann", ANN, BOB)).isTrue();
        assertThat(join(users.replaceKeepingExpiryAsync("ann", BOB, BOB))).isTrue();
        assertThat(newer.get("ann")).contains(new Customer("Bob", Set.of(), 500));

        users.put("ann", BOB);
        assertThat(newer.get("ann")).contains(new Customer("Bob", Set.of(), 0));
    }

    @Test
    void aReplacementThatWouldLoseAFieldChangesNothing() {
        String stored = "{\"owner\":{\"credit\":500,\"name\":\"Bob\",\"roles\":[]}}";
        texts.put("red", stored);

        assertThatIllegalStateException()
                .isThrownBy(() -> texts.as(Team.class).replace("red", new Team(BOB), new Team(ANN)))
                .withMessageContainingAll("\"red\" was not replaced", "User.credit");
        assertThat(texts.get("red")).contains(stored);
    }

    @Test
    void aRenamedNumberIsNamedAndNotReadAsZero() {
        texts.as(Customer.class).put("ann", new Customer("Ann", Set.of(), 500));

        assertThatIllegalStateException()
                .isThrownBy(() -> texts.as(Renamed.class).get("ann"))
                .withMessageContainingAll("\"ann\"", "lacks Renamed.balance", "unknown Renamed.credit");
    }

    @Test
    void aWatchGetsTypedChangesAndPassesOverOtherTexts() {
        List<Optional<User>> seen = new CopyOnWriteArrayList<>();
        users.watchAll(change -> seen.add(change.value()));

        users.put("ann", ANN);
        texts.put("ann", "no JSON");
        users.remove("ann");

        NODE.cluster().await("two changes", () -> seen.size() == 2);
        assertThat(seen).containsExactly(Optional.of(ANN), Optional.empty());
    }

    @Test
    void aTextOfAnotherTypeIsNamedByItsKey() {
        texts.put("ann", "null");

        assertThatIllegalStateException().isThrownBy(users::entries).withMessageContaining("the key \"ann\"");
    }

    @Test
    void aCodecThatWritesNoTextIsRejected() {
        TypedMap<Integer> octets = texts.as(new Codec<Integer>() {
            @Override
            public void write(Integer value, OutputStream out) throws IOException {
                out.write(value);
            }

            @Override
            public Integer read(InputStream in) throws IOException {
                return in.read();
            }
        });
        octets.put("low", 65);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> octets.put("high", 200))
                .withMessageContaining("UTF-8");
        assertThat(octets.entries()).isEqualTo(Map.of("low", 65));
    }
}
