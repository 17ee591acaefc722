package io.balsa.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.balsa.InternalApi;
import io.balsa.Raft;
import io.balsa.client.delivery.UrgentRequests;
import io.balsa.lock.protocol.LockProtocol;
import io.balsa.testkit.TestClusterExtension;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** The allowed dependencies between packages. Imports go only one way (decision 30). */
@AnalyzeClasses(packages = "io.balsa", importOptions = Production.class)
final class ArchitectureTest {

    /**
     * Each package with the packages that it may import. Every package may also import itself, {@code model}, {@code
     * threads}, {@code dispatch} and the {@link #SHARED_VALUES}. A nested package has its own rules: the verbs for the
     * folder of a stopped node do not use the cluster, and they are the only verbs that use the storage.
     */
    private static final Map<String, List<String>> ALLOWED_IMPORTS = Map.ofEntries(
            Map.entry("model", List.of()),
            Map.entry("protocol", List.of()),
            Map.entry("storage", List.of()),
            Map.entry("config", List.of("tls", "platform")),
            Map.entry("config.file", List.of()),
            Map.entry("config.host", List.of()),
            Map.entry("platform", List.of()),
            Map.entry("platform.lookup", List.of()),
            Map.entry("startup", List.of("config", "platform")),
            Map.entry("config.system", List.of("platform")),
            Map.entry("trace", List.of("protocol")),
            Map.entry("tls", List.of("protocol", "platform")),
            Map.entry("transport", List.of("tls", "protocol", "config.system", "platform")),
            Map.entry("measure", List.of()),
            Map.entry("monitor", List.of("config", "measure", "protocol", "trace")),
            Map.entry("threads", List.of()),
            Map.entry("dispatch", List.of()),
            Map.entry("journal", List.of("storage", "protocol", "measure")),
            Map.entry("store", List.of("storage")),
            Map.entry("rocksdb", List.of("storage", "store")),
            Map.entry("machine", List.of("storage", "store", "protocol", "config")),
            Map.entry(
                    "role",
                    List.of(
                            "guard",
                            "journal",
                            "machine",
                            "storage",
                            "store",
                            "protocol",
                            "config",
                            "trace",
                            "tls",
                            "transport",
                            "measure")),
            Map.entry(
                    "role.replica",
                    List.of("role", "journal", "machine", "measure", "storage", "store", "protocol", "config")),
            Map.entry("role.discovery", List.of("role", "storage", "protocol", "config")),
            Map.entry("machine.codec", List.of("storage")),
            Map.entry("client", List.of("protocol", "config", "tls", "transport", "lock", "startup")),
            Map.entry("kv", List.of("machine", "protocol", "storage", "store")),
            Map.entry("lock", List.of("machine")),
            Map.entry("guard", List.of("config", "kv", "machine", "protocol", "storage")),
            Map.entry(
                    "warmup",
                    List.of("client", "config", "kv", "protocol", "role", "storage", "store", "trace", "platform")),
            Map.entry(
                    "node",
                    List.of(
                            "config",
                            "guard",
                            "machine",
                            "protocol",
                            "role",
                            "tls",
                            "trace",
                            "warmup",
                            "shard",
                            "storage",
                            "store",
                            "kv",
                            "coordination")),
            Map.entry(
                    "shard",
                    List.of(
                            "config",
                            "journal",
                            "machine",
                            "startup",
                            "protocol",
                            "role",
                            "storage",
                            "store",
                            "trace",
                            "client",
                            "measure",
                            "monitor")),
            Map.entry("persistence.machine", List.of("client", "machine", "store", "typed")),
            Map.entry("typed", List.of("client", "kv", "lock", "machine", "store")),
            Map.entry("coordination", List.of("client", "kv", "lock", "machine", "protocol.reply", "typed")),
            Map.entry("show", List.of("client", "config", "coordination", "kv", "lock", "protocol", "typed")),
            Map.entry(
                    "cli",
                    List.of(
                            "client",
                            "coordination",
                            "role",
                            "config",
                            "kv",
                            "lock",
                            "protocol",
                            "show",
                            "startup",
                            "tls",
                            "typed",
                            "measure")),
            Map.entry("cli.offline", List.of("cli.failure", "config", "kv", "storage", "show")),
            Map.entry("cli.failure", List.of("client", "config", "show")),
            Map.entry(
                    "cli.cluster",
                    List.of(
                            "cli.failure",
                            "client",
                            "config",
                            "coordination",
                            "kv",
                            "platform",
                            "startup",
                            "protocol",
                            "show",
                            "tls")),
            Map.entry("cli.pod", List.of("cli.failure", "client", "protocol", "show")),
            Map.entry("cli.script", List.of("cli.failure", "show")),
            Map.entry("cli.program", List.of("cli.failure")),
            Map.entry("cli.bench", List.of()),
            Map.entry("cli.local", List.of("cli", "client", "kv", "platform", "protocol", "show")),
            Map.entry("cli.prompt", List.of("config")),
            Map.entry(
                    "cli.bulk",
                    List.of("cli.failure", "cli.offline", "client", "coordination", "kv", "protocol", "show")),
            Map.entry("http.handler", List.of("client", "config", "coordination", "kv", "protocol", "show", "tls")),
            Map.entry("http.access", List.of("http.handler", "config", "tls")),
            Map.entry("http.socket", List.of("http.handler", "config", "tls")),
            Map.entry("http.waiting", List.of("http.handler", "http.socket", "protocol")),
            Map.entry(
                    "http",
                    List.of(
                            "client",
                            "coordination",
                            "role",
                            "config",
                            "kv",
                            "lock",
                            "machine",
                            "monitor",
                            "node",
                            "shard",
                            "protocol",
                            "show",
                            "trace",
                            "tls",
                            "typed",
                            "measure")));

