package io.balsa.schedule;

import io.balsa.client.SessionLostException;
import io.balsa.coordination.Registration;
import io.balsa.coordination.SharedMap;
import java.time.Duration;

/**
 * A registered value is removed, or loses its session, and the program may close the registration while it is being
 * stored again. An open registration comes back, and a closed one stays away.
 */
final class RegistrationScenario {
    /** After this time a registration stores a removed value again. */
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Run run;
    private final FakeLeader leader = new FakeLeader();
    private final Program program = Program.of(leader);
    private final SharedMap map = program.shared().map("map");

    RegistrationScenario(Run run) {
        this.run = run;
    }

    void play() {
        Registration registration = map.register("key", "value");
        if (run.oneIn(2)) {
            map.remove("key");
            run.sleep(PAUSE.minusMillis(5));
        } else {
            loseSession();
        }
        if (run.oneIn(4)) {
            run.eventually(() -> map.get("key").isPresent(), "a registered value is stored again");
            run.saw("stored again");
        }
        run.pause(15);
        run.promptly("close", registration::close);
        run.check(map.get("key").isEmpty(), "close removes the value");
        run.sleep(PAUSE.multipliedBy(2));
        run.check(map.get("key").isEmpty(), "a closed registration is not stored again");
        program.close();
        leader.close();
    }

    private void loseSession() {
        leader.endSessions();
        try {
            map.putWhileAlive("other", "value");
        } catch (SessionLostException noticed) {
            run.saw("lost");
        }
    }
}
