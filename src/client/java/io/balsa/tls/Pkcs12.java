package io.balsa.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.regex.Pattern;

/** Opens stores in PKCS12 (RFC 7292), with the password in {@code raft.tls.password-file}. */
final class Pkcs12 {
    /** A store is a sequence that begins with the version 3. The JDK also opens its older format JKS in its place. */
    private static final Pattern START =
            Pattern.compile("\\x30.{1,5}\\x02\\x01\\x03\\x30|\\xfe\\xed\\xfe\\xed", Pattern.DOTALL);

    private Pkcs12() {}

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

    static char[] password(TlsFile file, TlsFile store) {
        if (!file.isSet()) {
            throw file.unusable("must name a file with the password of the PKCS12 store in " + store);
        }
        try {
            List<String> lines = TextFile.lines(file.path());
            if (lines.isEmpty() || lines.get(0).isBlank()) {
                throw file.unusable("is empty; its first line is the password of both stores");
            }
            return lines.get(0).strip().toCharArray();
        } catch (IOException unread) {
            throw file.unreadable(unread);
        }
    }

    static KeyStore open(TlsFile file, byte[] bytes, char[] password) throws GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try {
            store.load(new ByteArrayInputStream(bytes), password);
            return store;
        } catch (IOException wrong) {
            throw file.unusable(
                    wrong.getCause() instanceof GeneralSecurityException
                            ? "does not open with the password in " + TlsFiles.PASSWORD_FILE
                            : "is a PKCS12 store that is cut off or damaged; copy it again");
        }
    }
}
