package io.balsa.peers.drivers;

import com.typesafe.config.ConfigFactory;
import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.client.LogSubscription;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.EventReader;
import io.balsa.coordination.Transaction;
import io.balsa.peers.interfaces.EchoMachine;
import io.balsa.peers.interfaces.EchoMachine.Fired;
import io.balsa.peers.interfaces.EchoMachine.Note;
import io.balsa.peers.interfaces.EchoMachine.Reply;
import io.balsa.peers.run.BalsaCluster;
import io.balsa.typed.Command;
import io.balsa.typed.TypedClient;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** The Java API, which is the same over Artery, over HTTP, and in Spring. */
class JavaDriver implements Driver {
    /** The state machine to which {@link Coordination} sends its puts. */
    private static final String KEYS = "balsa.keys";

    private final BalsaClient client;
    private final Coordination shared;
    private final TypedClient machine;
    private final TypedClient set;

    JavaDriver(BalsaClient client, Coordination shared) {
        this.client = client;
        this.shared = shared;
        this.machine = TypedClient.of(client.machine(EchoMachine.NAME));
        this.set = TypedClient.ofSet(client, EchoMachine.SET);
    }

    static JavaDriver open(String settings) {
        Connection connection = Connection.open(ConfigFactory.load(ConfigFactory.parseString(settings)));
        return new JavaDriver(connection, Coordination.of(connection));
    }

    /** Returns the index of a new entry. */
    final long newestIndex() {
        return client.submit(BalsaCluster.put(0, 1))
                .toCompletableFuture()
                .join()
                .index();
    }

    @Override
    public void put(String map, String key, String value) {
        shared.map(map).put(key, value);
    }

    @Override
    public String get(String map, String key) {
        return shared.map(map).get(key).orElseThrow();
    }

    @Override
    public boolean lock(String name) throws Exception {
        return shared.lock(name).acquire(WAIT).release().toCompletableFuture().get();
    }

    @Override
    public Reply send(Command<Reply> command, boolean toSet) {
        return (toSet ? set : machine).submit(command).toCompletableFuture().join();
    }

    @Override
    public Reply await(Fired query) {
        return machine.await(query, WAIT).toCompletableFuture().join();
    }

    @Override
    public Feed events() {
        Inbox inbox = new Inbox();
        return inbox.closedBy(EventReader.start(
                machine, READER, Note.class, event -> inbox.add(event.value().text()))::close);
    }

    @Override
    public boolean transact(String key, String expected, Map<String, String> writes) {
        Transaction transaction = shared.transaction().ifEquals(key, expected);
        for (Map.Entry<String, String> write : writes.entrySet()) {
            transaction = transaction.put(write.getKey(), write.getValue());
        }
        return transaction.commit();
    }

    @Override
    public int scan(String map) {
        return shared.map(map).entries().values().stream()
                .mapToInt(String::length)
                .sum();
    }

    @Override
    public Feed watch(String map, String key) {
        Inbox inbox = new Inbox();
        return inbox.closedBy(
                shared.map(map).watch(key, change -> change.value().ifPresent(inbox::add))::close);
    }

    @Override
    public Feed commands(long after) {
        LogSubscription subscription = client.machine(KEYS).subscribe(after + 1);
        return Inbox.polling(
                () -> subscription.next(WAIT).toCompletableFuture().get().stream()
                        .flatMap(entry -> entry.command().stream())
                        .map(command -> new String(command, StandardCharsets.ISO_8859_1))
                        .toList(),
                subscription::close);
    }
}
