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
import java.io.CharConversionException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/** The input of an import as a stream of JSON in UTF-8, UTF-16 or UTF-32, and the messages for mistakes in it. */
final class JsonInput extends FilterInputStream {
    static final String FORMATS = "import reads what client.sh export, etcdctl get -w json and consul kv export write";
    static final String RAISE_LIMIT = "leave it out, or raise raft.max-command-size on all nodes and in --config";

    private static final String ONLY_JSON =
            FORMATS + ", as JSON in UTF-8 or UTF-16, and no snapshot, backup or compressed file";

    private final String name;
    private boolean hasEnded;

    /** @param name of the file, for messages */
    JsonInput(String name, InputStream bytes) {
        super(bytes);
        this.name = name;
    }

    /** Returns a parser that refuses much longer texts than such a value needs, so that its memory has a limit. */
    JsonParser parser(int maxValueBytes) throws IOException {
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

    /** Returns the failure for an exception of the parser. */
    Failure failure(String place, IOException cause) {
        if (cause instanceof StreamConstraintsException) {
            return BulkFailures.badInput(place + ": a text is longer than any value may be", RAISE_LIMIT);
        } else if (cause instanceof JsonProcessingException && hasEnded) {
            return BulkFailures.badInput(
                    place + ": the input ends before its JSON does",
                    "if it was cut short, export or copy it again; " + ONLY_JSON);
        } else if (cause instanceof JsonProcessingException || cause instanceof CharConversionException) {
            return BulkFailures.badInput(place + ": " + JsonSyntax.causeOf(cause), ONLY_JSON);
        }
        return BulkFailures.ofDisk("cannot read " + name, cause, "check the file; nothing was imported");
    }
}
