package io.balsa.peers.run;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/** Slows the syncs and the packets of running nodes, by the programs in {@code src/peers/c}. */
public final class Delays {
    private static final Path FILE = Child.FOLDER.resolve("delays");
    private static final int HOSTS = 256;

    /** The {@code struct delays} of {@code delays.h}. */
    private final IntBuffer micros;

    public Delays() throws IOException {
        try (FileChannel file =
                FileChannel.open(Files.createFile(FILE), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            micros = file.map(FileChannel.MapMode.READ_WRITE, 0, (1L + HOSTS) * Integer.BYTES)
                    .order(ByteOrder.nativeOrder())
                    .asIntBuffer();
        }
    }

    /** Makes the process of this command obey the delays. */
    public static ProcessBuilder applyTo(ProcessBuilder command) {
        command.environment().put("DELAYS", FILE.toString());
        command.environment()
                .put("LD_PRELOAD", Child.FOLDER.resolve("slow-sync.so").toString());
        return command;
    }

    /** Routes each packet through the device that delays it, also on connections that are open. */
    public void begin() throws IOException, InterruptedException {
        new Child(
                        "slow-network",
                        applyTo(new ProcessBuilder(
                                Child.FOLDER.resolve("slow-network").toString())))
                .answer(Duration.ZERO);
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
