package io.balsa.peers.server;

import io.balsa.peers.run.Child;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Subject;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** ZooKeeper, with the lock of Curator. It pings twice in a tick, which gives it Balsa's heartbeat. */
final class ZooKeeperServers extends Servers {
    private static final String KEY = "/" + NAME;

    ZooKeeperServers(Subject subject) {
        super(subject, 3);
    }

    @Override
    protected ProcessBuilder command(Place place) throws IOException {
        Files.writeString(place.folder().resolve("myid"), Integer.toString(place.number()));
        List<String> settings = List.of(
                "tickTime=" + 2 * Place.HEARTBEAT,
                "initLimit=100",
                "syncLimit=25",
                "maxSessionTimeout=60000",
                "maxClientCnxns=0",
                "admin.enableServer=false",
                "dataDir=" + place.folder(),
                place.join(
                        "\n",
                        peer -> "server." + peer.number() + "=" + peer.address() + ":" + (peer.port() + 2) + ";"
                                + peer.clientAddress()));
        return subject()
                .java(
                        QuorumPeerMain.class,
                        Files.write(place.folder().resolve("zoo.cfg"), settings).toString());
    }

    @Override
    protected boolean leads(Place place) {
        try (Socket socket = new Socket()) {
            socket.setSoTimeout(5000);
            socket.connect(new InetSocketAddress(place.host(), place.clientPort()), 5000);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8).contains("Mode: leader");
        } catch (IOException notYet) {
            return false;
        }
    }

    @Override
    Servers.Client connect(Place place) throws Exception {
        CuratorFramework curator = CuratorFrameworkFactory.builder()
                .connectString(place.clientAddress())
                .ensembleTracker(false)
                .retryPolicy(new RetryNTimes(10, 500))
                .build();
        curator.start();
        if (curator.checkExists().forPath(KEY) == null) {
            curator.create().forPath(KEY);
        }
        return new ZooKeeperClient(curator, new InterProcessMutex(curator, KEY));
    }

    private record ZooKeeperClient(CuratorFramework curator, InterProcessMutex lock) implements Servers.Client {
        @Override
        public void acquireAndRelease() throws Exception {
            if (!lock.acquire(Child.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException("zookeeper does not grant the lock");
            }
            lock.release();
        }

        @Override
        public void write() throws Exception {
            curator.setData().forPath(KEY, VALUE.getBytes(StandardCharsets.UTF_8));
        }

        /** An event has no value, so the client reads it. */
        @Override
        public void watch(Runnable listener) throws Exception {
            ZooKeeper zooKeeper = curator.getZookeeperClient().getZooKeeper();
            Watcher reader = event -> {
                if (event.getType() == Watcher.Event.EventType.NodeDataChanged) {
                    zooKeeper.getData(KEY, false, (code, path, context, value, stat) -> listener.run(), null);
                }
            };
            zooKeeper.addWatch(KEY, reader, AddWatchMode.PERSISTENT);
        }
    }
}
