package io.balsa.example;

import io.balsa.coordination.EventReader;
import io.balsa.example.WorkQueue.Dead;
import io.balsa.typed.TypedClient;
import java.util.function.Consumer;

final class DeadJobPager {
    private DeadJobPager() {}

    /** Reports each dead job, until the result is closed. */
    static EventReader start(TypedClient queue, Consumer<Dead> pager) {
        return EventReader.start(queue, "pager", Dead.class, event -> pager.accept(event.value()));
    }
}
