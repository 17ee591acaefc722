package io.balsa.tls.keys;

import io.balsa.InternalApi;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The file of {@code raft.tls.secret-file}. Each line is a secret, from which every holder derives the same {@link
 * SecretAuthority}. The first authority signs the certificate of this process, and all are trusted, so that a secret
 * can be rotated. No message shows a line of the file.
 */
@InternalApi
public final class SharedSecret {
    /** The setting that names the file. */
    public static final String SETTING = "raft.tls.secret-file";

    private static final String MAKE = "create a secret with bin/certs.sh secret FILE,"
            + " or with (umask 077; openssl rand -hex 32 >FILE), and copy it to all nodes and clients";

    private static final int BYTES = 32;
    private static final int MOST_SECRETS = 8;

    /** Random bytes have fewer different values less than once in a billion times. */
    private static final int FEWEST_VALUES = 18;

    private final List<SecretAuthority> authorities;

    private SharedSecret(List<SecretAuthority> authorities) {
        this.authorities = authorities;
    }

    /**
     * Writes a new secret that only the owner of the file can read, unless the file exists. Other processes never see a
     * part of it. The folder must exist.
     */
    public static void createIfMissing(Path file) throws IOException {
        if (Files.exists(file)) {
            return;
        }
        byte[] secret = new byte[BYTES];
        new SecureRandom().nextBytes(secret);
        Path draft = Files.createTempFile(file.toAbsolutePath().getParent(), ".secret", ".new");
        try {
            Files.writeString(
                    draft, HexFormat.of().formatHex(secret) + "\n", StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            publish(draft, file);
        } catch (FileAlreadyExistsException faster) {
            // Another process has created the file, and its secret counts.
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** Unlike a move, a link cannot replace a file that appears at the same moment. Some file systems have no links. */
    private static void publish(Path draft, Path file) throws IOException {
        try {
            Files.createLink(file, draft);
        } catch (UnsupportedOperationException | FileSystemException noLink) {
            Files.move(draft, file);
        }
    }

    /**
     * Returns the certificates of the file's authorities in PEM. They are public, and the same at every call.
     *
     * @throws UnusableFileException when the file cannot be used
     */
    public static String authoritiesInPem(Path file) throws CertificateEncodingException {
        StringBuilder pem = new StringBuilder();
        for (X509Certificate authority : of(secrets(new TlsFile(SETTING, file))).certificates()) {
            pem.append("-----BEGIN CERTIFICATE-----\n")
                    .append(Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(authority.getEncoded()))
                    .append("\n-----END CERTIFICATE-----\n");
        }
        return pem.toString();
    }

    /** @throws UnusableFileException when the file cannot be used, or is not the only source of keys */
    public static SharedSecret read(TlsFiles files) {
        files.requireSecretAlone();
        return of(secrets(files.secretFile()));
    }

    /** Reads the file as the successor of one with the known secrets, and updates those. */
    static SharedSecret read(TlsFiles files, KnownKeys known) {
        files.requireSecretAlone();
        SortedMap<Integer, String> secrets = secrets(files.secretFile());
        known.accept(files.secretFile(), secrets);
        return of(secrets);
    }

    private static SharedSecret of(SortedMap<Integer, String> secrets) {
        return new SharedSecret(secrets.values().stream()
                .map(secret -> new SecretAuthority(secret.getBytes(StandardCharsets.US_ASCII)))
                .toList());
    }

    /** Returns the secrets by the numbers of their lines. */
    private static SortedMap<Integer, String> secrets(TlsFile file) {
        List<String> lines = lines(file);
        SortedMap<Integer, String> secrets = new TreeMap<>();
        for (int index = 0; index < lines.size(); index++) {
            String line = lines.get(index).strip();
            if (isRandom(decode(line))) {
                secrets.put(index + 1, line);
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                throw file.unusable("has a weak secret in line " + (index + 1) + ": a secret is 32 random bytes, as 64"
                        + " hexadecimal digits or 44 characters of Base64, and never a password; " + MAKE);
            }
        }
        if (secrets.isEmpty()) {
            throw file.unusable("holds no secret; " + MAKE);
        } else if (secrets.size() > MOST_SECRETS) {
            throw file.unusable("holds more than " + MOST_SECRETS + " secrets; remove those that are no longer used");
        }
        return secrets;
    }

    private static List<String> lines(TlsFile file) {
        try {
            return TextFile.lines(file);
        } catch (NoSuchFileException absent) {
            if (decode(file.path().toString().strip()).length > 0) {
                throw new UnusableFileException(SETTING, "***", "is a secret; name the file that holds it instead");
            }
            throw file.unusable("is not there; copy the file of the cluster here. For a new cluster, " + MAKE);
        } catch (IOException unread) {
            throw file.unreadable(unread);
        }
    }

    /** Returns no bytes for a line in another form. */
    private static byte[] decode(String line) {
        if (line.matches("\\p{XDigit}{64,}") && line.length() % 2 == 0) {
            return HexFormat.of().parseHex(line);
        }
        return line.matches("[A-Za-z0-9+/]{43}=") ? Base64.getDecoder().decode(line) : new byte[0];
    }

    /**
     * Recognizes repetitions and encoded text. Any process that connects to a node sees a certificate, against which it
     * can test guesses offline.
     */
    private static boolean isRandom(byte... bytes) {
        int[] values = IntStream.range(0, bytes.length)
                .map(index -> bytes[index])
                .distinct()
                .toArray();
        return values.length >= FEWEST_VALUES && IntStream.of(values).anyMatch(value -> value < 0);
    }

    /** Returns the holder's key, with a certificate from the first secret. */
    OwnKey issue(SecretHolder holder) {
        return authorities.get(0).issue(holder);
    }

    public X509ExtendedTrustManager trust() {
        return new SecretTrustManager(Authorities.of(certificates()));
    }

    private List<X509Certificate> certificates() {
        return authorities.stream().map(SecretAuthority::certificate).toList();
    }
}
