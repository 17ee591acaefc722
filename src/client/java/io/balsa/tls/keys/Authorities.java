package io.balsa.tls.keys;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** Reads the trusted authorities from {@code raft.tls.trust-store}, in PEM, DER or PKCS12. */
final class Authorities {
    private Authorities() {}

    /** @throws UnusableFileException when the file cannot be used */
    static X509ExtendedTrustManager read(TlsFiles files) {
        TlsFile file = files.trustStore();
        byte[] bytes = file.bytes();
        try {
            return manager(
                    Pkcs12.isStore(bytes) ? ofStore(files, bytes) : storeOf(new PemFile(file, bytes).certificates()));
        } catch (GeneralSecurityException unusable) {
            throw file.unusable("cannot be used: " + unusable.getMessage());
        }
    }

    static X509ExtendedTrustManager of(List<X509Certificate> authorities) {
        try {
            return manager(storeOf(authorities));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static KeyStore storeOf(List<X509Certificate> authorities) throws GeneralSecurityException {
        KeyStore store = Pkcs12.empty();
        for (X509Certificate authority : authorities) {
            store.setCertificateEntry("authority-" + store.size(), authority);
        }
        return store;
    }

    private static KeyStore ofStore(TlsFiles files, byte[] bytes) throws GeneralSecurityException {
        TlsFile file = files.trustStore();
        KeyStore store = Pkcs12.open(file, bytes, files.passwordFile()).store();
        if (hasAuthority(store)) {
            return store;
        }
        throw file.unusable("holds no certificate of an authority with the mark that Java needs, which keytool"
                + " sets and openssl does not; name the authority's PEM file instead, or make one: openssl pkcs12"
                + " -nokeys -cacerts -in '" + file.path() + "' -out ca.pem");
    }

    private static boolean hasAuthority(KeyStore store) throws GeneralSecurityException {
        for (String alias : Collections.list(store.aliases())) {
            if (store.isCertificateEntry(alias)) {
                return true;
            }
        }
        return false;
    }

    private static X509ExtendedTrustManager manager(KeyStore trusted) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(trusted);
        for (TrustManager manager : factory.getTrustManagers()) {
            if (manager instanceof X509ExtendedTrustManager found) {
                return new ConstraintsTrustManager(found);
            }
        }
        throw new GeneralSecurityException("this Java has no trust manager for X.509");
    }
}
