package io.balsa.sim.coordination;

import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Registration;
import io.balsa.coordination.SharedMap;
import io.balsa.sim.cluster.ApiProgram;
import io.balsa.sim.cluster.Cluster;
import java.time.Duration;
import java.util.Optional;

/**
 * A program with a {@link Registration}. Now and then it changes the value, or removes it behind the back of the
 * registration. After the faults the last confirmed value must be there, and after a close it must be gone.
 */
final class RegisteredProgram extends ApiProgram {
    private static final int LONGEST_PAUSE_MILLIS = 3000;
    private static final int LOOK_AGAIN_MILLIS = 100;
    private static final Duration LIMIT = Duration.ofSeconds(15);

    private final KeptSessions sessions;
    private final KeyChecks keys;
    private SharedMap map;
    private String confirmed = "";
    private long values;
    private boolean done;

    RegisteredProgram(String name, Cluster cluster, KeptSessions sessions, KeyChecks keys) {
        super(name, cluster);
        this.sessions = sessions;
        this.keys = keys;
    }

    @Override
    public boolean isDone() {
        return done;
    }

    @Override
    protected void run(Connection connection) {
        Coordination shared = Coordination.of(connection, Duration.ofMillis(1000 + random().nextInt(1000)));
        sessions.add(shared, process());
        map = shared.map(KeyChecks.MAP);
        register();
    }

    private void register() {
        String value = name() + "/" + ++values;
        call(
                "register",
                LIMIT,
                map.registerAsync(key(), value),
                registration -> onConfirmed(registration, value),
                failure -> process().after(LOOK_AGAIN_MILLIS, this::register));
    }

    private void onConfirmed(Registration registration, String value) {
        require(keys.timesStored(value) > 0, "A confirmed value was stored", value);
        countReturns();
        confirmed = value;
        later(registration);
    }

    private void later(Registration registration) {
        process().after(isClosing() ? 0 : random().nextInt(LONGEST_PAUSE_MILLIS), () -> next(registration));
    }

    private void next(Registration registration) {
        String value = name() + "/" + ++values;
        if (isClosing()) {
            closeWhenBack(registration);
        } else if (random().nextBoolean()) {
            call("remove", LIMIT, map.removeAsync(key()), any -> later(registration), any -> later(registration));
        } else {
            call(
                    "update",
                    LIMIT,
                    registration.updateAsync(value),
                    stored -> onConfirmed(registration, value),
                    failure -> later(registration));
        }
    }

    private void closeWhenBack(Registration registration) {
        if (!registration.isRegistered() || !stored().equals(Optional.of(confirmed))) {
            process().after(LOOK_AGAIN_MILLIS, () -> closeWhenBack(registration));
            return;
        }
        countReturns();
        call(
                "close",
                LIMIT,
                registration.closeAsync(),
                closed -> {
                    require(stored().isEmpty(), "A closed registration is gone", stored());
                    done = true;
                },
                failure -> require(false, "A close never fails", failure));
    }

    private void countReturns() {
        counts().add("registeredAgain", Math.max(0, keys.timesStored(confirmed) - 1));
    }

    private Optional<String> stored() {
        return keys.valueOf(KeyChecks.inMap(key()));
    }

    private String key() {
        return process().id().name();
    }
}
