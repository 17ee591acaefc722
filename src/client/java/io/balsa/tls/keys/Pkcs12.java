package io.balsa.tls.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.UnrecoverableKeyException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.regex.Pattern;

/** An open store in PKCS12 (RFC 7292). Its password is empty, or the one in {@code raft.tls.password-file}. */
final class Pkcs12 {
    /** A store is a sequence that begins with the version 3. The JDK also opens its older format JKS in its place. */
    private static final Pattern START =
            Pattern.compile("\\x30.{1,5}\\x02\\x01\\x03\\x30|\\xfe\\xed\\xfe\\xed", Pattern.DOTALL);

    private final KeyStore store;
    private final String password;

    private Pkcs12(KeyStore store, String password) {
        this.store = store;
        this.password = password;
    }

    static boolean isStore(byte[] bytes) {
        return START.matcher(new String(bytes, ISO_8859_1)).lookingAt();
    }

    /** Returns a store in memory, by which the JDK takes keys and authorities from other sources. */
    static KeyStore empty() throws GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try {
            store.load(null, null);
            return store;
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /**
     * Opens a store. Blanks around the password are usually an accident, so it is first tried without them. The empty
     * password is always tried, because one password file serves both the key store and the trust store.
     *
     * @throws UnusableFileException when the store does not open
     */
    static Pkcs12 open(TlsFile file, byte[] bytes, TlsFile passwordFile) throws GeneralSecurityException {
        String line = firstLine(passwordFile);
        boolean isWrongPassword = true;
        for (String password : new LinkedHashSet<>(List.of(line.strip(), line, ""))) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            try {
                store.load(new ByteArrayInputStream(bytes), password.toCharArray());
                return new Pkcs12(store, password);
            } catch (IOException refused) {
                isWrongPassword &= refused.getCause() instanceof UnrecoverableKeyException;
            }
        }
        if (isWrongPassword) {
            throw wrongPassword(file, passwordFile, line);
        }
        throw file.unusable(
                PemKey.fieldsOf(bytes).isPresent()
                        ? "is a PKCS12 store with an algorithm that Java lacks, or is damaged; " + conversion(file)
                        : "is a PKCS12 store that is cut off or damaged; copy it again");
    }

    KeyStore store() {
        return store;
    }

    char[] password() {
        return password.toCharArray();
    }

    /** Returns the advice for a store that OpenSSL can read and Java cannot. */
    static String conversion(TlsFile file) {
        return "convert it to PEM, readable only by this user: openssl pkcs12 -nodes -in '" + file.path()
                + "' -out plain.pem";
    }

    private static String firstLine(TlsFile file) {
        try {
            return file.isSet() ? TextFile.lines(file).stream().findFirst().orElse("") : "";
        } catch (IOException unread) {
            throw file.unreadable(unread);
        }
    }

    private static UnusableFileException wrongPassword(TlsFile file, TlsFile passwordFile, String password) {
        if (!passwordFile.isSet()) {
            return passwordFile.unusable("must name a file with the password of the PKCS12 store in " + file);
        } else if (password.isBlank()) {
            return passwordFile.unusable("is empty in its first line, which must be the password of " + file);
        }
        return file.unusable("does not open with the password in " + TlsFiles.PASSWORD_FILE);
    }
}
