package io.balsa.node;

import com.typesafe.config.ConfigOrigin;
import io.balsa.InternalApi;
import io.balsa.config.BadConfigException;
import io.balsa.machine.StateMachine;
import io.balsa.machine.version.SupportedVersions;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The class of a state machine, as a setting names it.
 *
 * @param key of the setting
 * @param origin where it is set
 * @param name of the class
 */
@InternalApi
public record MachineClass(String key, ConfigOrigin origin, String name) {
    private static final int DEEPEST_CAUSE = 20;

    /**
     * Creates the machine, and asks it for its versions. A typed machine then builds and checks its handlers.
     *
     * @param classPath completes "put its jar" in an error
     */
    StateMachine create(ClassLoader loader, String classPath) {
        try {
            Constructor<? extends StateMachine> constructor = constructor(load(loader, classPath));
            constructor.trySetAccessible();
            return defined(constructor.newInstance(), classPath);
        } catch (InvocationTargetException failed) {
            throw failure("has failed in its constructor", failed.getCause(), classPath);
        } catch (ReflectiveOperationException closed) {
            throw problem("cannot be created (" + closed + "): make the class and its constructor public");
        } catch (LinkageError failed) {
            throw failure("cannot be loaded", failed, classPath);
        }
    }

    private Class<?> load(ClassLoader loader, String classPath) {
        try {
            return Class.forName(name, true, loader);
        } catch (ClassNotFoundException missing) {
            throw problem("is not found. Write the whole name of the class, as in com.shop.Stock or"
                    + " com.shop.Shop$Stock, and put its jar " + classPath);
        }
    }

    private Constructor<? extends StateMachine> constructor(Class<?> type) {
        if (!StateMachine.class.isAssignableFrom(type) || Modifier.isAbstract(type.getModifiers())) {
            throw problem("is no state machine: name a class that extends TypedMachine or TypedDiskMachine, or"
                    + " implements StateMachine, and is not abstract");
        }
        try {
            return type.asSubclass(StateMachine.class).getDeclaredConstructor();
        } catch (NoSuchMethodException missing) {
            throw problem("has no constructor without parameters: add a public one, and make a nested class static");
        }
    }

    private StateMachine defined(StateMachine machine, String classPath) {
        try {
            SupportedVersions.of(machine);
            return machine;
        } catch (RuntimeException | LinkageError failed) {
            throw failure("has failed in its definition", failed, classPath);
        }
    }

    private BadConfigException failure(String what, Throwable failure, String classPath) {
        List<Throwable> causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(DEEPEST_CAUSE)
                .toList();
        Throwable root = causes.get(causes.size() - 1);
        String text;
        if (root instanceof UnsupportedClassVersionError) {
            int java = Runtime.version().feature();
            text = "needs a newer Java than " + java + " (" + root.getMessage() + "): compile it with --release " + java
                    + ", or run a newer Java";
        } else if (root instanceof ClassNotFoundException || root instanceof NoClassDefFoundError) {
            text = "needs the class " + root.getMessage() + ": put the jar of that library " + classPath;
        } else if (root instanceof IncompatibleClassChangeError) {
            text = "does not fit the version of Balsa or of a library (" + root + "): compile it with these jars";
        } else {
            text = what + ": " + describe(failure, root) + ". Correct the class";
        }
        BadConfigException problem = problem(text.replaceAll("\\s*\\R\\s*", " "));
        problem.initCause(failure);
        return problem;
    }

    /** Names the failure, its root, and the innermost place in the machine's own class. */
    private String describe(Throwable failure, Throwable root) {
        return failure
                + (failure.getCause() != null ? ", caused by " + root : "")
                + Stream.of(root.getStackTrace())
                        .filter(frame -> frame.getClassName().startsWith(name))
                        .findFirst()
                        .map(frame -> " at " + frame)
                        .orElse("");
    }

    /** Returns the error for this setting. The text follows the name of the class. */
    public BadConfigException problem(String text) {
        return BadConfigException.of(origin, key + " = \"" + name + "\" " + text);
    }
}
