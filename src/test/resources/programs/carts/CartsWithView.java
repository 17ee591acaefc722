import io.balsa.coordination.Coordination;
import io.balsa.it.fixture.Waiting;
import io.balsa.pekko.Balsa;
import io.balsa.persistence.BalsaReadJournal;
import io.balsa.persistence.projection.BalsaProjection;
import java.nio.file.Files;
import java.util.*;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.projection.*;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;

/** The program of 2.0.0. It has also erased two entities, and its projection has counted 60 of the 120 tagged events in a view. */
public class CartsWithView extends Carts {
    @Override
    int entities() { return super.entities() + PLACES.size(); }

    /** {@code offsets.txt} lies beside the backup. */
    @Override
    public void checkRestored() throws Exception {
        folder = folder.getParent();
        check();
    }

    @Override
    public void check() throws Exception {
        super.check();
        ActorSystem system = systems.get(0);
        for (String place : PLACES) same("an erased entity", "@2", recover(system, "Erased|" + place));

        var stored = Coordination.of(Balsa.get(Adapter.toTyped(system))).map("view");
        same("the view", Optional.of("60"), stored.get("seen"));
        List<String> noted = Files.readAllLines(folder.resolve("offsets.txt"));
        String newest = byTag(system, offset(noted.get(119))).get(0).split(" ")[0];
        var source = EventSourcedProvider.<String>eventsByTag(Adapter.toTyped(system), BalsaReadJournal.IDENTIFIER, "carts");
        Adapter.spawnAnonymous(system, ProjectionBehavior.create(BalsaProjection.exactlyOnce(ProjectionId.of("seen", "all"), source, (view, envelope) -> {
            view.put("view/seen", "" + (Integer.parseInt(view.get("view/seen").orElseThrow()) + 1));
            view.put("view/offset", "" + ((Sequence) envelope.offset()).value());
        })));
        Waiting.await("the projection has reached the new event", () -> stored.get("offset").equals(Optional.of(newest)));
        same("each event is counted once", Optional.of("121"), stored.get("seen"));
    }
}
