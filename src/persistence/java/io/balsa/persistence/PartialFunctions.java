package io.balsa.persistence;

import java.util.function.Consumer;
import scala.PartialFunction;
import scala.runtime.AbstractPartialFunction;
import scala.runtime.BoxedUnit;

/** Creates what a classic actor receives with. Pekko's builder for that does not link with both Pekko 1 and 2. */
final class PartialFunctions {
    private PartialFunctions() {}

    static <T> PartialFunction<Object, BoxedUnit> of(Class<T> type, Consumer<T> handler) {
        return new AbstractPartialFunction<>() {
            @Override
            public boolean isDefinedAt(Object message) {
                return type.isInstance(message);
            }

            @Override
            public BoxedUnit apply(Object message) {
                handler.accept(type.cast(message));
                return BoxedUnit.UNIT;
            }
        };
    }
}
