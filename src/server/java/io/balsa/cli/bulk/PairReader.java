package io.balsa.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.balsa.cli.failure.Failure;
import io.balsa.kv.KvReply.Listed;
import io.balsa.model.ShardSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Reads the pairs of an input, one at a time. The input is one JSON document or several: an object with {@code entries}
 * is Balsa's, one with {@code kvs} is etcd's, and a list is Consul's. An unknown field is a mistake, because it could
 * be a misspelled expiry. Only in a list is it ignored with a warning, because Consul imports such records.
 */
final class PairReader {
    private static final int MOST_FIELDS = 20;

    private final JsonInput input;
    private final Consumer<Listed> pairs;
    private JsonParser parser;
    private JsonLocation recordStart;
    private boolean inRecord;
    private long records;
    private long withFlags;
    private long withoutFlags;
    private long withNamespace;
    private long withValue;
    private boolean knowsExpiries = true;
    private Optional<String> firstIgnoredField = Optional.empty();

    /** At most two, which is enough to know that they differ. */
    private final Set<String> shards = new TreeSet<>();

    /** Whether the last document says that there are more pairs. */
    private boolean isPartial;

    /** How many keys follow after the last document, if that is a page of etcd. */
    private long promised;

    /** How many keys were promised by pages that the next document does not continue. */
    private long missing;

    /** @param pairs gets each pair, and may ask for its {@link #place} */
    PairReader(JsonInput input, Consumer<Listed> pairs) {
        this.input = input;
        this.pairs = pairs;
    }

    /** Reads the whole input. Returns what the user should know about it. */
    List<String> read(int maxValueBytes) {
        try {
            parser = input.parser(maxValueBytes);
            if (parser.nextToken() == null) {
                throw BulkFailures.badInput(input.name() + " is empty", "check the program that has written it");
            }
            do {
                readDocument();
            } while (parser.nextToken() != null);
        } catch (IOException e) {
            throw input.failure(placeOf(e), e);
        }
        if (isPartial) {
            throw BulkFailures.badInput(
                    input.name() + " has only a part of the keys: its \"more\" or \"next\" says so",
                    "get them without --limit, or append the other pages; to import just these, remove that field");
        }
        return warnings();
    }

    /** Returns the place of the record that was read last. */
    String place() {
        return input.place(recordStart, records);
    }

