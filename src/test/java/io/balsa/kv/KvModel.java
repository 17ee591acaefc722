package io.balsa.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.machine.SessionMachine.Origin;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** A key-value machine in its simplest form, with text keys and values. It keeps all changes. */
final class KvModel {
    private final TreeMap<String, String> pairs = new TreeMap<>();
    private final Map<String, Expiry> expiries = new HashMap<>();
    private final List<Event> events = new ArrayList<>();

    /** A change of a key. Without a value, it was removed. */
    record Event(long index, String key, Optional<String> value) {
        static Event of(KvReply.Change change) {
            return new Event(change.index(), text(change.key()), change.value().map(KvModel::text));
        }
    }

    private record Expiry(String key, long time, long session) {}

    /** Returns the pairs whose key fits. */
    Map<String, String> pairs(Predicate<String> key) {
        TreeMap<String, String> some = new TreeMap<>(pairs);
        some.keySet().removeIf(key.negate());
        return some;
    }

    /** Returns the changes after one index and up to another one, of the keys that fit. */
    List<Event> events(long after, long until, Predicate<String> key) {
        return events.stream()
                .filter(event -> event.index > after && event.index <= until && key.test(event.key))
                .toList();
    }

    void expire(long index, long now) {
        remove(index, expiry -> expiry.session == 0 && expiry.time <= now);
    }

    void endSession(long index, long session) {
        remove(index, expiry -> expiry.session == session);
    }

    void apply(Origin origin, KvCommand command) {
        if (command instanceof KvCommand.Transaction transaction) {
            boolean allowed = transaction.writes().stream().allMatch(write -> isAllowed(origin, write));
            boolean holds = transaction.conditions().stream()
                    .allMatch(each -> Objects.equals(pairs.get(text(each.key())), textOrNull(each.expected())));
            if (allowed && holds) {
                transaction.writes().forEach(write -> write(origin, write));
            }
        } else if (command instanceof KvCommand.CompareAndSet compare) {
            if (Objects.equals(pairs.get(text(compare.key())), textOrNull(compare.expected()))) {
                write(origin, new KvCommand.Put(compare.key(), compare.value()));
            }
        } else if (command instanceof KvCommand.Increment increment) {
            increment(origin.index(), text(increment.key()), increment.by());
        } else if (isAllowed(origin, command)) {
            write(origin, command);
        }
    }

    private boolean isAllowed(Origin origin, KvCommand write) {
        if (write instanceof KvCommand.PutKeepingExpiry) {
            return pairs.containsKey(text(write.key()));
        }
        return !(write instanceof KvCommand.PutExpiring put && put.ttlMillis() == 0 && origin.session() == 0);
    }

    private void write(Origin origin, KvCommand write) {
        String key = text(write.key());
        if (write instanceof KvCommand.PutKeepingExpiry put) {
            if (pairs.containsKey(key)) {
                store(origin.index(), key, text(put.value()));
            }
            return;
        }
        expiries.remove(key);
        if (write instanceof KvCommand.Put put) {
            store(origin.index(), key, text(put.value()));
        } else if (write instanceof KvCommand.PutExpiring put) {
            boolean timed = put.ttlMillis() > 0;
            expiries.put(key, new Expiry(key, origin.time() + put.ttlMillis(), timed ? 0 : origin.session()));
            store(origin.index(), key, text(put.value()));
        } else {
            remove(origin.index(), key);
        }
    }

    private void increment(long index, String key, long by) {
        String present = pairs.getOrDefault(key, "0");
        if (present.length() <= 20) {
            store(index, key, "" + (Long.parseLong(present) + by));
        }
    }

    private void store(long index, String key, String value) {
        pairs.put(key, value);
        events.add(new Event(index, key, Optional.of(value)));
    }

    private void remove(long index, String key) {
        if (pairs.remove(key) != null) {
            events.add(new Event(index, key, Optional.empty()));
        }
    }

    private void remove(long index, Predicate<Expiry> expired) {
        List<Expiry> all = expiries.values().stream()
                .filter(expired)
                .sorted(Comparator.comparingLong((Expiry expiry) -> expiry.session == 0 ? expiry.time : 0)
                        .thenComparing(Expiry::key))
                .toList();
        for (Expiry expiry : all) {
            expiries.remove(expiry.key);
            remove(index, expiry.key);
        }
    }

    static String text(byte[] bytes) {
        return new String(bytes, UTF_8);
    }

    private static String textOrNull(Optional<byte[]> bytes) {
        return bytes.map(KvModel::text).orElse(null);
    }
}
