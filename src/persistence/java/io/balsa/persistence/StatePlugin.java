package io.balsa.persistence;

import com.typesafe.config.Config;
import io.balsa.InternalApi;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.state.DurableStateStoreProvider;
import org.apache.pekko.persistence.state.javadsl.DurableStateStore;

/** The durable state store {@code pekko.persistence.balsa.state}. */
@InternalApi
public final class StatePlugin implements DurableStateStoreProvider {
    private final States states;
    private final Persistence persistence;

    public StatePlugin(ExtendedActorSystem system, Config settings, String path) {
        new Section(path, settings).requireUsable();
        this.states = new States(system);
        this.persistence = Persistence.get(system);
    }

    @Override
    public org.apache.pekko.persistence.state.scaladsl.DurableStateStore<Object> scaladslDurableStateStore() {
        return new ScalaStateStore(states, persistence);
    }

    @Override
    public DurableStateStore<Object> javadslDurableStateStore() {
        return new JavaStateStore(states, persistence);
    }
}
