import io.balsa.schedule.MemorySocket;
import io.balsa.schedule.Run;
import io.balsa.schedule.Scenarios;
import io.balsa.schedule.Scenarios.Scenario;
import io.balsa.schedule.SharedPools;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ClassLoadingMXBean;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import kotlin.Unit;
import org.pastalab.fray.core.TestRunner;
import org.pastalab.fray.core.ThreadContext;
import org.pastalab.fray.core.command.Configuration;
import org.pastalab.fray.core.command.ExecutionInfo;
import org.pastalab.fray.core.command.LambdaExecutor;
import org.pastalab.fray.core.command.NetworkDelegateType;
import org.pastalab.fray.core.command.SystemTimeDelegateType;
import org.pastalab.fray.core.randomness.ControlledRandom;
import org.pastalab.fray.core.randomness.ControlledRandomProvider;
import org.pastalab.fray.core.randomness.Randomness;
import org.pastalab.fray.core.scheduler.PCTScheduler;
import org.pastalab.fray.core.scheduler.POSScheduler;
import org.pastalab.fray.core.scheduler.Scheduler;
import org.pastalab.fray.rmi.ScheduleObserver;
import org.pastalab.fray.rmi.TestStatusObserver;

/** Runs the {@link Scenarios} under Fray, seed by seed, and ends the JVM at the first failure. */
public final class Explore implements ScheduleObserver<ThreadContext>, TestStatusObserver {
    private static final PrintStream OUT = System.out;
    private static final ClassLoadingMXBean CLASSES = ManagementFactory.getClassLoadingMXBean();
    private static final Path REPORTS = Path.of(System.getProperty("fray.workDir"));

    /** Each look at the virtual clock advances it by so many nanoseconds, and Fray looks twice for each step. */
    private static final long TICK = 10_000;

    /** Timers keep a run going that hangs, so Fray sees no deadlock. */
    private static final int MOST_STEPS = 500_000;

    /** PCT chooses its points among so many steps. */
    private static final int USUAL_STEPS = 4000;

    private final Scenario scenario;
    private final long seed;
    private final List<String> events = new ArrayList<>();
    private final long classesBefore = CLASSES.getTotalLoadedClassCount();
    private Collection<? extends ThreadContext> threads = List.of();
    private int steps;

    /** A hash of the order in which the threads have run. */
    private long fingerprint;

    private Explore(Scenario scenario, long seed) {
        this.scenario = scenario;
        this.seed = seed;
    }

