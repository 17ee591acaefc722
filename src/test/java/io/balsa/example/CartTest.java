package io.balsa.example;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.coordination.Coordination;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import io.balsa.pekko.Balsa;
import io.balsa.persistence.Applications;
import io.balsa.persistence.BalsaReadJournal;
import io.balsa.persistence.projection.BalsaProjection;
import io.balsa.site.SitePages;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.ShardedDaemonProcess;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example of the page on persistence with the settings of that page. */
@Tag("long")
final class CartTest {
    @Test
    void cartsAndTheirViewContinueAfterARestart(@TempDir Path folder) throws Exception {
        assertThat(run(folder, "tea", Map.of("tea", "1"))).containsExactly("tea");
        assertThat(run(folder, "rice", Map.of("tea", "1", "rice", "1"))).containsExactly("tea", "rice");
    }

    private static List<String> run(Path folder, String item, Map<String, String> sales) throws Exception {
        String ofPage =
                SitePages.block("src/site/markdown/persistence.md", "hocon", 1).replace("com.shop", "io.balsa.example");
        ActorSystem<Void> system =
                Applications.start(folder, ConfigFactory.parseString("pekko.actor.provider = cluster\n" + ofPage));
        try (Coordination store = Coordination.of(Balsa.get(system))) {
            PekkoApplications.join(List.of(system));
            Cart.init(system);
            project(system);
            Cart.Items items = Waiting.join(ClusterSharding.get(system)
                    .entityRefFor(Cart.TYPE, "ann")
                    .<Cart.Items>ask(to -> new Cart.Add(item, to), Waiting.LIMIT));
            Waiting.await(
                    "the view has the item", () -> store.map("sales").get(item).isPresent());
            assertThat(store.map("sales").entries()).isEqualTo(sales);
            return items.names();
        } finally {
            PekkoApplications.stop(system);
        }
    }

    private static void project(ActorSystem<?> system) {
        // begin projection
        ShardedDaemonProcess.get(system).init(ProjectionBehavior.Command.class, "sales", 4, part -> {
            var events = EventSourcedProvider.<Cart.Added>eventsBySlices(
                    system, BalsaReadJournal.IDENTIFIER, "Cart", 256 * part, 256 * part + 255);
            var id = ProjectionId.of("sales", "part-" + part);
            return ProjectionBehavior.create(BalsaProjection.exactlyOnce(id, events, (view, envelope) -> {
                String key = "sales/" + envelope.event().item();
                long sold = view.get(key).map(Long::parseLong).orElse(0L);
                view.put(key, Long.toString(sold + 1));
            }));
        });
        // end projection
    }
}
