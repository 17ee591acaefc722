package io.balsa.peers.run;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;

/** Slows the syncs and the packets of running nodes, by the programs in {@code src/peers/c}. */
public final class Delays {
    private static final Path FILE = Child.FOLDER.resolve("delays");
    private static final Path NETWORK = Child.FOLDER.resolve("slow-network");
    private static final Path SYNC = Child.FOLDER.resolve("slow-sync.so");
    private static final int HOSTS = 256;

    /** The {@code struct delays} of {@code delays.h}. */
    private final IntBuffer micros;

    /** Needs a C compiler. Only the nodes that start afterwards obey the delays. */
    public Delays() throws IOException, InterruptedException {
        compile("slow-network.c", "-o", NETWORK.toString());
        compile("slow-sync.c", "-shared", "-fPIC", "-o", SYNC.toString());
        try (FileChannel file =
                FileChannel.open(Files.createFile(FILE), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            micros = file.map(FileChannel.MapMode.READ_WRITE, 0, (1L + HOSTS) * Integer.BYTES)
                    .order(ByteOrder.nativeOrder())
                    .asIntBuffer();
        }
    }

    private static void compile(String source, String... options) throws IOException, InterruptedException {
        Path file = Path.of(System.getProperty("bench.home"), "src/peers/c", source);
        ProcessBuilder command = new ProcessBuilder("cc", "-O2", "-Wall", file.toString());
        command.command().addAll(List.of(options));
        new Child("cc", command).awaitSuccess();
    }

    /** Makes the process of this command obey the delays, if a suite has any. */
    public static ProcessBuilder applyTo(ProcessBuilder command) {
        if (Files.exists(FILE)) {
            command.environment().put("DELAYS", FILE.toString());
            command.environment().put("LD_PRELOAD", SYNC.toString());
        }
        return command;
    }

    /** Routes each packet through the device that delays it, also on connections that are open. */
    public void begin() throws IOException, InterruptedException {
        new Child("slow-network", applyTo(new ProcessBuilder(NETWORK.toString()))).answer(Duration.ZERO);
        Child.run("""
                cd /proc/sys/net/ipv4/conf
                echo 1 | tee all/route_localnet all/accept_local
                echo 0 | tee all/rp_filter slow/rp_filter
                ip link set slow up mtu 65000 txqueuelen 10000
                ip route add default dev slow table 1
                ip rule add pref 2 lookup local
                ip rule add pref 1 iif lo ipproto tcp lookup 1
                ip rule del pref 0
                """);
    }

    public void end() throws IOException, InterruptedException {
        Child.run("ip rule del pref 1");
    }

    public void set(Duration sync, Duration roundTrip) {
        micros.put(0, micros(sync));
        for (int host = 0; host < HOSTS; host++) {
            micros.put(1 + host, micros(roundTrip) / 2);
        }
    }

    /** Lengthens only the way to this node, because the source address of a packet does not say which node sent it. */
    public void setRoundTripTo(Place far, Duration roundTrip) {
        int wayBack = micros.get(1);
        micros.put(1 + far.lastByteOfHost(), micros(roundTrip) - wayBack);
    }

    private static int micros(Duration time) {
        return Math.toIntExact(time.toNanos() / 1000);
    }
}