    /** The entry points, which may import everything. */
    private static final List<String> ENTRY_POINTS = List.of(
            "io.balsa",
            "io.balsa.launcher..",
            "io.balsa.pekko..",
            "io.balsa.persistence",
            "io.balsa.persistence.projection",
            "io.balsa.testkit..");

    /**
     * The values and annotations in {@code io.balsa}, which every package may use. The other classes there are {@link
     * Raft} and its package-private parts, which may use every package.
     */
    private static final DescribedPredicate<JavaClass> SHARED_VALUES = DescribedPredicate.describe(
            "are the values in io.balsa",
            type -> type.getPackageName().equals("io.balsa")
                    && outermost(type).getModifiers().contains(JavaModifier.PUBLIC)
                    && !outermost(type).isEquivalentTo(Raft.class));

    /** Every package is a slice, whatever its depth, and the front door is one more. */
    private static final class Packages implements SliceAssignment {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            return SliceIdentifier.of(SHARED_VALUES.test(type) ? "values" : type.getPackageName());
        }

        @Override
        public String getDescription() {
            return "all packages";
        }
    }

    @ArchTest
    static final ArchRule noCycles =
            slices().assignedFrom(new Packages()).should().beFreeOfCycles();

    @ArchTest
    static final ArchRule noCyclesAmongTopLevelPackages =
            slices().matching("io.balsa.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchTests consensusIsByItself = ArchTests.in(ConsensusBorders.class);

    @ArchTest
    static final ArchTests pekkoHasABorder = ArchTests.in(PekkoBorder.class);

    private static JavaClass outermost(JavaClass type) {
        return type.getEnclosingClass().map(ArchitectureTest::outermost).orElse(type);
    }

    @ArchTest
    static final ArchRule everyClassHasARoom = classes()
            .should()
            .resideInAnyPackage(Stream.concat(
                            ENTRY_POINTS.stream(),
                            ALLOWED_IMPORTS.keySet().stream().map(ArchitectureTest::room))
                    .toArray(String[]::new));

    /** The annotations for internal and low-level classes are ignored, because they do not exist at run time. */
    @ArchTest
    static final ArchRule modelIsPlainJava = classes()
            .that()
            .resideInAPackage("io.balsa.model..")
            .should()
            .onlyDependOnClassesThat(
                    resideInAnyPackage("java..", "io.balsa.model..").or(belongToAnyOf(InternalApi.class)));

    @ArchTest
    static final ArchRule modelAndStorageNeverSeePekko = noClasses()
            .that()
            .resideInAnyPackage("io.balsa.model..", "io.balsa.storage..")
            .should()
            .dependOnClassesThat(resideInAPackage("org.apache.pekko.."));

    @ArchTest
    static final ArchRule clientNeverSeesRole = noClasses()
            .that()
            .resideInAPackage("io.balsa.client..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.balsa.role..");

    /** A client has no state machines that it could ask which commands are urgent. */
    @ArchTest
    static final ArchRule onlyOneClassOfTheClientKnowsTheLockMachine = noClasses()
            .that()
            .resideInAPackage("io.balsa.client..")
            .and()
            .doNotBelongToAnyOf(UrgentRequests.class)
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.balsa.lock..");

    /** The rules on imports see neither a literal nor a constant that the compiler has copied, so this reads bytes. */
    @ArchTest
    static void noGenericLayerNamesTheLockMachine(JavaClasses balsa) throws IOException {
        String[] generic = Stream.of("model protocol storage store journal machine role client".split(" "))
                .map(ArchitectureTest::room)
                .toArray(String[]::new);
        List<String> naming = new ArrayList<>();
        for (JavaClass type : balsa.that(resideInAnyPackage(generic))) {
            if (classFileOf(type).contains(LockProtocol.MACHINE)) {
                naming.add(type.getName());
            }
        }

        assertThat(naming).containsExactly(UrgentRequests.class.getName());
    }

    private static String classFileOf(JavaClass type) throws IOException {
        try (InputStream in = type.getSource().orElseThrow().getUri().toURL().openStream()) {
            return new String(in.readAllBytes(), ISO_8859_1);
        }
    }

    /** These libraries are optional, so a program may lack them. */
    @ArchTest
    static final ArchRule onlyTheExtensionOfTheTestKitNeedsATestLibrary = noClasses()
            .that()
            .resideInAPackage("io.balsa.testkit..")
            .and()
            .doNotBelongToAnyOf(TestClusterExtension.class)
            .should()
            .dependOnClassesThat(resideInAnyPackage("org.junit..", "org.opentest4j..", "org.assertj..", "picocli..")
                    .or(equivalentTo(TestClusterExtension.class)));

    /** The distribution has no Pekko Persistence. */
    @ArchTest
    static final ArchRule theMachineOfTheJournalNeverSeesPekko = noClasses()
            .that()
            .resideInAPackage("io.balsa.persistence.machine")
            .should()
            .dependOnClassesThat(resideInAPackage("org.apache.pekko.."));

    /** The packages of the state machine's host. Each may use only those after it, and what programs implement. */
    @ArchTest
    static void theHostOfTheMachineHasLayers(JavaClasses balsa) {
        String[] layers = Stream.of("apply query replica version disk context session quota snapshot".split(" "))
                .map(name -> room("machine." + name))
                .toArray(String[]::new);
        for (int i = 1; i <= layers.length; i++) {
            noClasses()
                    .that()
                    .resideInAPackage(i < layers.length ? layers[i] : "io.balsa.machine")
                    .should()
                    .dependOnClassesThat(resideInAnyPackage(Arrays.copyOf(layers, i)))
                    .check(balsa);
        }
    }

    /** The wall clocks of two machines may differ by any amount. */
    @ArchTest
    static final ArchRule locksAndLeasesNeverReadTheWallClock = noClasses()
            .that()
            .resideInAnyPackage("io.balsa.pekko..", "io.balsa.coordination..", "io.balsa.lock..", "io.balsa.client..")
            .should()
            .accessTargetWhere(JavaAccess.Predicates.target(
                    HasName.Predicates.nameMatching("currentTimeMillis|systemUTC|systemDefaultZone|now")));

    /** Any code of the process can block them (decision 31). */
    @ArchTest
    static final ArchRule nothingRunsOnTheSharedThreadsOfTheJdk = noClasses()
            .should()
            .callMethodWhere(DescribedPredicate.describe(
                    "uses the JDK's delay thread or its common pool", ArchitectureTest::usesSharedThreads));

    /** An appender may block (decision 31). The exceptions log only while the program's thread reads the settings. */
    @ArchTest
    static final ArchRule loggersComeFromTheQueue = noClasses()
            .that()
            .resideOutsideOfPackages("io.balsa.threads", "io.balsa.spring..", "io.balsa.testkit..", "io.balsa.sim..")
            .and()
            .haveNameNotMatching(".*\\.(ConfigFiles|ConfigWarnings|PekkoVersions.*)")
            .should()
            .callMethodWhere(DescribedPredicate.describe(
                    "gets a logger that waits; use QueuedLogger",
                    call -> call.getName().equals("getLogger")));

    private static boolean usesSharedThreads(JavaMethodCall call) {
        boolean ofStage = call.getTargetOwner().isAssignableTo(CompletionStage.class);
        boolean hasExecutor =
                call.getTarget().getRawParameterTypes().stream().anyMatch(type -> type.isAssignableTo(Executor.class));
        return call.getName().matches("commonPool|parallelStream")
                || (ofStage && call.getName().matches("delayedExecutor|orTimeout|completeOnTimeout"))
                || (ofStage && call.getName().endsWith("Async") && !hasExecutor);
    }

    @ArchTest
    static void importsRunOneWay(JavaClasses balsa) {
        assertAll(ALLOWED_IMPORTS.entrySet().stream()
                .map(room -> () -> wall(room.getKey(), room.getValue()).check(balsa)));
    }

    private static ArchRule wall(String room, List<String> doors) {
        String[] open = Stream.concat(Stream.of(room, "model", "threads", "dispatch"), doors.stream())
                .map(ArchitectureTest::room)
                .toArray(String[]::new);
        return noClasses()
                .that(resideInAPackage(room(room)).and(not(resideInAnyPackage(within(room)))))
                .should()
                .dependOnClassesThat(resideInAPackage("io.balsa..")
                        .and(not(resideInAPackage("io.balsa.shaded.."))) // copies of libraries
                        .and(not(resideInAnyPackage(open)))
                        .and(not(SHARED_VALUES)))
                .as(room + " imports only itself, model, threads, dispatch and " + doors);
    }

    private static String[] within(String room) {
        return ALLOWED_IMPORTS.keySet().stream()
                .filter(other -> other.startsWith(room + "."))
                .map(ArchitectureTest::room)
                .toArray(String[]::new);
    }

    private static String room(String name) {
        return "io.balsa." + name + "..";
    }
}
