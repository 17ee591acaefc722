package io.balsa.it.testkit;

import io.balsa.coordination.Coordination;
import io.balsa.testkit.TestCluster;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.LogManager;

/** Uses clusters in a process of its own, and prints the threads, hooks, files and ports that they leave. */
final class LeakProgram {
    private LeakProgram() {}

    public static void main(String... args) throws Exception {
        System.out.println("JUnit: " + (ClassLoader.getSystemResource("org/junit/jupiter/api/Test.class") != null));
        LogManager.getLogManager().reset(); // the JDK registers a hook at the first use of its logging
        Set<Thread> before = threadsAndHooks();
        AtomicInteger starts = new AtomicInteger();
        try {
            TestCluster.start(() -> starts.incrementAndGet() < 3 ? new FailingMachine() : null);
        } catch (NullPointerException ofTheThirdNode) {
            System.out.println("failed start left " + left(before, List.of()));
        }
        List<String> addresses = new ArrayList<>();
        try (TestCluster cluster = TestCluster.start(FailingMachine::new)) {
            cluster.nodes().forEach(node -> addresses.add(node.address()));
            Coordination.of(cluster.newClient()).lock("never released").acquire(Duration.ofMinutes(1));
            cluster.followers().get(0).crash();
            cluster.leader().isolate();
            Thread.currentThread().interrupt();
        }
        System.out.println("interrupted: " + Thread.interrupted());
        System.out.println("close left " + left(before, addresses));
        System.out.println("done");
        Thread.sleep(Duration.ofMinutes(2).toMillis()); // the test reads the output of a running process, and ends it
    }

    private static List<String> left(Set<Thread> before, List<String> addresses) throws Exception {
        List<String> left = new ArrayList<>(List.of(new File(System.getProperty("java.io.tmpdir")).list()));
        addresses.stream().filter(address -> !isFree(address)).forEach(left::add);
        Set<Thread> added = threadsAndHooks();
        added.removeAll(before);
        for (Thread thread : added) {
            thread.join(Duration.ofSeconds(2).toMillis());
        }
        added.retainAll(threadsAndHooks());
        added.forEach(thread -> left.add(thread.getName()));
        return left;
    }

    private static Set<Thread> threadsAndHooks() throws ReflectiveOperationException {
        Field hooks = Class.forName("java.lang.ApplicationShutdownHooks").getDeclaredField("hooks");
        hooks.setAccessible(true);
        Set<Thread> threads = new HashSet<>(Thread.getAllStackTraces().keySet());
        ((Map<?, ?>) hooks.get(null)).keySet().forEach(hook -> threads.add((Thread) hook));
        return threads;
    }

    private static boolean isFree(String address) {
        String[] parts = address.split(":", -1);
        InetSocketAddress port = new InetSocketAddress(parts[0], Integer.parseInt(parts[1]));
        try (DatagramSocket mark = new DatagramSocket(port);
                ServerSocket server = new ServerSocket(port.getPort(), 1, port.getAddress())) {
            return mark.isBound() && server.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }
}
