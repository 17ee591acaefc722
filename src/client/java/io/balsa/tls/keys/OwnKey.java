package io.balsa.tls.keys;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;

/**
 * The private key of this process with its certificate, from PEM or PKCS12.
 *
 * @param chain the certificate of the key, and then each one's issuer as far as the file has them
 * @param isPem whether the key comes from PEM
 * @param isOnlyKey whether the file has no other key, which a handshake might choose instead
 */
record OwnKey(List<KeyManager> managers, List<X509Certificate> chain, boolean isPem, boolean isOnlyKey) {
    private static final Comparator<X509Certificate> LATEST_END_FIRST =
            Comparator.comparing((X509Certificate one) -> one.getNotAfter().toInstant(), Comparator.reverseOrder());

    /** @throws UnusableFileException when one of the files cannot be used, or they do not fit each other */
    static OwnKey read(TlsFiles files) {
        files.requireOneWay();
        TlsFile file = files.own();
        byte[] bytes = file.bytes();
        try {
            return files.keyStore().isSet() && Pkcs12.isStore(bytes)
                    ? ofStore(files, bytes)
                    : ofPem(files, new PemFile(file, bytes));
        } catch (GeneralSecurityException unusable) {
            throw file.unusable("cannot be used: " + unusable.getMessage());
        }
    }

    private static OwnKey ofStore(TlsFiles files, byte[] bytes) throws GeneralSecurityException {
        TlsFile file = files.keyStore();
        Pkcs12 opened = Pkcs12.open(file, bytes, files.passwordFile());
        try {
            KeyStore store = opened.store();
            return new OwnKey(managers(store, opened.password()), firstChain(file, store), false, hasOneKey(store));
        } catch (UnrecoverableKeyException locked) {
            throw file.unusable("holds a key that does not open with the password in " + TlsFiles.PASSWORD_FILE
                    + ", or has a cipher that Java lacks; correct the password, or " + Pkcs12.conversion(file));
        }
    }

    private static List<X509Certificate> firstChain(TlsFile file, KeyStore store) throws GeneralSecurityException {
        for (String alias : Collections.list(store.aliases())) {
            if (store.isKeyEntry(alias) && store.getCertificateChain(alias) != null) {
                return Arrays.stream(store.getCertificateChain(alias))
                        .map(X509Certificate.class::cast)
                        .toList();
            }
        }
        throw file.unusable("holds no key with a certificate; a store from openssl pkcs12 needs -inkey, not -nokeys"
                + " or -keypbe NONE" + TlsFile.MAKE);
    }

    /** The certificates may come in any order, so the key tells which one is that of this process. */
    private static OwnKey ofPem(TlsFiles files, PemFile pem) throws GeneralSecurityException {
        List<X509Certificate> all =
                pem.certificates().stream().sorted(LATEST_END_FIRST).toList();
        TlsFile keyFile = files.keyFile();
        PemKey key = (keyFile.isSet() ? new PemFile(keyFile, keyFile.bytes()) : pem).key();
        for (X509Certificate certificate : all) {
            Optional<PrivateKey> fitting = key.fitting(certificate.getPublicKey());
            if (fitting.isPresent()) {
                return of(fitting.get(), chainOf(certificate, all));
            }
        }
        throw files.own()
                .unusable("holds no certificate that fits the private key in " + (keyFile.isSet() ? keyFile : "it")
                        + "; use the key and the certificate that were issued together, and in a renewal replace both");
    }

    static OwnKey of(PrivateKey key, List<X509Certificate> chain) throws GeneralSecurityException {
        char[] password = "only in memory".toCharArray();
        KeyStore store = Pkcs12.empty();
        store.setKeyEntry("key", key, password, chain.toArray(X509Certificate[]::new));
        return new OwnKey(managers(store, password), chain, true, true);
    }

    /** Of two copies of an authority, the chain takes the one that another has signed, which leads further. */
    private static List<X509Certificate> chainOf(X509Certificate own, List<X509Certificate> all) {
        List<X509Certificate> chain = new ArrayList<>();
        Optional<X509Certificate> next = Optional.of(own);
        while (next.isPresent()) {
            X509Certificate last = next.get();
            chain.add(last);
            next = all.stream()
                    .filter(other -> !chain.contains(other) && !hasSigned(last, last) && hasSigned(other, last))
                    .min(Comparator.comparing(other -> hasSigned(other, other)));
        }
        return List.copyOf(chain);
    }

    static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }

    /**
     * SunX509 decrypts a key once. PKIX does it for every handshake, which nearly doubles its cost, but it chooses
     * better among several keys.
     */
    private static List<KeyManager> managers(KeyStore keys, char[] password) throws GeneralSecurityException {
        KeyManagerFactory factory = KeyManagerFactory.getInstance(hasOneKey(keys) ? "SunX509" : "PKIX");
        factory.init(keys, password);
        return List.of(factory.getKeyManagers());
    }

    private static boolean hasOneKey(KeyStore keys) throws GeneralSecurityException {
        int count = 0;
        for (String alias : Collections.list(keys.aliases())) {
            count += keys.isKeyEntry(alias) ? 1 : 0;
        }
        return count == 1;
    }

    X509Certificate certificate() {
        return chain.get(0);
    }
}
