package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The check of a file on a real disk, where an interrupt closes the file that is being read. */
final class FilePoolTest {
    @TempDir
    private Path folder;

    @Test
    void anInterruptWhileAFileIsReadIsNoDamage() throws IOException {
        Files.write(Files.createDirectory(folder.resolve("engine")).resolve("table"), new byte[100]);
        FilePool sound = new FilePool(new FileDisk(folder));
        StoreFile file = sound.describe("engine", "table");
        sound.add("engine", file, true);
        FilePool interrupted = new FilePool(interruptingReads(Disk.class, new FileDisk(folder)));
        List<StoreFile> damaged = new ArrayList<>();
        interrupted.onDamage((one, how) -> damaged.add(one));

        try {
            assertThatThrownBy(() -> interrupted.check(file)).isInstanceOf(ClosedByInterruptException.class);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }

        assertThat(damaged).isEmpty();
        assertThat(sound.isIntact(file)).isTrue();
    }

    private static <T> T interruptingReads(Class<T> type, T real) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> call(real, method, args)));
    }

    private static Object call(Object real, Method method, Object[] args) throws Throwable {
        if (method.getName().startsWith("read")) {
            Thread.currentThread().interrupt();
        }
        try {
            Object result = method.invoke(real, args);
            return result instanceof Disk.File file ? interruptingReads(Disk.File.class, file) : result;
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
