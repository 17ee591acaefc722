package io.balsa.example;

import io.balsa.coordination.Coordination;
import io.balsa.pekko.Balsa;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

public final class Starts {
    private Starts() {}

    public static void main(String[] args) {
        System.out.println(count(ActorSystem.create(Behaviors.empty(), "shop")));
    }

    public static String count(ActorSystem<?> system) {
        Balsa balsa = Balsa.get(system); // starts the node
        return "this is start " + Coordination.of(balsa).counter("starts").increment();
    }
}
