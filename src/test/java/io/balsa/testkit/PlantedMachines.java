package io.balsa.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.machine.Freezable;
import io.balsa.machine.StateMachine;
import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.TypedMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Small machines as users write them, each with one mistake. A comment names the line that a report must name. */
final class PlantedMachines {
    private static final List<String> NAMES = List.of("ida", "bob", "cy", "dee");

    private PlantedMachines() {}

    public record Order(String customer, int amount) implements Command<String> {}

    public record Orders(long count, Map<String, String> receipts) {}

    static Order order(RandomGenerator random) {
        return new Order(name(random), random.nextInt(200));
    }

    static String name(RandomGenerator random) {
        return NAMES.get(random.nextInt(NAMES.size()));
    }

    static String putOrRemove(RandomGenerator random) {
        return name(random) + (random.nextInt(4) == 0 ? "" : "=" + random.nextInt(100));
    }

    /** A sound typed machine: keeps the last receipt of each customer. */
    static class Shop extends TypedMachine<Orders> {
        @Override
        protected Orders emptyState() {
            return new Orders(0, Map.of());
        }

        @Override
        protected Handlers<Orders> handlers() {
            return newHandlers().onCommand(Order.class, (state, order) -> {
                Map<String, String> receipts = new TreeMap<>(state.receipts());
                receipts.put(order.customer(), receipt(order));
                return Effect.persist(new Orders(state.count() + 1, receipts)).thenReply("thanks");
            });
        }

        String receipt(Order order) {
            return "paid " + order.amount();
        }
    }

    static final class Lottery extends Shop {
        private final Random random = new Random();

        @Override
        String receipt(Order order) {
            return random.nextInt(10) == 0 ? "free" : "paid"; // Lottery
        }
    }

    static final class UniqueReceipts extends Shop {
        @Override
        String receipt(Order order) {
            return UUID.randomUUID().toString(); // UniqueReceipts
        }
    }

    static final class HashedReceipts extends Shop {
        @Override
        String receipt(Order order) {
            return "no. " + System.identityHashCode(order); // HashedReceipts
        }
    }

    static final class NumberedReceipts extends Shop {
        private static final AtomicLong NUMBERS = new AtomicLong();

        @Override
        String receipt(Order order) {
            return "no. " + NUMBERS.incrementAndGet(); // NumberedReceipts
        }
    }

    /** Keeps a number beside its state. */
    static final class Discounts extends Shop {
        private int orders;

        @Override
        String receipt(Order order) {
            return ++orders % 3 == 0 ? "discount" : "full price";
        }
    }

    /** Fails on one command in 200. */
    static final class Instalments extends Shop {
        @Override
        String receipt(Order order) {
            return 1000 / order.amount() + " instalments"; // Instalments
        }
    }

    /** The next release of {@link Shop}, with the same version. */
    static final class ShopWithFee extends Shop {
        @Override
        String receipt(Order order) {
            return "paid " + (order.amount() > 150 ? order.amount() + 1 : order.amount());
        }
    }

    /** A sound machine on bytes: {@code key=value} puts, and {@code key} removes or asks. */
    static class Table implements StateMachine {
        final Map<String, String> entries = new TreeMap<>();

        @Override
        public byte[] apply(long index, byte[] command) {
            String[] words = new String(command, UTF_8).split("=", 2);
            entries.compute(words[0], (key, before) -> words.length == 1 ? null : stored(key, words[1]));
            return new byte[0];
        }

        String stored(String key, String value) {
            return value;
        }

        @Override
        public byte[] query(byte[] query) {
            return entries.getOrDefault(new String(query, UTF_8), "").getBytes(UTF_8);
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            write(entries, out);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            Map<String, String> saved = read(in);
            entries.clear();
            entries.putAll(saved);
        }

        static void write(Map<String, String> entries, OutputStream out) throws IOException {
            DataOutputStream data = new DataOutputStream(out);
            data.writeInt(entries.size());
            for (Map.Entry<String, String> entry : entries.entrySet()) {
                data.writeUTF(entry.getKey());
                data.writeUTF(entry.getValue());
            }
        }

        static Map<String, String> read(InputStream in) throws IOException {
            DataInputStream data = new DataInputStream(in);
            Map<String, String> saved = new TreeMap<>();
            for (int left = data.readInt(); left > 0; left--) {
                saved.put(data.readUTF(), data.readUTF());
            }
            return saved;
        }
    }

    /** A clock that moves once a year is the hardest to find. */
    static final class Dated extends Table {
        @Override
        String stored(String key, String value) {
            return value + " in " + LocalDate.now(ZoneOffset.UTC).getYear(); // Dated
        }
    }

    /** Only the first element shows the order. */
    static final class AnyWarehouse extends Table {
        @Override
        String stored(String key, String value) {
            return Set.of("north", "south", "west").iterator().next(); // AnyWarehouse
        }
    }

    /** Two elements have the same order in every second JVM. */
    static final class Flagged extends Table {
        enum Flag {
            NEW,
            PAID
        }

        @Override
        String stored(String key, String value) {
            return new HashSet<>(List.of(Flag.NEW, Flag.PAID)).toString(); // Flagged
        }
    }

    static final class Capitals extends Table {
        @Override
        String stored(String key, String value) {
            return key.toUpperCase(Locale.getDefault()); // Capitals
        }
    }

    static final class Merging extends Table {
        @Override
        public void restore(InputStream in) throws IOException {
            entries.putAll(read(in));
        }
    }

    static final class Defaulting extends Table {
        @Override
        public byte[] query(byte[] query) {
            return entries.computeIfAbsent(new String(query, UTF_8), key -> "0").getBytes(UTF_8);
        }
    }

    static final class NeverCopied extends Table implements Freezable {
        @Override
        public Consumer<OutputStream> freeze() {
            return out -> {
                try {
                    write(entries, out);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            };
        }
    }
}
