package io.balsa.persistence.projection;

import io.balsa.coordination.Coordination;
import io.balsa.coordination.Registration;
import io.balsa.coordination.SharedMap;
import io.balsa.coordination.Transaction;
import io.balsa.pekko.Balsa;
import io.balsa.persistence.ApplicationThreads;
import io.balsa.persistence.projection.ProjectionRecord.Reached;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.internal.OffsetSerialization;

/** The keys of one projection. Methods that block must run {@link #apart}. */
final class OffsetStore<O> {
    static final String PROGRESS = "balsa-projections";

    /** Has a key for each running instance, whose value says whether it is failing. */
    static final String INSTANCES = "balsa-projection-instances";

    private static final Shared.Id SHARED = new Shared.Id();

    private final ProjectionId id;
    private final String name;
    private final Optional<O> initial;
    private final Coordination store;
    private final SharedMap progress;
    private final OffsetSerialization offsets;
    private final Executor ownThread;

    /** All projections of an actor system share one session, which ends with the connection. */
    private record Shared(Coordination store) implements Extension {
        static final class Id extends AbstractExtensionId<Shared> {
            @Override
            public Shared createExtension(ExtendedActorSystem system) {
                return new Shared(Coordination.of(Balsa.get(system)));
            }
        }
    }

    /** @param initial the offset of a projection that the store has never had */
    OffsetStore(ProjectionId id, Optional<O> initial, ActorSystem<?> system) {
        this.initial = initial;
        this.id = id;
        this.name = escaped(id.name()) + "/" + escaped(id.key());
        this.store = SHARED.get(system).store();
        this.progress = store.map(PROGRESS);
        this.offsets = new OffsetSerialization(system);
        this.ownThread = new ApplicationThreads(
                "balsa-projection", system.dynamicAccess().classLoader());
    }

    /** Keeps the ids a/b, c and a, b/c apart. */
    private static String escaped(String part) {
        return part.replace("%", "%25").replace("/", "%2F");
    }

    /** Runs code that may block. The stage fails with what the code has thrown. */
    <T> CompletionStage<T> apart(Supplier<T> code) {
        CompletableFuture<T> result = new CompletableFuture<>();
        ownThread.execute(() -> {
            try {
                result.complete(code.get());
            } catch (Throwable failure) {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    ProjectionId id() {
        return id;
    }

    String key() {
        return PROGRESS + "/" + name;
    }

    Optional<String> json() {
        return progress.get(name);
    }

    ProjectionRecord read() {
        return recordIn(json());
    }

    private ProjectionRecord recordIn(Optional<String> stored) {
        return stored.map(json -> ProjectionRecord.of(key(), json))
                .orElseGet(() ->
                        new ProjectionRecord(initial.map(offset -> reached(offset, Optional.empty())), false, ""));
    }

    /** Changes the progress, and returns its new JSON. */
    String update(UnaryOperator<ProjectionRecord> change) {
        while (true) {
            Optional<String> before = json();
            String next = change.apply(recordIn(before)).json();
            if (before.isPresent() ? progress.replace(name, before.get(), next) : progress.putIfAbsent(name, next)) {
                return next;
            }
        }
    }

    Registration register(String instance, String state) {
        return store.map(INSTANCES).register(instance, state);
    }

    boolean runs(String instance) {
        return store.map(INSTANCES).get(instance).isPresent();
    }

    Transaction transaction() {
        return store.transaction();
    }

    /** Reads a whole key, whose first slash ends the name of its map. */
    Optional<String> get(String key) {
        int slash = key.indexOf('/');
        return store.map(key.substring(0, slash)).get(key.substring(slash + 1));
    }

    /** @param createdAt the time of the envelope, if the offset is that of one */
    Reached reached(O offset, Optional<Long> createdAt) {
        if (!(offsets.toStorageRepresentation(id, offset, false) instanceof OffsetSerialization.SingleOffset single)) {
            throw new IllegalArgumentException("Balsa does not store a MergeableOffset: give " + id.id()
                    + " a source with one offset, such as a query of the journal");
        }
        long now = System.currentTimeMillis();
        return new Reached(single.offsetStr(), single.manifest(), now, createdAt.map(time -> Math.max(0, now - time)));
    }

    Optional<O> offsetOf(ProjectionRecord stored) {
        return stored.reached().map(at -> offsets.<O>fromStorageRepresentation(at.offset(), at.manifest()));
    }
}
