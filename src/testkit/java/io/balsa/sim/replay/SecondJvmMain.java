package io.balsa.sim.replay;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.InternalApi;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.StateMachine;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/**
 * The program of the second JVM. It answers each line of its input with a line, and ends at once when its input ends,
 * whatever the machine is doing. So it never outlives the first JVM.
 */
@InternalApi
public final class SecondJvmMain {
    /** Begins each answer, because the JVM and native code may write to the same stream. */
    static final String MARK = "balsa-replay ";

    private final OutputStream answers = new FileOutputStream(FileDescriptor.out);
    private ReloadingClassLoader loader = new ReloadingClassLoader();
    private Optional<Code<?>> code = Optional.empty();

    private SecondJvmMain() {}

    /**
     * Asks for a replay.
     *
     * @param factory of the machine, serialized
     * @param properties the system properties that the user's build has set
     * @param reload whether the user's classes are loaded again first
     * @param restore whether a further replay restores snapshots, only so that the reads of that code show
     */
    record Request(
            String factory,
            Map<String, String> properties,
            boolean reload,
            boolean restore,
            Conditions conditions,
            List<Step> steps,
            boolean detailed)
            implements Serializable {}

    /** @param problem why there was no replay; empty when there was one */
    record Answer(List<Observation> observations, List<Read> reads, String problem) implements Serializable {}

    public static void main(String[] arguments) throws IOException {
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, US_ASCII));
        System.setIn(InputStream.nullInputStream());
        System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, US_ASCII));
        System.setErr(System.out);
        SecondJvmMain program = new SecondJvmMain();
        ExecutorService replays = Executors.newSingleThreadExecutor();
        try {
            requests.lines().forEach(line -> replays.execute(() -> program.answer(line)));
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    private void answer(String line) {
        try {
            answers.write(("\n" + MARK + SerializedText.of(attempt(line)) + "\n").getBytes(US_ASCII));
        } catch (IOException firstJvmHasEnded) {
            Runtime.getRuntime().halt(1);
        }
    }

    private Answer attempt(String line) {
        try {
            return replay((Request) SerializedText.read(line, ClassLoader.getSystemClassLoader()));
        } catch (Exception | Error failure) {
            return new Answer(List.of(), List.of(), StackText.of(failure));
        }
    }

    private Answer replay(Request request) throws IOException {
        request.properties().forEach(System.getProperties()::putIfAbsent);
        request.conditions().establish();
        StepProgress progress = new StepProgress();
        ReadWatcher watcher = ReadWatcher.start(progress);
        if (request.reload() || code.isEmpty()) {
            loader = new ReloadingClassLoader();
            Thread.currentThread().setContextClassLoader(loader);
            Supplier<?> factory = (Supplier<?>) SerializedText.read(request.factory(), loader);
            code = Optional.of(Code.withoutInvariants(() -> (StateMachine) factory.get()));
        }
        watcher.factoryIsLoaded();
        LocalReplays replays = new LocalReplays(code.orElseThrow(), Optional.empty(), progress, request.detailed());
        List<Observation> model = replays.model(request.steps());
        if (request.restore()) {
            replays.find(Cause.RESTORE_KEEPS_OLD_STATE, request.steps(), model);
        }
        return new Answer(model, watcher.reads(this::staticFields), "");
    }

    private StaticFields staticFields() {
        List<String> machines = HostedMachines.of(code.orElseThrow().newMachine()).sections().values().stream()
                .map(machine -> machine.code().getClass().getName())
                .toList();
        return new StaticFields(loader.files(), machines);
    }
}
