package io.balsa.tls.keys;

import io.balsa.InternalApi;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The files that {@code raft.tls} names. The key and the certificate of a process are together in the key store, in a
 * file each, or made from the shared secret.
 */
@InternalApi
public record TlsFiles(
        TlsFile keyStore,
        TlsFile certificateFile,
        TlsFile keyFile,
        TlsFile trustStore,
        TlsFile passwordFile,
        TlsFile secretFile) {
    public static final String KEY_STORE = "raft.tls.key-store";
    static final String CERTIFICATE_FILE = "raft.tls.certificate-file";
    static final String KEY_FILE = "raft.tls.key-file";
    public static final String TRUST_STORE = "raft.tls.trust-store";
    public static final String PASSWORD_FILE = "raft.tls.password-file";

    /** The two ways to give a process its certificate, for messages. */
    public static final String OWN_SETTINGS = KEY_STORE + ", or " + CERTIFICATE_FILE + " with " + KEY_FILE;

    /** @param paths returns the value of a setting, which is an empty path if it is not set */
    public static TlsFiles of(Function<String, Path> paths) {
        Function<String, TlsFile> file = setting -> new TlsFile(setting, paths.apply(setting));
        return new TlsFiles(
                file.apply(KEY_STORE),
                file.apply(CERTIFICATE_FILE),
                file.apply(KEY_FILE),
                file.apply(TRUST_STORE),
                file.apply(PASSWORD_FILE),
                file.apply(SharedSecret.SETTING));
    }

    /** Returns the file that has the certificate of this process, or from which it is made. */
    public TlsFile own() {
        if (secretFile.isSet()) {
            return secretFile;
        }
        return certificateFile.isSet() ? certificateFile : keyStore;
    }

    boolean hasOwn() {
        return own().isSet() || keyFile.isSet();
    }

    public List<Path> paths() {
        return Stream.of(keyStore, certificateFile, keyFile, trustStore, passwordFile, secretFile)
                .filter(TlsFile::isSet)
                .map(TlsFile::path)
                .toList();
    }

    /** @throws UnusableFileException when a file of certificates is set beside the secret */
    void requireSecretAlone() {
        Stream.of(keyStore, certificateFile, keyFile, trustStore, passwordFile)
                .filter(TlsFile::isSet)
                .findFirst()
                .ifPresent(other -> {
                    throw secretFile.unusable("is set together with " + other
                            + "; a cluster uses either the secret or certificates, so remove one of the two");
                });
    }

    /** @throws UnusableFileException unless the key and the certificate are given in exactly one way */
    void requireOneWay() {
        if (keyStore.isSet() && (certificateFile.isSet() || keyFile.isSet())) {
            throw keyStore.unusable("is set together with " + (keyFile.isSet() ? keyFile : certificateFile)
                    + "; set only one way: " + OWN_SETTINGS);
        } else if (certificateFile.isSet() && !keyFile.isSet()) {
            throw certificateFile.unusable(
                    "needs " + KEY_FILE + " too; one file with key and certificate belongs in " + KEY_STORE);
        } else if (keyFile.isSet() && !certificateFile.isSet()) {
            throw keyFile.unusable(
                    "needs " + CERTIFICATE_FILE + " too; one file with key and certificate belongs in " + KEY_STORE);
        } else if (!hasOwn()) {
            throw keyStore.unusable("must name a file when TLS is on, unless " + CERTIFICATE_FILE + " and " + KEY_FILE
                    + " do, or " + SharedSecret.SETTING + TlsFile.MAKE);
        }
    }
}
