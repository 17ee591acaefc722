package io.balsa.tls.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.InternalApi;
import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The certificates and keys of a file in PEM (RFC 7468). Text around the blocks is ignored, and a block may begin
 * anywhere in a line, because tools write descriptions there and omit the last line break. A block whose BEGIN line is
 * commented out is ignored, as in OpenSSL. A file without blocks may be a certificate in DER.
 */
@InternalApi
public final class PemFile {
    private static final Pattern BOUNDARY = Pattern.compile("-----(BEGIN|END) ([A-Z0-9 .#-]{1,40}?)-----");
    private static final Pattern BROKEN_BOUNDARY = Pattern.compile("--(BEGIN|END) |-----B[A-Z]{0,4}\\s*$");
    private static final Pattern COMMENT_MARK = Pattern.compile("\\P{Graph}*+[#;/]");
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/=\\s]{64,}");

    /** How the start of a BEGIN line looks in base64. */
    private static final String ENCODED_BEGIN = "LS0tLS1CRUdJTi";

    private static final String TRUSTED = "TRUSTED CERTIFICATE";
    private static final Set<String> CERTIFICATES = Set.of("CERTIFICATE", "X509 CERTIFICATE", TRUSTED, "PKCS7");

    /** The tag of the uses for which OpenSSL was told to reject a certificate. */
    private static final byte REJECTED_USES = (byte) 0xa0;

    private final TlsFile file;
    private final byte[] bytes;
    private final String text;
    private final List<PemBlock> blocks = new ArrayList<>();
    private final List<PemBlock> commentedOut = new ArrayList<>();

    /** @throws UnusableFileException when a block lacks its BEGIN line or its END line */
    PemFile(TlsFile file, byte[] bytes) {
        this.file = file;
        this.bytes = bytes;
        // Blocks are ASCII, which UTF-16 only pads with zeros. A byte order mark is text outside of the blocks.
        this.text = new String(bytes, ISO_8859_1).replace("\0", "");
        split();
    }

    /** Returns whether the value of a setting is the content of a PEM file, and so may be a private key. */
    public static boolean isContent(String value) {
        return value.contains("-----BEGIN ") || value.contains(ENCODED_BEGIN);
    }

    private void split() {
        Matcher boundary = BOUNDARY.matcher(text);
        int outside = 0;
        int line = 1;
        while (boundary.find() && boundary.group(1).equals("BEGIN")) {
            requireNoBoundary(outside, boundary.start(), line);
            line += lineBreaks(outside, boundary.start());
            List<PemBlock> kept = isInComment(boundary.start()) ? commentedOut : blocks;
            String label = boundary.group(2);
            int start = boundary.end();
            if (!boundary.find() || !boundary.group().equals("-----END " + label + "-----")) {
                throw new PemBlock(file, label, line, "")
                        .unusable("without its END line, so it is cut off; copy the whole file again");
            }
            kept.add(new PemBlock(file, label, line, text.substring(start, boundary.start())));
            outside = boundary.end();
            line += lineBreaks(start, outside);
        }
        requireNoBoundary(outside, text.length(), line);
    }

    private boolean isInComment(int position) {
        int lineStart = Math.max(text.lastIndexOf('\n', position), text.lastIndexOf('\r', position)) + 1;
        return COMMENT_MARK.matcher(text).region(lineStart, position).lookingAt();
    }

    /** A block whose BEGIN line is damaged must not pass as a description. */
    private void requireNoBoundary(int from, int to, int firstLine) {
        Matcher broken = BROKEN_BOUNDARY.matcher(text).region(from, to);
        if (broken.find()) {
            throw file.unusable("has in line " + (firstLine + lineBreaks(from, broken.start()))
                    + " a part of a block whose BEGIN line is cut off or changed; copy the whole file again");
        }
    }

    private int lineBreaks(int from, int to) {
        return (int) text.substring(from, to).chars().filter(one -> one == '\n').count();
    }

    /** Returns the certificates, of which there is at least one. */
    List<X509Certificate> certificates() {
        List<X509Certificate> found = blocks.isEmpty() && commentedOut.isEmpty()
                ? inDer()
                : blocks.stream()
                        .filter(PemFile::isCertificate)
                        .flatMap(block -> certificates(block).stream())
                        .distinct()
                        .toList();
        if (found.isEmpty()) {
            throw lacks("certificate", PemFile::isCertificate);
        }
        return found;
    }

    /** Returns the one private key. */
    PemKey key() {
        List<PemBlock> keys = blocks.stream().filter(PemFile::isKey).toList();
        if (keys.isEmpty()) {
            throw lacks("private key", PemFile::isKey);
        } else if (keys.size() > 1) {
            throw keys.get(1).unusable("after another private key; keep only the key of the certificate");
        }
        return new PemKey(keys.get(0));
    }

    private static boolean isCertificate(PemBlock block) {
        return CERTIFICATES.contains(block.label());
    }

    private static boolean isKey(PemBlock block) {
        return block.label().endsWith("PRIVATE KEY");
    }

    private List<X509Certificate> inDer() {
        try {
            return parse(bytes);
        } catch (CertificateException other) {
            return List.of();
        }
    }

    private static List<X509Certificate> certificates(PemBlock block) {
        List<byte[]> values = block.values();
        try {
            if (block.label().equals(TRUSTED) && values.size() > 1 && hasRejectedUses(values.get(1))) {
                throw block.unusable("that is marked as rejected for some uses, which Java cannot obey; remove it, or"
                        + " remove the mark with openssl x509 -clrreject");
            }
            return parse(values.get(0));
        } catch (IllegalArgumentException malformed) {
            throw block.damaged();
        } catch (CertificateException refused) {
            throw block.unusable("that Java cannot read (" + refused.getMessage() + "); copy or issue it again");
        }
    }

    private static boolean hasRejectedUses(byte[] marks) {
        return Der.parts(marks).stream().anyMatch(mark -> mark[0] == REJECTED_USES);
    }

    private static List<X509Certificate> parse(byte[] der) throws CertificateException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        return factory.generateCertificates(new ByteArrayInputStream(der)).stream()
                .map(X509Certificate.class::cast)
                .toList();
    }

    private UnusableFileException lacks(String wanted, Predicate<PemBlock> isWanted) {
        Optional<PemBlock> hidden = commentedOut.stream()
                .filter(block -> blocks.isEmpty() || isWanted.test(block))
                .findFirst();
        if (hidden.isPresent()) {
            return hidden.get()
                    .unusable("that is commented out, and no other " + wanted + "; remove the comment marks");
        }
        return file.unusable(blocks.stream()
                .flatMap(block -> describe(block).stream())
                .findFirst()
                .map(found -> "holds no " + wanted + ", but " + found)
                .orElseGet(() -> blocks.isEmpty()
                        ? whyNoPem()
                        : "holds no " + wanted + ", but " + blocks.get(0) + "; check the path"));
    }

    private Optional<String> describe(PemBlock block) {
        if (block.label().endsWith("CERTIFICATE REQUEST")) {
            return Optional.of("a request for a certificate (CSR); use the file that the authority returns for it,"
                    + " and the key with which it was made");
        } else if (block.label().endsWith("PUBLIC KEY")) {
            return Optional.of("a public key; TLS needs a certificate and its private key, see security.md");
        } else if (isKey(block)) {
            return Optional.of("a private key" + whereFilesBelong());
        }
        return Optional.of("a certificate" + whereFilesBelong()).filter(any -> isCertificate(block));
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

    private String whyNoPem() {
        if (text.isBlank()) {
            return "is empty; has the certificate been issued yet?";
        } else if (text.contains(ENCODED_BEGIN) || BASE64.matcher(text).matches()) {
            return "is encoded in base64 as a whole, as in a Kubernetes Secret; decode it with base64 -d";
        } else if (Pkcs12.isStore(bytes)) {
            return "is a PKCS12 store, which belongs in " + TlsFiles.KEY_STORE;
        } else if (bytes[0] == Der.SEQUENCE) {
            return "is in DER, and is cut off or not what belongs here; openssl pkey converts a key to PEM, and"
                    + " openssl x509 a certificate";
        }
        return "is no PKCS12 store, and has no line -----BEGIN as PEM has" + TlsFile.MAKE;
    }
}