    /** @param arguments the first seed; how many, or 0 for each scenario's default; the scenarios, if not all */
    public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
        List<String> names = Arrays.asList(arguments).subList(2, arguments.length);
        List<String> known = Scenarios.ALL.stream().map(Scenario::name).toList();
        if (!known.containsAll(names)) {
            System.err.println("there is no such scenario\nhint: one of " + String.join(" ", known));
            System.exit(2);
        }
        System.setOut(new PrintStream(OutputStream.nullOutputStream())); // Fray reports its progress there
        SharedPools.load();
        Socket.setSocketImplFactory(MemorySocket::new); // deprecated, but the client creates its sockets itself
        int seeds = Integer.parseInt(arguments[1]);
        for (Scenario scenario : Scenarios.ALL) {
            if (names.isEmpty() || names.contains(scenario.name())) {
                explore(scenario, Long.parseLong(arguments[0]), seeds == 0 ? scenario.seeds() : seeds);
            }
        }
    }

    private static void explore(Scenario scenario, long first, int seeds) throws ReflectiveOperationException {
        Map<String, Integer> events = new TreeMap<>();
        new Explore(scenario, first).execute(TICK / 20); // the steps of loading classes must not use up a time limit
        long steps = 0;
        long schedules = 0;
        for (long seed = first; seed < first + seeds; seed++) {
            Explore run = repeatable(scenario, seed);
            run.events.forEach(event -> events.merge(event, 1, Integer::sum));
            steps += run.steps;
            schedules += run.fingerprint;
        }
        OUT.printf(
                Locale.ROOT,
                "%s: seeds=%d steps=%d schedules=%x %s%n",
                scenario.name(),
                seeds,
                steps,
                schedules,
                events);
    }

    /** Code takes more steps when it runs for the first time. So a seed runs until it loads no more classes. */
    private static Explore repeatable(Scenario scenario, long seed) throws ReflectiveOperationException {
        Explore run;
        do {
            run = new Explore(scenario, seed);
            run.execute(TICK);
        } while (run.hasLoadedClasses());
        return run;
    }

    private boolean hasLoadedClasses() {
        return CLASSES.getTotalLoadedClassCount() != classesBefore;
    }

    private void execute(long tick) throws ReflectiveOperationException {
        SharedPools.forgetOthers();
        Configuration configuration = configuration(tick);
        configuration.getScheduleObservers().add(this);
        configuration.getTestStatusObservers().add(this);
        new TestRunner(configuration).run();
    }

    private Configuration configuration(long tick) {
        return new Configuration(
                new ExecutionInfo(new LambdaExecutor(this::play), false, false, -1),
                REPORTS,
                /* iter= */ 1,
                /* timeout= */ Integer.MAX_VALUE,
                scheduler(),
                new ControlledRandomProvider(),
                /* fullSchedule= */ false,
                /* exploreMode= */ false,
                /* noExitWhenBugFound= */ true,
                /* isReplay= */ true,
                /* noFray= */ false,
                /* dummyRun= */ false,
                NetworkDelegateType.NONE,
                SystemTimeDelegateType.MOCK,
                tick,
                /* ignoreTimedBlock= */ false,
                /* sleepAsYield= */ false,
                /* resetClassLoader= */ false,
                /* redirectStdout= */ false,
                /* abortThreadExecutionAfterMainExit= */ false,
                /* resolveRacingOperationStackTraceHash= */ false,
                /* timelineCoverageType= */ null);
    }

    /** POS mixes the threads finely. PCT lets one stand still for long, at few or many points. */
    private Scheduler scheduler() {
        Random random = new Random(new SplittableRandom(~seed).nextLong());
        Randomness choices = new ControlledRandom(new ArrayList<>(), new ArrayList<>(), random);
        return random.nextInt(3) == 0
                ? new POSScheduler(choices)
                : new PCTScheduler(choices, 8 << random.nextInt(6), USUAL_STEPS);
    }

    private Unit play() {
        try {
            SharedPools.renew();
            Run run = new Run(seed, events::add, this::onReportError);
            scenario.setUp().apply(run).run();
        } catch (Exception failure) {
            onReportError(failure);
        }
        return Unit.INSTANCE;
    }

    @Override
    public void onNewSchedule(Collection<? extends ThreadContext> all, ThreadContext scheduled) {
        threads = all;
        if (++steps > MOST_STEPS) {
            onReportError(new AssertionError("the run does not end"));
        }
    }

    @Override
    public void onContextSwitch(ThreadContext current, ThreadContext next) {
        fingerprint = 31 * fingerprint + next.getIndex();
    }

    @Override
    public void onReportError(Throwable failure) {
        boolean isFirstTime = hasLoadedClasses();
        org.pastalab.fray.runtime.Runtime.resetAllDelegate(); // or this thread would be scheduled while it prints
        OUT.println("failed " + scenario.name() + " seed " + seed + " steps " + steps + " " + failure);
        failure.printStackTrace(OUT);
        threads.stream().map(ThreadContext::getThread).filter(Thread::isAlive).forEach(Explore::print);
        OUT.println("again: bin/schedules.sh --seed " + seed + " --seeds 1 " + scenario.name());
        if (isFirstTime) {
            OUT.println("hint: this run has loaded classes; if its seed passes alone, repeat the whole command");
        }
        Runtime.getRuntime().halt(1);
    }

    private static void print(Thread thread) {
        OUT.println("thread " + thread.getName());
        Arrays.stream(thread.getStackTrace())
                .filter(frame -> frame.getClassName().startsWith("io.balsa."))
                .forEach(frame -> OUT.println("\tat " + frame));
    }

    @Override
    public void onExecutionStart() {}

    @Override
    public void onExecutionDone(Throwable failure) {}

    @Override
    public void saveToReportFolder(Path path) {}
}
