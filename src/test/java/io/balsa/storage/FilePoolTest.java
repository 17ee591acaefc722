package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The check of a file whose read fails. On a real disk, an interrupt closes the file that is being read. */
final class FilePoolTest {
    @TempDir
    private Path folder;

    @Test
    void anInterruptWhileAFileIsReadIsNoDamage() throws IOException {
        Files.write(Files.createDirectory(folder.resolve("engine")).resolve("table"), new byte[100]);
        FilePool sound = new FilePool(new FileDisk(folder));
        StoreFile file = sound.describe("engine", "table");
        sound.add("engine", file, true);
        FilePool interrupted =
                new FilePool(beforeReads(Disk.class, new FileDisk(folder), Thread.currentThread()::interrupt));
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

    @Test
    void eachFileThatCannotBeReadIsReportedOnce() throws IOException {
        SnapshotFolder snapshots = new SnapshotFolder();
        List<StoreFile> files = snapshots.publish(10, 1, 2);
        FilePool pool = new FilePool(beforeReads(Disk.class, snapshots.disk, () -> {
            throw new IOException("Input/output error");
        }));
        List<StoreFile> damaged = new ArrayList<>();
        pool.onDamage((one, how) -> damaged.add(one));

        files.forEach(file -> assertThatThrownBy(() -> pool.checkOneOf(files)).isInstanceOf(CorruptionException.class));

        assertThat(damaged).isEqualTo(files);
        assertThat(pool.checkOneOf(files)).isEmpty();
    }

    /** It would stay over each restart, and end the node at each attempt to go on with it. */
    @Test
    void aReceivedPartThatCannotBeReadIsSentAgain() throws IOException {
        SnapshotFolder leader = new SnapshotFolder();
        SnapshotFolder follower = new SnapshotFolder();
        StoreFile file = leader.publish(10, 1).get(0);
        try (Disk.File part = follower.disk.open(FilePool.nameOf(file) + FilePool.PART)) {
            part.write(ByteBuffer.wrap(SnapshotFolder.content(1), 0, 150), 0);
        }
        AtomicBoolean badSector = new AtomicBoolean(true);
        Executable fault = () -> {
            if (badSector.getAndSet(false)) {
                throw new IOException("Input/output error");
            }
        };
        follower.store = new SnapshotStore(beforeReads(Disk.class, follower.disk, fault), "demo", "main");

        follower.receive(leader, 10, 50);

        assertThat(badSector).isFalse();
        follower.checkNewest(10, 1);
    }

    private static <T> T beforeReads(Class<T> type, T real, Executable fault) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, args) -> call(real, method, args, fault)));
    }

    private static Object call(Object real, Method method, Object[] args, Executable fault) throws Throwable {
        if (method.getName().matches("read.*|rewrite")) {
            fault.execute();
        }
        try {
            Object result = method.invoke(real, args);
            return result instanceof Disk.File file ? beforeReads(Disk.File.class, file, fault) : result;
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
