package io.balsa.schedule;

import io.balsa.dispatch.SharingScenario;
import io.balsa.http.tunnel.OutboxScenario;
import java.util.List;
import java.util.function.Function;

/** The scenarios of {@code bin/schedules.sh}. */
public final class Scenarios {
    public static final List<Scenario> ALL = List.of(
            new Scenario("requests", 100, run -> new RequestScenario(run)::play),
            new Scenario("sessions", 60, run -> new SessionScenario(run)::play),
            new Scenario("locks", 40, run -> new LockScenario(run)::play),
            new Scenario("elections", 40, run -> new ElectionScenario(run)::play),
            new Scenario("watches", 30, run -> new WatchScenario(run)::play),
            new Scenario("registrations", 15, run -> new RegistrationScenario(run)::play),
            new Scenario("tunnel", 25, run -> new TunnelScenario(run)::play),
            new Scenario("outbox", 50, run -> new OutboxScenario(run)::play),
            new Scenario("store", 60, run -> new StoreScenario(run)::play),
            new Scenario("sharing", 50, run -> new SharingScenario(run)::play));

    /** @param seeds how many run by default */
    public record Scenario(String name, int seeds, Function<Run, Run.Action> setUp) {}

    private Scenarios() {}
}
