package io.balsa.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.typed.Codec;
import io.balsa.typed.CodecTrials;
import io.balsa.typed.SharedValues;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A {@link SharedMap} whose values are records of the program; see {@link SharedMap#as(Class)}. Each method behaves
 * like the method of the same name there.
 *
 * <p>A read fails with an {@link IllegalStateException} that names the key when a stored string cannot be decoded. A
 * watch logs that exception instead of the change. A write throws an {@link IllegalArgumentException} when its value
 * would decode to a different value.
 *
 * <p>Several releases of a program may share a map. A read leaves out the fields that it does not know, and gives null,
 * an empty {@code Optional} or 0 for missing ones. It fails if a value both has an unknown field and lacks a primitive
 * one, which may have been renamed. Only the methods that take an expected value keep unknown fields; all other writes
 * overwrite the whole value.
 *
 * @param <V> the type of the values
 */
public final class TypedMap<V> {
    private final SharedMap texts;
    private final Codec<V> codec;

    /** A {@link SharedMap.Change} with a typed value. */
    public record Change<V>(String key, Optional<V> value, long index) {}

    TypedMap(SharedMap texts, Codec<V> codec) {
        this.texts = texts;
        this.codec = codec;
    }

    public Optional<V> get(String key) {
        return decode(key, texts.get(key));
    }

    public CompletionStage<Optional<V>> getAsync(String key) {
        return texts.getAsync(key).thenApply(text -> decode(key, text));
    }

    public Map<String, V> entries() {
        return decode(texts.entries());
    }

    public CompletionStage<Map<String, V>> entriesAsync() {
        return texts.entriesAsync().thenApply(this::decode);
    }

    public void put(String key, V value) {
        texts.put(key, encode(value));
    }

    public CompletionStage<Void> putAsync(String key, V value) {
        return texts.putAsync(key, encode(value));
    }

    public void put(String key, V value, Duration timeToLive) {
        texts.put(key, encode(value), timeToLive);
    }

    public CompletionStage<Void> putAsync(String key, V value, Duration timeToLive) {
        return texts.putAsync(key, encode(value), timeToLive);
    }

    public void putWhileAlive(String key, V value) {
        texts.putWhileAlive(key, encode(value));
    }

    public CompletionStage<Void> putWhileAliveAsync(String key, V value) {
        return texts.putWhileAliveAsync(key, encode(value));
    }

    public Registration register(String key, V value) {
        return texts.register(key, encode(value));
    }

    public CompletionStage<Registration> registerAsync(String key, V value) {
        return texts.registerAsync(key, encode(value));
    }

    /** Like {@link Registration#update}, but with a value of this map's type. */
    public void update(Registration registration, V value) {
        registration.update(encode(value));
    }

    public CompletionStage<Void> updateAsync(Registration registration, V value) {
        return registration.updateAsync(encode(value));
    }

    public boolean putIfAbsent(String key, V value) {
        return texts.putIfAbsent(key, encode(value));
    }

    public CompletionStage<Boolean> putIfAbsentAsync(String key, V value) {
        return texts.putIfAbsentAsync(key, encode(value));
    }

    /**
     * Replaces a value if it equals the expected one. It reads the stored text first, because another program may have
     * written the same value with different whitespace or more fields.
     *
     * <p>It keeps the unknown fields of the value itself, and of each nested object that it leaves unchanged in its
     * field, under its key, or in its list or set. It keeps none for a codec of your own.
     *
     * <p>The new value <b>never expires</b>, even if the old one would have expired; see {@link SharedMap#replace}.
     *
     * @throws IllegalStateException when it would lose a part of the stored value, which then stays as it is
     */
    public boolean replace(String key, V expected, V value) {
        return ifMeaning(key, expected, value, (found, text) -> texts.replace(key, found, text));
    }

    public CompletionStage<Boolean> replaceAsync(String key, V expected, V value) {
        return ifMeaningAsync(key, expected, value, (found, text) -> texts.replaceAsync(key, found, text));
    }

    /** Like {@link #replace}, but the new value expires when the old one would have. */
    public boolean replaceKeepingExpiry(String key, V expected, V value) {
        return ifMeaning(key, expected, value, (found, text) -> texts.replaceKeepingExpiry(key, found, text));
    }

    public CompletionStage<Boolean> replaceKeepingExpiryAsync(String key, V expected, V value) {
        return ifMeaningAsync(key, expected, value, (found, text) -> texts.replaceKeepingExpiryAsync(key, found, text));
    }

    /** Overwrites a value, as {@link #put} does, if the key has one. The new value keeps the old expiry. */
    public boolean replaceKeepingExpiry(String key, V value) {
        return texts.replaceKeepingExpiry(key, encode(value));
    }

    public CompletionStage<Boolean> replaceKeepingExpiryAsync(String key, V value) {
        return texts.replaceKeepingExpiryAsync(key, encode(value));
    }

    public boolean remove(String key) {
        return texts.remove(key);
    }

    public CompletionStage<Boolean> removeAsync(String key) {
        return texts.removeAsync(key);
    }

    public Watch watch(String key, Consumer<Change<V>> listener) {
        return texts.watch(key, decoding(listener));
    }

    public CompletionStage<Watch> watchAsync(String key, Consumer<Change<V>> listener) {
        return texts.watchAsync(key, decoding(listener));
    }

    public Watch watchAll(Consumer<Change<V>> listener) {
        return texts.watchAll(decoding(listener));
    }

    public CompletionStage<Watch> watchAllAsync(Consumer<Change<V>> listener) {
        return texts.watchAllAsync(decoding(listener));
    }

    /** Passes the stored text and its replacement to {@code write}, if that text means the expected value. */
    private boolean ifMeaning(String key, V expected, V value, BiFunction<String, String, Boolean> write) {
        Function<String, Optional<Boolean>> replacing = replacing(key, expected, value, write);
        return texts.get(key).flatMap(replacing).orElse(false);
    }

    private CompletionStage<Boolean> ifMeaningAsync(
            String key, V expected, V value, BiFunction<String, String, CompletionStage<Boolean>> write) {
        Function<String, Optional<CompletionStage<Boolean>>> replacing = replacing(key, expected, value, write);
        return texts.getAsync(key)
                .thenCompose(
                        stored -> stored.flatMap(replacing).orElseGet(() -> CompletableFuture.completedFuture(false)));
    }

    private <R> Function<String, Optional<R>> replacing(
            String key, V expected, V value, BiFunction<String, String, R> write) {
        String next = encode(value);
        String known = textOf(expected);
        return found -> textOf(decode(key, found)).equals(known)
                ? Optional.of(write.apply(found, replacement(key, found, known, next)))
                : Optional.empty();
    }

    private String replacement(String key, String found, String known, String next) {
        try {
            return SharedValues.replacement(codec, found, known, next);
        } catch (IOException loss) {
            throw new IllegalStateException(
                    "the value of the key \"" + key + "\" was not replaced, because " + loss.getMessage()
                            + ": replace it with a release that knows all of it, or overwrite it with put",
                    loss);
        }
    }

    private Consumer<SharedMap.Change> decoding(Consumer<Change<V>> listener) {
        Objects.requireNonNull(listener, "listener");
        return change ->
                listener.accept(new Change<>(change.key(), decode(change.key(), change.value()), change.index()));
    }

    private String encode(V value) {
        String text = textOf(value);
        CodecTrials.lossIfDoubtful(codec, value, text.getBytes(UTF_8), 0).ifPresent(loss -> {
            throw new IllegalArgumentException("not sent: " + loss
                    + "; use plain records and the types of java.time, and mark a field that is a cache as transient");
        });
        return text;
    }

    private String textOf(V value) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            codec.write(Objects.requireNonNull(value, "value"), out);
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(out.toByteArray())).toString();
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "cannot write a " + value.getClass().getName() + " as text in UTF-8", e);
        }
    }

    private Map<String, V> decode(Map<String, String> entries) {
        Map<String, V> values = new TreeMap<>();
        entries.forEach((key, text) -> values.put(key, decode(key, text)));
        return values;
    }

    private Optional<V> decode(String key, Optional<String> text) {
        return text.map(present -> decode(key, present));
    }

    private V decode(String key, String text) {
        try {
            return Optional.ofNullable(
                            SharedValues.checked(codec).read(new ByteArrayInputStream(KeyClient.bytes(text))))
                    .orElseThrow(() -> new IOException("it is null"));
        } catch (IOException e) {
            throw new IllegalStateException(
                    "the value of the key \"" + key + "\" is not of this map's type ("
                            + String.valueOf(e.getMessage()).lines().findFirst().orElse("")
                            + "): change the type, overwrite the value with put, or remove it",
                    e);
        }
    }
}
