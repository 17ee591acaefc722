package io.balsa.role.replica;

import io.balsa.protocol.Hello;
import io.balsa.role.state.Node;
import io.balsa.role.time.Pace;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Counts the changes of this server's greeting. Mere indexes and sizes count with a delay, so that a write causes no
 * greetings.
 */
final class GreetingNumber {

    /** The delay, in hello intervals. */
    private static final int ROUNDS_FOR_FIGURES = 10;

    private final Node node;
    private Optional<Content> told = Optional.empty();
    private OptionalLong differsSince = OptionalLong.empty();
    private long number;

    private record Content(int priority, long history, Hello.Replica replica) {

        boolean isNewsAfter(Content before) {
            return priority != before.priority
                    || history != before.history
                    || !replica.withoutFigures().equals(before.replica.withoutFigures())
                    || replica.quotaOffer()
                            .flatMap(offer -> before.replica.quotaOffer().map(offer::isNewsAfter))
                            .orElse(false);
        }

        boolean hasFiguresOf(Content other) {
            return replica.appliedIndex() == other.replica.appliedIndex()
                    && replica.quotaOffer().equals(other.replica.quotaOffer());
        }
    }

    GreetingNumber(Node node) {
        this.node = node;
    }

    long of(int priority, Hello.Replica replica) {
        Content now = new Content(priority, node.history().fingerprint(), replica);
        if (told.map(now::isNewsAfter).orElse(true) || untilChange() == 0) {
            told = Optional.of(now);
            differsSince = OptionalLong.empty();
            number++;
        } else if (differsSince.isEmpty() && !now.hasFiguresOf(told.orElseThrow())) {
            differsSince = OptionalLong.of(node.clock().now());
        }
        return number;
    }

    /** Returns the nanoseconds until newer figures count. */
    long untilChange() {
        return differsSince.isEmpty()
                ? Pace.NEVER
                : node.clock()
                        .until(
                                node.clock().timing().hello().multipliedBy(ROUNDS_FOR_FIGURES),
                                differsSince.getAsLong());
    }
}
