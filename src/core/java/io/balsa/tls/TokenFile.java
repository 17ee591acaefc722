package io.balsa.tls;

import io.balsa.InternalApi;
import io.balsa.threads.QueuedLogger;
import io.balsa.tls.keys.CertificateIdentity;
import io.balsa.tls.keys.KnownKeys;
import io.balsa.tls.keys.ReloadedFiles;
import io.balsa.tls.keys.TextFile;
import io.balsa.tls.keys.TlsFile;
import io.balsa.tls.keys.UnusableFileException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;

/**
 * The tokens by which HTTP clients authenticate. The file has one token on each line: {@code ROLE NAME TOKEN}. The
 * token is written as it is sent, or as {@code sha256:} and its hash in hexadecimal.
 */
@InternalApi
public final class TokenFile {
    /** The name that released versions log under. */
    private static final Logger LOG = QueuedLogger.of("io.balsa.http.access.Authenticator");

    private static final String KEY = "raft.http.token-file";
    private static final Pattern LINE = Pattern.compile("(admin|write|read)\\s+([A-Za-z0-9._-]{1,64})\\s+(\\S+)");
    private static final Pattern HASH = Pattern.compile("sha256:([0-9a-fA-F]{64})");

    /** A token that can be sent in a header (RFC 6750), and is too long to be guessed. */
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/-]{16,512}=*");

    private final List<Token> tokens;

    private record Token(CertificateIdentity owner, byte[] hash) {}

    private TokenFile(List<Token> tokens) {
        this.tokens = List.copyOf(tokens);
    }

    /**
     * Reads a file as the successor of one with the known tokens, and updates those.
     *
     * @throws UnusableFileException when the file is missing or unreadable, or a line is invalid. The message has the
     *     number of the line, but not its content
     */
    public static TokenFile read(Path file, KnownKeys known) {
        List<Token> tokens = new ArrayList<>();
        SortedMap<Integer, String> keys = new TreeMap<>();
        Map<String, Integer> lineOf = new HashMap<>();
        int number = 0;
        for (String line : lines(file)) {
            number++;
            if (!line.isBlank() && !line.strip().startsWith("#")) {
                Token token = token(file, number, line.strip());
                warnIfRepeated(file, number, lineOf.put(HexFormat.of().formatHex(token.hash()), number));
                tokens.add(token);
                keys.put(number, keyIn(line.strip()));
            }
        }
        if (tokens.isEmpty()) {
            throw new UnusableFileException(KEY, file, "holds no token; write lines of the form ROLE NAME TOKEN");
        }
        known.accept(new TlsFile(KEY, file), keys);
        return new TokenFile(tokens);
    }

    /**
     * Reads a file now, and again when it has changed.
     *
     * @throws UnusableFileException as {@link #read} does
     */
    public static ReloadedFiles<TokenFile> reloaded(Path file, Duration interval, KnownKeys known) {
        return new ReloadedFiles<>(interval, List.of(file), before -> {
            TokenFile tokens = read(file, known);
            before.ifPresent(old -> LOG.info("the tokens were reloaded"));
            return tokens;
        });
    }

    private static void warnIfRepeated(Path file, int line, Integer earlier) {
        if (earlier != null) {
            LOG.warn(
                    "{}:{} has no effect, because line {} gives the same token to its own role and name",
                    file,
                    earlier,
                    line);
        }
    }

    private static List<String> lines(Path file) {
        try {
            return TextFile.lines(new TlsFile(KEY, file));
        } catch (NoSuchFileException absent) {
            throw new UnusableFileException(
                    KEY, file, "is not there; write it with lines of the form ROLE NAME TOKEN, see security.md");
        } catch (IOException unreadable) {
            throw UnusableFileException.unreadable(KEY, file, unreadable);
        }
    }

    private static Token token(Path file, int number, String line) {
        Matcher words = LINE.matcher(line);
        if (!words.matches()) {
            String form = "has a line " + number + " that is not of the form ROLE NAME TOKEN: " + flawIn(line);
            throw new UnusableFileException(KEY, file, form);
        }
        CertificateIdentity owner = CertificateIdentity.of(words.group(1), words.group(2));
        Matcher hash = HASH.matcher(words.group(3));
        if (hash.matches()) {
            return new Token(owner, HexFormat.of().parseHex(hash.group(1)));
        }
        if (!TOKEN.matcher(words.group(3)).matches()) {
            String rule = "has a token in line " + number + " that is shorter than 16 letters or has others than"
                    + " A-Z a-z 0-9 . _ ~ + / - in it; openssl rand -hex 32 makes a good one";
            throw new UnusableFileException(KEY, file, rule);
        }
        return new Token(owner, hash(words.group(3)));
    }

    /** Returns the token or the hash of a valid line. The case of a hash does not matter. */
    private static String keyIn(String line) {
        String word = line.split("\\s+", -1)[2];
        Matcher hash = HASH.matcher(word);
        return hash.matches() ? hash.group(1).toLowerCase(Locale.ROOT) : word;
    }

    /** The text shows no word of the line, because any of them may be the token. */
    private static String flawIn(String line) {
        String[] words = line.split("\\s+", -1);
        if (words.length != 3) {
            return "it has " + words.length + (words.length == 1 ? " word" : " words")
                    + "; separate the three with blanks, and put a comment on a line of its own";
        }
        return words[0].matches("admin|write|read")
                ? "the name must be 1 to 64 letters, digits, dots, dashes or underscores"
                : "the role must be admin, write or read, in lower case";
    }

    /**
     * Returns the owner of a token. Takes the same time for right and wrong tokens, so that the time reveals nothing
     * about them.
     */
    public Optional<CertificateIdentity> owner(String token) {
        byte[] hash = hash(token);
        CertificateIdentity owner = null;
        for (Token known : tokens) {
            if (MessageDigest.isEqual(known.hash(), hash)) {
                owner = known.owner();
            }
        }
        return Optional.ofNullable(owner);
    }

    private static byte[] hash(String token) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible); // every Java has it
        }
    }
}
