package io.balsa.cli.bulk;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import java.io.BufferedInputStream;
import java.io.CharConversionException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/** The input of an import as a stream of JSON in UTF-8, UTF-16 or UTF-32, and the messages for mistakes in it. */
final class JsonInput extends FilterInputStream {
    static final String FORMATS = "import reads what client.sh export, etcdctl get -w json and consul kv export write";
    static final String RAISE_LIMIT = "leave it out, or raise raft.max-command-size on all nodes and in --config";

    /** The parts of Jackson's messages that speak of its own settings, and characters that a terminal would obey. */
    private static final String FOR_PROGRAMMERS = " \\(for \\w+ starting at .*|: maybe a .*|: enable `.*|\\p{Cntrl}";

    private static final byte[] GZIP = {0x1f, (byte) 0x8b};

    private final String name;
    private boolean hasEnded;

    /** @param name of the file, for messages */
    JsonInput(String name, InputStream bytes) {
        super(new BufferedInputStream(bytes));
        this.name = name;
    }

    /** Returns a parser that refuses much longer texts than such a value needs, so that its memory has a limit. */
    JsonParser parser(int maxValueBytes) throws IOException {
        in.mark(GZIP.length);
        if (Arrays.equals(in.readNBytes(GZIP.length), GZIP)) {
            throw BulkFailure.badInput(name + " is compressed", "gunzip -c FILE | client.sh import -");
        }
        in.reset();
        int longest = (int) Math.min(Integer.MAX_VALUE, 4L * maxValueBytes + Short.MAX_VALUE);
        return JsonFactory.builder()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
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
    BulkFailure failure(String place, IOException cause) {
        if (cause instanceof StreamConstraintsException) {
            return BulkFailure.badInput(place + ": a text is longer than any value may be", RAISE_LIMIT);
        } else if (cause instanceof JsonProcessingException && hasEnded) {
            return BulkFailure.badInput(
                    place + ": the input ends before its JSON does",
                    "if it was cut short, export or copy it again; else look for a missing bracket or quotation mark");
        } else if (cause instanceof JsonProcessingException wrong) {
            String why = wrong.getOriginalMessage().replaceAll(FOR_PROGRAMMERS, "");
            return BulkFailure.badInput(place + ": this is not JSON in UTF-8 or UTF-16: " + why, FORMATS);
        } else if (cause instanceof CharConversionException) {
            return BulkFailure.badInput(place + ": this is not JSON in UTF-8 or UTF-16", FORMATS);
        }
        return BulkFailure.ofDisk("cannot read " + name, cause, "check the file; nothing was imported");
    }
}
