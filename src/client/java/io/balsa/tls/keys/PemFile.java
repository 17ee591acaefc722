package io.balsa.tls.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.InternalApi;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1InputStream;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/** The certificates and the key in a PEM file (RFC 7468). A file without blocks may be a certificate in DER. */
@InternalApi
public final class PemFile {
    private static final String BOUNDARY = "-----(BEGIN|END) [^-\\r\\n]+-----";

    /** OpenSSL too ignores a block whose BEGIN line is a comment. */
    private static final String COMMENTED_OUT = "(?m)^[^\\p{Graph}\\r\\n]*+[#;/]"
            + "(?:[^\\r\\n]*?-----BEGIN [^-]+-----(?:[^-]++|-(?!----))*+-----END [^-]+-----)++";

    private static final Pattern PART_OF_A_BOUNDARY = Pattern.compile("--(BEGIN|END) |-----B[A-Z]{0,4}\\s*$");
    private static final Set<String> CERTIFICATES =
            Set.of("CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE", "PKCS7");

    /** How the start of a BEGIN line looks in base64. */
    private static final String ENCODED_BEGIN = "LS0tLS1CRUdJTi";

    private final TlsFile file;
    private final byte[] bytes;
    private final List<PemObject> blocks = new ArrayList<>();

    /** @throws UnusableFileException when a block is incomplete or damaged */
    PemFile(TlsFile file, byte[] bytes) {
        this.file = file;
        this.bytes = bytes;
        // UTF-16 only pads ASCII with zeros. Tools omit the last line break, so a joined file may lack one.
        String text = new String(bytes, ISO_8859_1)
                .replace("\0", "")
                .replaceAll(COMMENTED_OUT, "")
                .replaceAll(BOUNDARY, "\n$0\n");
        try (PemReader reader = new PemReader(new StringReader(text))) {
            for (PemObject block = reader.readPemObject(); block != null; block = reader.readPemObject()) {
                blocks.add(block);
            }
        } catch (IOException | IllegalStateException malformed) {
            throw damaged();
        }
        // The reader takes a block without its whole BEGIN line for a description.
        if (PART_OF_A_BOUNDARY.matcher(text).results().count() != 2L * blocks.size()) {
            throw damaged();
        }
    }

    /** Returns whether the value of a setting is the content of a PEM file, and so may be a private key. */
    public static boolean isContent(String value) {
        return value.contains("-----BEGIN ") || value.contains(ENCODED_BEGIN);
    }

    /** Returns the certificates, of which there is at least one. */
    List<X509Certificate> certificates() {
        List<X509Certificate> found = blocks.isEmpty()
                ? inDer()
                : blocks.stream()
                        .filter(block -> CERTIFICATES.contains(block.getType()))
                        .flatMap(block -> certificates(block).stream())
                        .distinct()
                        .toList();
        if (found.isEmpty()) {
            throw lacks("certificate");
        }
        return found;
    }

    /** Returns the one private key. */
    PemKey key() {
        List<PemObject> keys = blocks.stream()
                .filter(block -> block.getType().endsWith("PRIVATE KEY"))
                .toList();
        if (keys.isEmpty()) {
            throw lacks("private key");
        } else if (keys.size() > 1) {
            throw file.unusable("holds several private keys; keep only the key of the certificate");
        }
        return new PemKey(file, keys.getFirst());
    }

    /** The JDK alone would also take a block that is commented out. */
    private List<X509Certificate> inDer() {
        try {
            return isContent(new String(bytes, ISO_8859_1)) ? List.of() : parse(bytes);
        } catch (CertificateException other) {
            return List.of();
        }
    }

    /** OpenSSL appends to a trusted certificate the uses for which it is accepted, and under a tag those rejected. */
    private List<X509Certificate> certificates(PemObject block) {
        try (ASN1InputStream values = new ASN1InputStream(block.getContent())) {
            if (!(values.readObject() instanceof ASN1Sequence certificate)) {
                throw new IOException("its block is no ASN.1 sequence");
            }
            if (values.readObject() instanceof ASN1Sequence marks
                    && List.of(marks.toArray()).stream()
                            .anyMatch(mark -> mark instanceof ASN1TaggedObject tagged && tagged.hasContextTag(0))) {
                throw file.unusable("holds a certificate that is marked as rejected for some uses, which Java cannot"
                        + " obey; remove it, or remove the mark with openssl x509 -clrreject");
            }
            return parse(certificate.getEncoded());
        } catch (IOException | IllegalArgumentException | CertificateException unreadable) {
            throw file.unusable("holds a certificate that Java cannot read (" + unreadable.getMessage()
                    + "); copy or issue it again");
        }
    }

    private static List<X509Certificate> parse(byte[] der) throws CertificateException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        return factory.generateCertificates(new ByteArrayInputStream(der)).stream()
                .map(X509Certificate.class::cast)
                .toList();
    }

    private UnusableFileException damaged() {
        return file.unusable("is cut off or changed in its block number " + (blocks.size() + 1)
                + "; copy the whole file again. Take PEM out of JSON with jq -r");
    }

    private UnusableFileException lacks(String wanted) {
        if (!blocks.isEmpty()) {
            List<String> types =
                    blocks.stream().map(PemObject::getType).distinct().toList();
            return file.unusable("holds no " + wanted + ", but " + String.join(" and ", types) + whereFilesBelong());
        } else if (Pkcs12.isStore(bytes)) {
            return file.unusable("is a PKCS12 store, which belongs in " + TlsFiles.KEY_STORE);
        }
        return file.unusable(
                bytes.length == 0
                        ? "is empty; has the certificate been issued yet?"
                        : "is no PKCS12 store, and has no line -----BEGIN outside of comments, as PEM has. Decode a"
                                + " Kubernetes Secret with base64 -d, and convert DER with openssl" + TlsFile.MAKE);
    }

    private String whereFilesBelong() {
        return switch (file.setting()) {
            case TlsFiles.TRUST_STORE -> "; name the certificate of the authority, such as ca.crt";
            case TlsFiles.KEY_STORE ->
                "; put both into this file, or set " + TlsFiles.CERTIFICATE_FILE + " and " + TlsFiles.KEY_FILE
                        + " instead";
            default -> "; are " + TlsFiles.CERTIFICATE_FILE + " and " + TlsFiles.KEY_FILE + " swapped?";
        };
    }
}
