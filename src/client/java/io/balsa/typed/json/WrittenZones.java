package io.balsa.typed.json;

import static java.io.ObjectStreamConstants.SC_BLOCK_DATA;
import static java.io.ObjectStreamConstants.SC_EXTERNALIZABLE;
import static java.io.ObjectStreamConstants.STREAM_MAGIC;
import static java.io.ObjectStreamConstants.STREAM_VERSION;
import static java.io.ObjectStreamConstants.TC_BLOCKDATALONG;
import static java.io.ObjectStreamConstants.TC_CLASSDESC;
import static java.io.ObjectStreamConstants.TC_ENDBLOCKDATA;
import static java.io.ObjectStreamConstants.TC_NULL;
import static java.io.ObjectStreamConstants.TC_OBJECT;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.zone.ZoneRulesException;

/**
 * Creates a zone or a time exactly as another JDK has written it, even if this JDK lacks the zone or has other rules
 * for it. Such a value can be compared, printed and stored. A calculation with it uses the rules of this JDK.
 *
 * <p>Every factory of {@code java.time} consults the rules. Only the documented serialized form does not; see {@link
 * ZoneId}. This class writes that form itself, so no input can choose a class.
 */
final class WrittenZones {
    private static final String SERIALIZED_CLASS = "java.time.Ser";
    private static final long SERIALIZED_VERSION = -7683839454370182990L;
    private static final int ZONED_DATE_TIME = 6;
    private static final int REGION = 7;
    private static final int OFFSET_IN_SECONDS = 127;

    private WrittenZones() {}

    static ZoneId zone(String id) throws IOException {
        try {
            return ZoneId.of(id);
        } catch (ZoneRulesException unknown) {
            return (ZoneId) deserialized(new ByteArrayOutputStream(), id);
        }
    }

    /** @param region the id of a zone that is not an offset */
    static ZonedDateTime time(OffsetDateTime time, String region) throws IOException {
        try {
            return ZonedDateTime.ofStrict(time.toLocalDateTime(), time.getOffset(), ZoneId.of(region));
        } catch (DateTimeException byTheRulesOfThisJdk) {
            ByteArrayOutputStream fields = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(fields);
            out.writeByte(ZONED_DATE_TIME);
            out.writeInt(time.getYear());
            out.writeByte(time.getMonthValue());
            out.writeByte(time.getDayOfMonth());
            out.writeByte(time.getHour());
            out.writeByte(time.getMinute());
            out.writeByte(time.getSecond());
            out.writeInt(time.getNano());
            out.writeByte(OFFSET_IN_SECONDS);
            out.writeInt(time.getOffset().getTotalSeconds());
            return (ZonedDateTime) deserialized(fields, region);
        }
    }

    /** Returns the value that has these fields, and then a region. */
    private static Object deserialized(ByteArrayOutputStream fields, String region) throws IOException {
        DataOutputStream last = new DataOutputStream(fields);
        last.writeByte(REGION);
        last.writeUTF(region);
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(streamOf(fields)))) {
            in.setObjectInputFilter(any -> ObjectInputFilter.Status.ALLOWED); // replaces the filter of the process
            return in.readObject();
        } catch (ClassNotFoundException | IOException e) {
            throw new HostLacksNameException("this JDK cannot read a time in " + region + " (" + e + "): update it");
        }
    }

    private static byte[] streamOf(ByteArrayOutputStream fields) throws IOException {
        ByteArrayOutputStream stream = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(stream);
        out.writeShort(STREAM_MAGIC);
        out.writeShort(STREAM_VERSION);
        out.write(new byte[] {TC_OBJECT, TC_CLASSDESC});
        out.writeUTF(SERIALIZED_CLASS);
        out.writeLong(SERIALIZED_VERSION);
        out.writeByte(SC_EXTERNALIZABLE | SC_BLOCK_DATA);
        out.writeShort(0); // the class declares no fields
        out.write(new byte[] {TC_ENDBLOCKDATA, TC_NULL, TC_BLOCKDATALONG});
        out.writeInt(fields.size());
        fields.writeTo(out);
        out.writeByte(TC_ENDBLOCKDATA);
        return stream.toByteArray();
    }
}
