package io.balsa.tls.keys;

import java.util.Base64;
import java.util.List;

/**
 * The text between a BEGIN line and its END line (RFC 7468). It may be a private key, so no message shows it.
 *
 * @param label the words after BEGIN
 * @param line the number of the BEGIN line, from 1
 */
record PemBlock(TlsFile file, String label, int line, String text) {

    /** Returns the values in DER that the text encodes. There is at least one. */
    List<byte[]> values() {
        if (text.contains("\\n")) {
            throw unusable("with the two characters \\n in place of line breaks, as in JSON; take it out with jq -r"
                    + " or cfssljson, or write it with printf %b");
        }
        try {
            List<byte[]> values = Der.values(Base64.getDecoder().decode(text.replaceAll("\\s", "")));
            if (values.isEmpty()) {
                throw damaged();
            }
            return values;
        } catch (IllegalArgumentException malformed) {
            throw damaged();
        }
    }

    UnusableFileException damaged() {
        return unusable("in which characters are missing or changed; copy the file again");
    }

    /** @param reason continues the words "has in line 3 a block CERTIFICATE" */
    UnusableFileException unusable(String reason) {
        return file.unusable("has in line " + line + " " + this + " " + reason);
    }

    @Override
    public String toString() {
        return "a block " + label;
    }
}
