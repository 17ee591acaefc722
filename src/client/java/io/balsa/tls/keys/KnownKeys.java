package io.balsa.tls.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.SYNC;

import io.balsa.InternalApi;
import io.balsa.model.OwnerOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Pattern;

/**
 * Recognizes slips in a file of secrets or tokens. A key that is cut off, joined to another, mistyped or put in
 * capitals may still be a valid key, so the file alone cannot show the slip. But unlike a new key, it begins or ends
 * like one that was accepted before.
 *
 * <p>A node saves short hashes of its keys in its data folder, so that it also recognizes a slip after a restart.
 * Without that file it accepts every valid key. Any thread may use this class.
 */
@InternalApi
public final class KnownKeys {
    /** Hexadecimal, Base64 or a UUID. Other tokens may share a prefix on purpose, so all their text is compared. */
    private static final Pattern RANDOM = Pattern.compile("[A-Za-z0-9+/]{32,}=*|\\p{XDigit}{8}-[\\p{XDigit}-]{27}");

    private static final int COMPARED_CHARACTERS = 16;

    /** Enough to tell keys apart, and far too few to find a part of a key from its hash. */
    private static final int HASH_DIGITS = 7;

    private final Kind kind;
    private volatile List<Fingerprint> known = List.of();
    private volatile List<Fingerprint> saved = List.of();

    /** What a file holds. */
    public enum Kind {
        SECRET,
        TOKEN;

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        private String fileName() {
            return "known-" + word() + "s";
        }
    }

    /**
     * A key without its text. It is one line of the saved file.
     *
     * @param whole the hash of the key
     * @param length the number of characters in {@code head} and in {@code tail}
     * @param head the hash of the first characters, in lower case
     * @param tail the same for the last characters
     */
    private record Fingerprint(String whole, int length, String head, String tail) {
        static Fingerprint of(String key) {
            return of(key, RANDOM.matcher(key).matches() ? COMPARED_CHARACTERS : key.length());
        }

        static Fingerprint of(String key, int length) {
            String lower = key.toLowerCase(Locale.ROOT);
            return new Fingerprint(
                    hash(key), length, hash(lower.substring(0, length)), hash(lower.substring(key.length() - length)));
        }

        static Fingerprint parse(String line) {
            String[] words = line.split(" ", -1);
            return new Fingerprint(words[0], Integer.parseInt(words[1]), words[2], words[3]);
        }

        boolean resembles(String key) {
            if (key.length() < length) {
                return false;
            }
            Fingerprint other = of(key, length);
            return other.head.equals(head) || other.tail.equals(tail);
        }

        String line() {
            return whole + " " + length + " " + head + " " + tail;
        }
    }

    public KnownKeys(Kind kind) {
        this.kind = kind;
    }

    /** Takes the keys that a node has saved in this folder. Ignores a file that is missing or damaged. */
    public KnownKeys loadFrom(Path folder) {
        try {
            known = TextFile.lines(new TlsFile("raft.data-dir", folder.resolve(kind.fileName()))).stream()
                    .filter(line -> line.matches("\\w+ [1-9]\\d{0,8} \\w+ \\w+"))
                    .map(Fingerprint::parse)
                    .toList();
        } catch (IOException | UnusableFileException _) {
            known = List.of();
        }
        return this;
    }

    /** Saves the keys in an existing folder, if they have changed. Only one thread may call this method. */
    public void saveIn(Path folder) throws IOException {
        List<Fingerprint> newest = known;
        if (!newest.equals(saved)) {
            Path draft = folder.resolve(kind.fileName() + ".new");
            Files.deleteIfExists(draft);
            Files.createFile(draft, OwnerOnly.file());
            Files.write(draft, newest.stream().map(Fingerprint::line).toList(), SYNC);
            Files.move(draft, folder.resolve(kind.fileName()), ATOMIC_MOVE);
            saved = newest;
        }
    }

    /**
     * Replaces the known keys by those of a file.
     *
     * @param keys in ASCII, by the numbers of their lines
     * @throws UnusableFileException when a line is a slip
     */
    public synchronized void accept(TlsFile file, SortedMap<Integer, String> keys) {
        List<Fingerprint> found = keys.values().stream().map(Fingerprint::of).toList();
        Set<Fingerprint> before = Set.copyOf(known);
        Set<Fingerprint> after = Set.copyOf(found);
        // A further token harms no client, but a further secret may become the one that signs.
        List<Fingerprint> guarded = known.stream()
                .filter(old -> kind == Kind.SECRET || !after.contains(old))
                .toList();
        for (Map.Entry<Integer, String> line : keys.entrySet()) {
            String key = line.getValue();
            if (!before.contains(Fingerprint.of(key)) && guarded.stream().anyMatch(old -> old.resembles(key))) {
                throw file.unusable(slipIn(line.getKey()));
            }
        }
        known = found;
    }

    private String slipIn(int line) {
        return "has in line " + line + " an altered copy of a " + kind.word() + " that is in use: it is joined to"
                + " other text, cut off, mistyped, or in another case; restore it on a line of its own. If the line is"
                + " right, take it out for one reload; or delete " + kind.fileName()
                + " in the node's data folder, and restart";
    }

    private static String hash(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
            return HexFormat.of().formatHex(hash).substring(0, HASH_DIGITS);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible); // every Java has it
        }
    }
}
