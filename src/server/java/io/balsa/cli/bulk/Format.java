package io.balsa.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.kv.KvReply.Listed;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** The records that {@code import} reads, and what their fields mean. A field that is null counts as absent. */
enum Format {
    /** An entry of {@code export}, of {@code -o json scan}, or of the listing over HTTP. */
    BALSA("Balsa"),

    /** A pair of {@code etcdctl get -w json}, or of etcd's HTTP gateway, which writes numbers as texts. */
    ETCD("etcd"),

    /** An entry of {@code consul kv export}, or of the answer of its HTTP API, with its field names in lower case. */
    CONSUL("Consul");

    static final String KEY = "key";
    static final String VALUE = "value";
    static final String FLAGS = "flags";

    /** The advice for a bare list whose values may be text, because a text such as "test" is valid base64 too. */
    static final String LIST_OF_TEXTS = "if the values are plain text, put the list into {\"entries\": LIST}";

    private final String system;

    /** A mistake in a record. The reader adds its place. */
    static final class Mistake extends Exception {
        Mistake(String cause) {
            super(cause, null, false, false);
        }
    }

    Format(String system) {
        this.system = system;
    }

    /** Returns the format of a record in a bare list: that of Consul, unless the list was taken from etcd's output. */
    static Format of(Map<String, String> fields) {
        return fields.containsKey("mod_revision") && !fields.containsKey(FLAGS) ? ETCD : CONSUL;
    }

    String system() {
        return system;
    }

    /** Returns the names of the fields that a record may have. */
    List<String> fields() {
        return switch (this) {
            case BALSA -> List.of(KEY, VALUE, "keyEncoding", "encoding", "ttlMs", "endsWithSession", "valueBytes");
            case ETCD -> List.of(KEY, VALUE, "lease", "version", "create_revision", "mod_revision");
            case CONSUL ->
                List.of(
                        KEY,
                        VALUE,
                        FLAGS,
                        "namespace",
                        "partition",
                        "session",
                        "lockindex",
                        "createindex",
                        "modifyindex");
        };
    }

    /** Returns the pair of a record. A key with an etcd lease or a Consul session is one that ends with a session. */
    Listed pair(Map<String, String> fields) throws Mistake {
        if (!fields.containsKey(KEY)) {
            throw new Mistake("it has no \"key\"");
        }
        return switch (this) {
            case BALSA -> ofBalsa(fields);
            case ETCD ->
                pair(
                        base64(fields, KEY),
                        base64(fields, VALUE),
                        isSet(fields, "lease") ? OptionalLong.of(0) : OptionalLong.empty());
            case CONSUL -> ofConsul(fields);
        };
    }

    /** Returns whether a record has this field with another number than 0. */
    static boolean isSet(Map<String, String> fields, String name) {
        return !fields.getOrDefault(name, "0").equals("0");
    }

    private static Listed ofBalsa(Map<String, String> fields) throws Mistake {
        if (!fields.containsKey(VALUE)) {
            throw new Mistake("it has no \"value\"");
        }
        if (fields.containsKey("valueBytes")) {
            throw new Mistake("its value was cut by maxValueBytes");
        }
        return pair(encoded(fields, KEY, "keyEncoding"), encoded(fields, VALUE, "encoding"), ttlMillis(fields));
    }

    /** A record without flags may have been meant as text, so its base64 must have the padding that Consul requires. */
    private static Listed ofConsul(Map<String, String> fields) throws Mistake {
        if (!fields.containsKey(FLAGS) && unwrapped(fields, VALUE).length() % 4 != 0) {
            throw notBase64(VALUE);
        }
        boolean hasSession = !fields.getOrDefault("session", "").isEmpty();
        return pair(text(fields, KEY), base64(fields, VALUE), hasSession ? OptionalLong.of(0) : OptionalLong.empty());
    }

    private static Listed pair(byte[] key, byte[] value, OptionalLong ttlMillis) {
        return new Listed(key, value, value.length, ttlMillis);
    }

    private static OptionalLong ttlMillis(Map<String, String> fields) throws Mistake {
        if (!fields.getOrDefault("endsWithSession", "false").equals("false")) {
            return OptionalLong.of(0);
        }
        if (!fields.containsKey("ttlMs")) {
            return OptionalLong.empty();
        }
        try {
            long millis = new BigDecimal(fields.get("ttlMs")).longValueExact();
            if (millis > 0) {
                return OptionalLong.of(millis);
            }
        } catch (NumberFormatException | ArithmeticException noWholeNumber) {
            // Reported below.
        }
        throw new Mistake("\"ttlMs\" must be a whole number of milliseconds, 1 or more");
    }

    private static byte[] encoded(Map<String, String> fields, String name, String encoding) throws Mistake {
        if (!fields.containsKey(encoding)) {
            return text(fields, name);
        }
        if (!fields.get(encoding).equals("base64")) {
            throw new Mistake("\"" + encoding + "\" must be \"base64\", or left out for a text");
        }
        return base64(fields, name);
    }

    private static byte[] text(Map<String, String> fields, String name) throws Mistake {
        try {
            ByteBuffer bytes =
                    UTF_8.newEncoder().encode(CharBuffer.wrap(fields.get(name).toCharArray()));
            return Arrays.copyOf(bytes.array(), bytes.limit());
        } catch (CharacterCodingException e) {
            throw new Mistake("\"" + name + "\" has half of a surrogate pair, which is no character");
        }
    }

    /** Returns no bytes for an absent field: etcd leaves out an empty value, and Consul may write null. */
    private static byte[] base64(Map<String, String> fields, String name) throws Mistake {
        try {
            return Base64.getDecoder().decode(unwrapped(fields, name));
        } catch (IllegalArgumentException e) {
            throw notBase64(name);
        }
    }

    /** Removes the line breaks that base64(1) writes. The JDK's MIME decoder would skip any other character too. */
    private static String unwrapped(Map<String, String> fields, String name) {
        return fields.getOrDefault(name, "").replace("\r", "").replace("\n", "");
    }

    private static Mistake notBase64(String name) {
        return new Mistake("\"" + name + "\" is not in base64");
    }
}
