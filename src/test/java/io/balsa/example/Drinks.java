package io.balsa.example;

import io.balsa.pekko.Balsa;
import io.balsa.pekko.KeyValueActor;
import io.balsa.pekko.KeyValueActor.Get;
import io.balsa.pekko.KeyValueActor.Put;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

public final class Drinks {
    private Drinks() {}

    public static CompletionStage<Optional<String>> putAndGet(ActorSystem<?> system, Duration timeout) {
        ActorRef<KeyValueActor.Request> store = Balsa.get(system).keyValues();
        CompletionStage<Done> stored =
                AskPattern.askWithStatus(store, to -> new Put("drink", "tea", to), timeout, system.scheduler());
        return stored.thenCompose(
                done -> AskPattern.askWithStatus(store, to -> new Get("drink", to), timeout, system.scheduler()));
    }
}
