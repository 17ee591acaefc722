package io.balsa.tls.keys;

import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.PSSParameterSpec;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A private key from a PEM file. The JDK reads only PKCS#8 (RFC 5208), which is a key with the name of its algorithm.
 * A key in PKCS#1 (RSA) or SEC1 (EC) lacks that name, so it gets the one that its certificate has.
 */
final class PemKey {
    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};
    private static final byte[] SIGNED_TEXT = {1};
    private static final PSSParameterSpec USUAL_PSS =
            new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1);

    private final PemBlock block;
    private final byte[] der;
    private final boolean isPkcs8;

    /** @throws UnusableFileException when the key is encrypted, damaged or not meant for TLS */
    PemKey(PemBlock block) {
        if (block.label().startsWith("ENCRYPTED") || block.text().contains("Proc-Type: 4,ENCRYPTED")) {
            throw block.unusable("that needs a password; write the key without one, readable only by this user:"
                    + " openssl pkey -in '" + block.file().path() + "' -out plain.key");
        } else if (block.label().startsWith("OPENSSH")) {
            throw block.unusable("for SSH, not for TLS; name the key with which the certificate was requested");
        }
        this.block = block;
        this.der = block.values().get(0);
        try {
            List<byte[]> parts = Der.parts(der);
            this.isPkcs8 = parts.size() > 1 && parts.get(1)[0] == Der.SEQUENCE;
        } catch (IllegalArgumentException malformed) {
            throw block.damaged();
        }
    }

    /** Returns this key if the public key of a certificate confirms what it signs. */
    Optional<PrivateKey> fitting(PublicKey certified) {
        try {
            PrivateKey key = KeyFactory.getInstance(certified.getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(isPkcs8 ? der : withAlgorithmOf(certified)));
            Signature signature = signatureFor(certified);
            signature.initSign(key);
            signature.update(SIGNED_TEXT);
            return confirms(certified, signature.sign()) ? Optional.of(key) : Optional.empty();
        } catch (InvalidKeySpecException | InvalidKeyException otherAlgorithm) {
            return Optional.empty();
        } catch (GeneralSecurityException unsupported) {
            throw block.unusable("with which Java cannot sign (" + unsupported.getMessage()
                    + "); use a key of RSA, Ed25519, or the curves P-256, P-384 or P-521");
        }
    }

    private byte[] withAlgorithmOf(PublicKey certified) {
        byte[] algorithm = Der.parts(certified.getEncoded()).get(0);
        return Der.value(Der.SEQUENCE, VERSION_0, algorithm, Der.value(Der.OCTETS, der));
    }

    private static boolean confirms(PublicKey certified, byte[] signed) throws GeneralSecurityException {
        Signature signature = signatureFor(certified);
        signature.initVerify(certified);
        signature.update(SIGNED_TEXT);
        try {
            return signature.verify(signed);
        } catch (SignatureException otherLength) {
            return false;
        }
    }

    private static Signature signatureFor(PublicKey key) throws GeneralSecurityException {
        return switch (key.getAlgorithm()) {
            case "RSA" -> Signature.getInstance("SHA256withRSA");
            case "EC" -> Signature.getInstance("SHA256withECDSA");
            case "DSA" -> throw new GeneralSecurityException("TLS 1.3 does not allow DSA");
            case "RSASSA-PSS" -> {
                Signature signature = Signature.getInstance("RSASSA-PSS");
                signature.setParameter(Objects.requireNonNullElse(((RSAKey) key).getParams(), USUAL_PSS));
                yield signature;
            }
            default -> Signature.getInstance("EdDSA");
        };
    }
}
