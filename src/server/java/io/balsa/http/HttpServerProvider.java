package io.balsa.http;

import io.balsa.InternalApi;
import io.balsa.config.NodeConfig;
import io.balsa.http.monitoring.EventListener;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.node.HttpProvider;
import io.balsa.role.Environment;
import io.balsa.shard.LocalShards;

/** Gives a node its {@link HttpServer}. The core finds this class as a service, named in {@code META-INF/services}. */
@InternalApi
public final class HttpServerProvider implements HttpProvider {
    @Override
    public Prepared prepare(NodeConfig config, Environment environment, LocalShards shards) {
        EventListener listener = EventListener.of(config);
        boolean keyValues = NamedMachines.of(environment.machine()).main() instanceof KeyValueMachine;
        HttpServer.Setup setup = new HttpServer.Setup(config, environment.view(), listener, keyValues, shards);
        return new Prepared(listener::listen, server -> HttpServer.create(setup, server));
    }
}
