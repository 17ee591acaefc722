package io.balsa.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.regex.Pattern;

/** The client takes time, threads and random numbers only from its {@code ClientEnvironment} (decision 31). */
@AnalyzeClasses(packages = "io.balsa", importOptions = Production.class)
final class ClientEnvironmentTest {
    private static final Pattern OF_THE_JVM = Pattern.compile(String.join(
            "|",
            "java\\.lang\\.System\\.(nanoTime|currentTimeMillis)",
            "java\\.time\\.Instant\\.now",
            "java\\.(lang\\.Thread|util\\.concurrent\\.TimeUnit)\\.sleep",
            "java\\.util\\.concurrent\\.(Executors|ThreadLocalRandom)\\..*",
            "java\\.util\\.UUID\\.randomUUID",
            "io\\.balsa\\.threads\\.(TimerThread\\..*|OwnThreads\\.(CALLBACKS|limited)|ClientEnvironment\\.REAL)",
            "io\\.balsa\\.client\\.Timers\\.OF_PROCESS"));

    /** The classes that open a real client or socket, and ShedLock's adapter, whose API has the wall clock. */
    private static final String OUTSIDE =
            ".*\\.(Connection|ClientSystem|RaftClient\\$Setup|Timers|TcpTunnelSocket|shedlock\\..*)";

    @ArchTest
    static final ArchRule noStaticClockTimerOrExecutor = noClasses()
            .that()
            .resideInAnyPackage("io.balsa.client..", "io.balsa.coordination..", "io.balsa.typed")
            .and()
            .haveNameNotMatching(OUTSIDE)
            .should()
            .accessTargetWhere(DescribedPredicate.<JavaAccess<?>>describe(
                    "it is the clock, a timer or an executor of the JVM",
                    access -> OF_THE_JVM
                            .matcher(access.getTargetOwner().getName() + "." + access.getName())
                            .matches()));
}