    private List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (withFlags > 0) {
            warnings.add("Balsa has no flags: those of " + ProgressLine.keys(withFlags) + " are not imported");
        }
        if (withoutFlags > 0) {
            warnings.add("the values of " + ProgressLine.keys(withoutFlags)
                    + " without \"flags\" are decoded from base64, as in Consul; " + Format.LIST_OF_TEXTS
                    + "; if the keys are in base64 too, as those of etcd, into {\"kvs\": LIST}");
        }
        firstIgnoredField.ifPresent(field -> warnings.add("unknown fields are ignored, the first is " + quoted(field)));
        if (withNamespace > 0) {
            warnings.add("Balsa has no namespaces or partitions: those of " + ProgressLine.keys(withNamespace)
                    + " are not imported; --to-prefix keeps them apart");
        }
        if (missing > 0) {
            warnings.add(input.name() + " seems to lack " + ProgressLine.keys(missing)
                    + ": a page says \"more\", and the next one does not continue it; get them without --limit");
        }
        if (!knowsExpiries) {
            warnings.add(input.name() + " does not say which keys expire, so all of them will stay for ever");
        }
        return warnings;
    }

    private void readDocument() throws IOException {
        isPartial = false;
        if (parser.hasToken(JsonToken.START_ARRAY)) {
            readRecords(Optional.empty());
            notePage(0, 0);
        } else if (parser.hasToken(JsonToken.START_OBJECT)) {
            readObject();
        } else {
            throw mistake("an object or a list must begin here", JsonInput.FORMATS);
        }
    }

    private void readObject() throws IOException {
        long before = records;
        long count = 0;
        Set<String> names = new HashSet<>();
        while (nextField(names)) {
            String field = parser.currentName();
            count = field.equals("count") ? parser.getValueAsLong() : count;
            readField(field);
            parser.skipChildren();
        }
        if (count > 0 && records == before) {
            throw mistake("this output of etcd has a count, but no keys", "get them without --count-only");
        }
        if (names.contains("index") && !names.contains("knowsExpiries")) { // a listing over HTTP of version 1.0
            knowsExpiries = false;
        }
        notePage(count, records - before);
    }

    /** The count of etcd is that of a page and all after it. The next page may begin with the last key once more. */
    private void notePage(long count, long pageRecords) {
        missing += count == promised || count == promised + 1 ? 0 : promised;
        promised = isPartial ? Math.max(0, count - pageRecords) : 0;
    }

    /** Moves to the value of the next field, and adds its name. Returns false at the end of the object. */
    private boolean nextField(Set<String> names) throws IOException {
        String field = parser.nextFieldName();
        if (field == null) {
            return false;
        }
        if (!names.add(field)) {
            throw mistake("the field " + quoted(field) + " is given twice", "remove one of them");
        }
        parser.nextToken();
        return true;
    }

    private void readField(String field) throws IOException {
        switch (field) {
            case "entries" -> readRecords(Optional.of(Format.BALSA));
            case "kvs" -> readEtcdRecords();
            case "balsaExport" -> requireVersion();
            case "more", "next" ->
                isPartial = !parser.hasToken(JsonToken.VALUE_NULL) && !parser.hasToken(JsonToken.VALUE_FALSE);
            case "knowsExpiries" -> knowsExpiries &= parser.hasToken(JsonToken.VALUE_TRUE);
            case "consistency" -> knowsExpiries = false; // only the verb scan writes it
            case "header" -> readHeader();
            case "count", "index" -> {} // these say nothing about the pairs
            default ->
                throw mistake(
                        "the field " + quoted(field) + " is not known here",
                        JsonInput.FORMATS
                                + "; pairs of your own go into {\"entries\":[{\"key\":\"k\",\"value\":\"v\"}]}");
        }
    }

    /** The header of an export names its shard. That of etcd says nothing about the pairs. */
    private void readHeader() throws IOException {
        boolean isObject = parser.hasToken(JsonToken.START_OBJECT);
        while (isObject && parser.nextToken() == JsonToken.FIELD_NAME) {
            boolean isShard = parser.currentName().equals("shard");
            if (parser.nextToken() == JsonToken.VALUE_STRING && isShard && shards.size() < 2) {
                Optional.of(parser.getText()).filter(ShardSet::mayBeShard).ifPresent(shards::add);
            }
            parser.skipChildren();
        }
    }

    /** Returns shards that the input was exported from, once it is read. */
    Set<String> shards() {
        return shards;
    }

    private void requireVersion() throws IOException {
        if (!parser.getText().equals(Integer.toString(Export.VERSION))) {
            throw mistake("this export has a format of another version", "use the client that has written it");
        }
    }

    /** etcd leaves out an empty value. If all are left out, the values were most likely not asked for. */
    private void readEtcdRecords() throws IOException {
        long before = records;
        withValue = 0;
        readRecords(Optional.of(Format.ETCD));
        if (records > before && withValue == 0) {
            throw BulkFailures.badInput(
                    "no key in " + input.name() + " has a value, as after etcdctl get --keys-only",
                    "get them without --keys-only; if all values are empty, say so: jq '.kvs[].value = \"\"'");
        }
    }

    /** @param format empty for a bare list, in which each record tells its format */
    private void readRecords(Optional<Format> format) throws IOException {
        if (parser.hasToken(JsonToken.VALUE_NULL)) {
            return;
        }
        if (!parser.hasToken(JsonToken.START_ARRAY)) {
            throw mistake("a list of pairs must begin here", JsonInput.FORMATS);
        }
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            records++;
            recordStart = parser.currentTokenLocation();
            inRecord = true;
            if (!parser.hasToken(JsonToken.START_OBJECT)) {
                throw mistake("a record must be an object", JsonInput.FORMATS);
            }
            Map<String, String> fields = format.isPresent() ? readFields() : readFieldsAsConsulDoes();
            inRecord = false;
            pairs.accept(pair(format, fields));
        }
    }

    private Listed pair(Optional<Format> known, Map<String, String> fields) {
        Format format = known.orElseGet(() -> Format.of(fields));
        boolean mayBeText = format == Format.CONSUL && !fields.containsKey(Format.FLAGS);
        try {
            if (known.isPresent()) {
                requireKnown(format, fields);
            } else {
                fields.keySet().stream()
                        .filter(field -> !format.fields().contains(field))
                        .forEach(this::ignore);
            }
            withFlags += Format.isSet(fields, Format.FLAGS) ? 1 : 0;
            withoutFlags += mayBeText && fields.containsKey(Format.VALUE) ? 1 : 0;
            withNamespace += hasNamespace(fields) ? 1 : 0;
            withValue += fields.containsKey(Format.VALUE) ? 1 : 0;
            return format.pair(fields);
        } catch (Format.Mistake mistake) {
            throw BulkFailures.badInput(
                    place() + ": " + mistake.getMessage(),
                    "correct this record, or remove it" + (mayBeText ? "; " + Format.LIST_OF_TEXTS : ""));
        }
    }

    private void ignore(String field) {
        firstIgnoredField = firstIgnoredField.or(() -> Optional.of(field));
    }

    private static boolean hasNamespace(Map<String, String> fields) {
        Set<String> none = Set.of("", "default");
        return !none.contains(fields.getOrDefault("namespace", ""))
                || !none.contains(fields.getOrDefault("partition", ""));
    }

    private static void requireKnown(Format format, Map<String, String> fields) throws Format.Mistake {
        for (String field : fields.keySet()) {
            if (!format.fields().contains(field)) {
                throw new Format.Mistake("the field " + quoted(field) + " is not known; a record of " + format.system()
                        + " has " + String.join(", ", format.fields()));
            }
        }
    }

    /** Returns the fields of a record as texts, without those that are null. */
    private Map<String, String> readFields() throws IOException {
        Map<String, String> fields = new HashMap<>();
        Set<String> names = new HashSet<>();
        while (nextField(names)) {
            if (names.size() > MOST_FIELDS) {
                throw misplacedField();
            }
            readInto(fields, parser.currentName());
        }
        return fields;
    }

    /** Consul ignores unknown fields and the case of names, and takes the last of two fields with the same name. */
    private Map<String, String> readFieldsAsConsulDoes() throws IOException {
        Map<String, String> fields = new HashMap<>();
        Optional<String> unknown = Optional.empty();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            String field = name.toLowerCase(Locale.ROOT);
            JsonToken token = parser.nextToken();
            if (field.equals(Format.VALUE) && (token.isNumeric() || token.isBoolean())) { // 8080 is valid base64
                throw mistake(quoted(name) + " is not in base64", Format.LIST_OF_TEXTS);
            } else if (Format.CONSUL.fields().contains(field)
                    || Format.ETCD.fields().contains(field)) {
                readInto(fields, field);
            } else {
                unknown = unknown.filter(Format.BALSA.fields()::contains).or(() -> Optional.of(name));
                ignore(name);
                parser.skipChildren();
            }
        }
        unknown.filter(any -> !fields.containsKey(Format.FLAGS)).ifPresent(name -> requireHarmless(name, fields));
        return fields;
    }

    /** A record without flags may not be Consul's at all, and ignoring this field would then store a wrong value. */
    private void requireHarmless(String unknown, Map<String, String> fields) {
        if (Format.BALSA.fields().contains(unknown)) {
            throw mistake(quoted(unknown) + " is a field of Balsa's records", "put the list into {\"entries\": LIST}");
        } else if (!fields.containsKey(Format.VALUE)) {
            throw mistake(
                    "this record has " + quoted(unknown) + ", but no \"value\"", "rename that field, or remove it");
        }
    }

    private void readInto(Map<String, String> fields, String field) throws IOException {
        if (parser.currentToken().isStructStart()) {
            throw misplacedField();
        } else if (!parser.hasToken(JsonToken.VALUE_NULL)) {
            fields.put(field, parser.getText());
        }
    }

    private Failure misplacedField() throws IOException {
        return mistake(
                "a record cannot have this " + quoted(parser.currentName()),
                "a value that is JSON must be a text between quotation marks, as jq's tojson makes it");
    }

    private Failure mistake(String cause, String hint) {
        return BulkFailures.badInput(here(parser.currentTokenLocation()) + ": " + cause, hint);
    }

    private String placeOf(IOException failure) {
        if (failure instanceof JsonProcessingException json && json.getLocation() != null) {
            return here(json.getLocation());
        }
        return parser == null ? input.name() : here(parser.currentLocation());
    }

    private String here(JsonLocation location) {
        return input.place(location, inRecord ? records : 0);
    }

    private static String quoted(String field) {
        return ProgressLine.quoted(field.getBytes(UTF_8));
    }
}
