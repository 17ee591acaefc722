package io.balsa.example;

import io.balsa.coordination.SharedMap;
import java.util.Optional;
import java.util.function.UnaryOperator;

final class References {
    private References() {}

    static String alter(SharedMap map, String key, String initial, UnaryOperator<String> function) {
        while (true) {
            Optional<String> old = map.get(key);
            String next = function.apply(old.orElse(initial));
            if (old.isPresent() ? map.replace(key, old.get(), next) : map.putIfAbsent(key, next)) {
                return next;
            }
        }
    }
}
