package io.balsa.persistence.projection;

import java.util.Optional;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.StatusObserver;
import org.apache.pekko.projection.internal.AtLeastOnce;
import org.apache.pekko.projection.internal.HandlerStrategy;
import org.apache.pekko.projection.scaladsl.SourceProvider;
import org.apache.pekko.stream.RestartSettings;

/**
 * What a program has said about a projection. It has either a handler with effects, or that of a view.
 *
 * @param backoff empty for that of the configuration
 */
record Definition<O, E>(
        ProjectionId id,
        SourceProvider<O, E> source,
        Optional<HandlerStrategy> effects,
        Optional<View.Handler<E>> view,
        AtLeastOnce saving,
        StatusObserver<E> observer,
        Optional<RestartSettings> backoff,
        Optional<O> initialOffset) {

    Definition<O, E> with(AtLeastOnce other) {
        return new Definition<>(id, source, effects, view, other, observer, backoff, initialOffset);
    }

    Definition<O, E> with(StatusObserver<E> other) {
        return new Definition<>(id, source, effects, view, saving, other, backoff, initialOffset);
    }

    Definition<O, E> with(RestartSettings other) {
        return new Definition<>(id, source, effects, view, saving, observer, Optional.of(other), initialOffset);
    }

    Definition<O, E> beginningAt(O offset) {
        return new Definition<>(id, source, effects, view, saving, observer, backoff, Optional.of(offset));
    }
}
