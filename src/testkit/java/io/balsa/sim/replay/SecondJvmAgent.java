package io.balsa.sim.replay;

import io.balsa.InternalApi;
import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.security.ProtectionDomain;

/**
 * Lets the classes of the second JVM use {@link ClockAndSalt} and {@link ReadSignal}. It transforms while classes are
 * loaded, so it does that without lambdas, which would load more of them.
 */
@InternalApi
public final class SecondJvmAgent implements ClassFileTransformer {
    /** The beginnings of the names of those classes of the JDK that give programs the time, or use the salt. */
    private static final String[] OF_THE_JDK = {
        "java/time/Clock",
        "java/util/Date",
        "java/util/Calendar",
        "java/util/GregorianCalendar",
        "sun/util/locale/provider/CalendarProviderImpl",
        "java/util/ImmutableCollections$Set",
        "java/util/ImmutableCollections$MapN"
    };

    private SecondJvmAgent() {}

    public static void premain(String arguments, Instrumentation instrumentation)
            throws IOException, UnmodifiableClassException {
        ClockAndSalt.set(0, 0, 0, false);
        try (InputStream sample = ClockAndSalt.class.getResourceAsStream("ClockAndSalt.class")) {
            ClockRedirection.applyTo(sample.readAllBytes()); // loads ASM before it is needed to load a class
        }
        instrumentation.addTransformer(new SecondJvmAgent(), true);
        for (Class<?> loaded : instrumentation.getAllLoadedClasses()) {
            if (isChosen(loaded.getName().replace('.', '/')) && instrumentation.isModifiableClass(loaded)) {
                instrumentation.retransformClasses(loaded);
            }
        }
        insertSignals(instrumentation);
    }

    private static void insertSignals(Instrumentation instrumentation) throws UnmodifiableClassException {
        ReadSignal.send(null, 0); // loads the class before the JDK calls it while it loads one
        SignalInserter inserter = new SignalInserter();
        Class<?>[] owners =
                WatchedMethod.ALL.stream().map(WatchedMethod::owner).distinct().toArray(Class<?>[]::new);
        instrumentation.addTransformer(inserter, true);
        instrumentation.retransformClasses(owners);
        instrumentation.removeTransformer(inserter);
        if (!inserter.missed().isEmpty()) {
            throw new IllegalStateException("this JDK is too new for the test kit, which cannot watch "
                    + inserter.missed() + ": run the simulation on an older JDK, or use a newer Balsa");
        }
    }

    private static boolean isChosen(String name) {
        for (String beginning : OF_THE_JDK) {
            if (name.startsWith(beginning)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public byte[] transform(ClassLoader loader, String name, Class<?> before, ProtectionDomain domain, byte[] file) {
        return loader != null || (name != null && isChosen(name)) ? ClockRedirection.applyTo(file) : null;
    }
}
