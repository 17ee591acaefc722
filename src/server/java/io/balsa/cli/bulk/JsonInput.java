package io.balsa.cli.bulk;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.balsa.cli.failure.Failure;
import io.balsa.show.JsonSyntax;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.CharConversionException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;

/** The input of an import as a stream of JSON in UTF-8, UTF-16 or UTF-32, and the messages for mistakes in it. */
final class JsonInput extends FilterInputStream {
    static final String FORMATS = "import reads what client.sh export, etcdctl get -w json and consul kv export write";
    static final String RAISE_LIMIT = "leave it out, or raise raft.max-command-size on all nodes and in --config";

    /** The cause of a mistake is looked for in so many bytes. Files that people write by hand are shorter. */
    private static final int HEAD_BYTES = 1024 * 1024;

    private final String name;
    private final ByteArrayOutputStream head = new ByteArrayOutputStream();
    private boolean hasEnded;

    /** @param name of the file, for messages */
    JsonInput(String name, InputStream bytes) {
        super(new BufferedInputStream(bytes));
        this.name = name;
    }

    /** Returns a parser that refuses much longer texts than such a value needs, so that its memory has a limit. */
    JsonParser parser(int maxValueBytes) throws IOException {
        BinaryInput.refuse(name, in);
        int longest = (int) Math.min(Integer.MAX_VALUE, 4L * maxValueBytes + Short.MAX_VALUE);
        return JsonFactory.builder()
                .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
                .streamReadConstraints(
                        StreamReadConstraints.builder().maxStringLength(longest).build())
                .build()
                .createParser(this);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        int count = super.read(bytes, offset, length);
        hasEnded |= count < 0;
        if (count > 0 && head.size() < HEAD_BYTES) {
            head.write(bytes, offset, count);
        }
        return count;
    }

    String name() {
        return name;
    }

    /** @param record the number of the record at this place, from 1 on; 0 outside of the records */
    String place(JsonLocation location, long record) {
        return name + ", line " + location.getLineNr() + ", column " + location.getColumnNr()
                + (record == 0 ? "" : ", record " + record);
    }

    /** Returns the failure for an exception of the parser, whose message speaks of its own classes and features. */
    Failure failure(String place, IOException cause, boolean isInFirstDocument) {
        if (cause instanceof StreamConstraintsException) {
            return BulkFailures.badInput(place + ": a text is longer than any value may be", RAISE_LIMIT);
        } else if (cause instanceof JsonProcessingException && hasEnded) {
            return BulkFailures.badInput(
                    place + ": the input ends before its JSON does",
                    "if it was cut short, export or copy it again; else look for a missing bracket or quotation mark");
        } else if (cause instanceof JsonProcessingException || cause instanceof CharConversionException) {
            Optional<String> flaw = isInFirstDocument ? flawInHead() : Optional.empty();
            return BulkFailures.badInput(
                    flaw.map(found -> name + ", " + found).orElse(place + ": this is not JSON in UTF-8 or UTF-16"),
                    "look at the commas, quotation marks and brackets there; " + FORMATS);
        }
        return BulkFailures.ofDisk("cannot read " + name, cause, "check the file; nothing was imported");
    }

    /** Returns the place and the cause of the first mistake, if all that was read is at hand and is not UTF-16. */
    private Optional<String> flawInHead() {
        byte[] bytes = JsonSyntax.withoutMark(head.toByteArray());
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] < 0) { // the last read may have ended within a character
            end--;
        }
        boolean isUtf16 = end < 2 || bytes[0] <= 0 || bytes[1] == 0;
        return head.size() >= HEAD_BYTES || isUtf16
                ? Optional.empty()
                : JsonSyntax.flawIn(Arrays.copyOf(bytes, end), StreamReadConstraints.DEFAULT_MAX_DEPTH);
    }
}
