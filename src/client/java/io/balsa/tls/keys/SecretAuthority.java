package io.balsa.tls.keys;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERGeneralizedTime;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERUTCTime;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.HKDFParameters;
import org.bouncycastle.crypto.signers.DSADigestSigner;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.bouncycastle.crypto.signers.HMacDSAKCalculator;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;
import org.bouncycastle.util.IPAddress;

/**
 * The certificate authority of one shared secret. It uses Bouncy Castle, but registers no provider.
 *
 * <p>HKDF with SHA-256 (RFC 5869) expands the secret to 320 bits, which FIPS 186-5, A.2.1, reduces to a key on P-256.
 * Signatures are deterministic (RFC 6979), so the authority's certificate has the same bytes in every process. All
 * versions must derive the same key and name, or their nodes would refuse each other.
 *
 * <p>The certificates are valid from 1970 and never expire (RFC 5280, 4.1.2.5), so no clock matters. An expiry would
 * protect nothing, because a holder of the secret can issue another certificate.
 */
final class SecretAuthority {
    private static final byte[] PURPOSE = "balsa authority 1".getBytes(StandardCharsets.US_ASCII);
    private static final int SEED_BYTES = 40;
    private static final int ID_BYTES = 16;
    private static final ECDomainParameters CURVE = new ECDomainParameters(CustomNamedCurves.getByName("secp256r1"));
    private static final AlgorithmIdentifier ECDSA = new AlgorithmIdentifier(X9ObjectIdentifiers.ecdsa_with_SHA256);

    private final ECPrivateKeyParameters key;
    private final byte[] keyId;
    private final X500Name name;
    private final X509Certificate certificate;

    SecretAuthority(byte[] secret) {
        key = derive(secret);
        SubjectPublicKeyInfo publicKey = new SubjectPublicKeyInfo(
                new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, SECObjectIdentifiers.secp256r1),
                new FixedPointCombMultiplier()
                        .multiply(CURVE.getG(), key.getD())
                        .getEncoded(false));
        try {
            keyId = idOf(publicKey);
            name = new X500Name("CN=Balsa secret " + HexFormat.of().formatHex(keyId, 0, ID_BYTES / 2));
            ExtensionsGenerator extensions = new ExtensionsGenerator();
            extensions.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
            extensions.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
            certificate = sign(name, publicKey, extensions);
        } catch (IOException | GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static ECPrivateKeyParameters derive(byte[] secret) {
        HKDFBytesGenerator hkdf = new HKDFBytesGenerator(new SHA256Digest());
        hkdf.init(new HKDFParameters(secret, null, PURPOSE));
        byte[] seed = new byte[SEED_BYTES];
        hkdf.generateBytes(seed, 0, seed.length);
        BigInteger reduced = new BigInteger(1, seed).mod(CURVE.getN().subtract(BigInteger.ONE));
        return new ECPrivateKeyParameters(reduced.add(BigInteger.ONE), CURVE);
    }

    private static byte[] idOf(SubjectPublicKeyInfo publicKey) throws GeneralSecurityException {
        byte[] point = publicKey.getPublicKeyData().getBytes();
        return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(point), ID_BYTES);
    }

    X509Certificate certificate() {
        return certificate;
    }

    OwnKey issue(SecretHolder holder) {
        try {
            KeyPair pair = holder.key();
            X509Certificate issued = sign(
                    new X500Name("CN=" + holder.identity().name()),
                    SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded()),
                    extensionsOf(holder));
            return OwnKey.of(pair.getPrivate(), List.of(issued));
        } catch (IOException | GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static ExtensionsGenerator extensionsOf(SecretHolder holder) throws IOException {
        GeneralName owner = new GeneralName(
                GeneralName.uniformResourceIdentifier, holder.identity().uri());
        Stream<GeneralName> hosts = holder.hosts().stream()
                .map(host ->
                        new GeneralName(IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host));
        GeneralName[] names = Stream.concat(Stream.of(owner), hosts).toArray(GeneralName[]::new);
        KeyPurposeId[] uses = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        ExtensionsGenerator extensions = new ExtensionsGenerator();
        extensions.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        extensions.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(uses));
        extensions.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
        return extensions;
    }

    /** The serial number comes from the subject's key, because browsers refuse two certificates with one number. */
    private X509Certificate sign(X500Name subject, SubjectPublicKeyInfo publicKey, ExtensionsGenerator extensions)
            throws IOException, GeneralSecurityException {
        byte[] id = idOf(publicKey);
        extensions.addExtension(Extension.subjectKeyIdentifier, false, new SubjectKeyIdentifier(id));
        extensions.addExtension(Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(keyId));
        V3TBSCertificateGenerator fields = new V3TBSCertificateGenerator();
        fields.setSerialNumber(new ASN1Integer(new BigInteger(1, id)));
        fields.setSignature(ECDSA);
        fields.setIssuer(name);
        fields.setStartDate(new Time(new DERUTCTime("700101000000Z")));
        fields.setEndDate(new Time(new DERGeneralizedTime("99991231235959Z")));
        fields.setSubject(subject);
        fields.setSubjectPublicKeyInfo(publicKey);
        fields.setExtensions(extensions.generate());
        TBSCertificate content = fields.generateTBSCertificate();
        ASN1Encodable[] parts = {content, ECDSA, new DERBitString(signature(content.getEncoded(ASN1Encoding.DER)))};
        return (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(new DERSequence(parts).getEncoded()));
    }

    private byte[] signature(byte[] content) {
        DSADigestSigner signer =
                new DSADigestSigner(new ECDSASigner(new HMacDSAKCalculator(new SHA256Digest())), new SHA256Digest());
        signer.init(true, key);
        signer.update(content, 0, content.length);
        return signer.generateSignature();
    }
}
