package io.balsa.sim.replay;

import io.balsa.InternalApi;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.security.ProtectionDomain;

/**
 * Lets the classes of the second JVM use {@link ClockAndSalt}. It runs while classes are loaded, so it has no lambdas,
 * which would load more of them.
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

    public static void premain(String arguments, Instrumentation instrumentation) throws UnmodifiableClassException {
        ClockAndSalt.set(0, 0, 0, false);
        ConstantPool.redirect(new byte[0]); // loads the class before it is needed to load one
        instrumentation.addTransformer(new SecondJvmAgent(), true);
        for (Class<?> loaded : instrumentation.getAllLoadedClasses()) {
            if (isChosen(loaded.getName().replace('.', '/')) && instrumentation.isModifiableClass(loaded)) {
                instrumentation.retransformClasses(loaded);
            }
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
        return loader != null || (name != null && isChosen(name)) ? ConstantPool.redirect(file) : null;
    }
}
