package io.balsa.tls.keys;

import java.io.IOException;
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
import java.util.Objects;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.util.io.pem.PemObject;

/**
 * A private key from a PEM file. The JDK reads only PKCS#8 (RFC 5208), which is a key with the name of its algorithm.
 * A key in PKCS#1 (RSA) or SEC1 (EC) lacks that name, so it gets the one that its certificate has.
 */
final class PemKey {
    private static final byte[] SIGNED_TEXT = {1};
    private static final PSSParameterSpec USUAL_PSS =
            new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1);

    private final TlsFile file;
    private final ASN1Sequence fields;

    /** @throws UnusableFileException when the key is encrypted, damaged or not meant for TLS */
    PemKey(TlsFile file, PemObject block) {
        if (block.getType().startsWith("ENCRYPTED") || !block.getHeaders().isEmpty()) {
            throw file.unusable("holds a key that needs a password; write the key without one, readable only by this"
                    + " user: openssl pkey -in '" + file.path() + "' -out plain.key");
        } else if (block.getType().startsWith("OPENSSH")) {
            throw file.unusable("is for SSH, not for TLS; name the key with which the certificate was requested");
        }
        this.file = file;
        this.fields = fieldsOf(block.getContent())
                .orElseThrow(() ->
                        file.unusable("holds a key in which characters are missing or changed; copy the file again"));
    }

    /** Returns the sequence that these bytes encode; empty if they are cut off or encode something else. */
    static Optional<ASN1Sequence> fieldsOf(byte[] der) {
        try {
            return ASN1Primitive.fromByteArray(der) instanceof ASN1Sequence fields
                    ? Optional.of(fields)
                    : Optional.empty();
        } catch (IOException malformed) {
            return Optional.empty();
        }
    }

    /** Returns this key if the public key of a certificate confirms what it signs. */
    Optional<PrivateKey> fitting(PublicKey certified) {
        try {
            PrivateKey key = KeyFactory.getInstance(certified.getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(inPkcs8(certified)));
            Signature signature = signatureFor(certified);
            signature.initSign(key);
            signature.update(SIGNED_TEXT);
            return confirms(certified, signature.sign()) ? Optional.of(key) : Optional.empty();
        } catch (IOException | InvalidKeySpecException | InvalidKeyException otherAlgorithm) {
            return Optional.empty();
        } catch (GeneralSecurityException unsupported) {
            throw file.unusable("holds a key with which Java cannot sign (" + unsupported.getMessage()
                    + "). It may be damaged, so copy it again; or use a key of RSA, Ed25519, or the curves P-256,"
                    + " P-384 or P-521");
        }
    }

    private byte[] inPkcs8(PublicKey certified) throws IOException {
        boolean namesAlgorithm = fields.size() > 1 && fields.getObjectAt(1) instanceof ASN1Sequence;
        SubjectPublicKeyInfo info = SubjectPublicKeyInfo.getInstance(certified.getEncoded());
        return (namesAlgorithm ? fields : new PrivateKeyInfo(info.getAlgorithm(), fields)).getEncoded();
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
