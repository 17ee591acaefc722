package io.balsa.typed.protocol;

import io.balsa.InternalApi;
import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import java.io.IOException;
import java.util.List;

/** The answer to {@link EffectRequest.ListReaders}. {@code io.balsa.typed.Readers} explains its parts. */
@InternalApi
public record ReaderList(long newest, long kept, long bytes, List<Row> rows) {
    private static final byte MARK = '=';

    /** One reader. */
    public record Row(String name, long confirmed, long behind, long lagMillis) {}

    public byte[] encode() {
        return new ByteWriter()
                .octet(MARK)
                .number(newest)
                .number(kept)
                .number(bytes)
                .list(
                        rows,
                        (out, row) -> out.text(row.name())
                                .number(row.confirmed())
                                .number(row.behind())
                                .number(row.lagMillis()))
                .end();
    }

    /** @throws IOException when the bytes are another reply */
    public static ReaderList decode(byte[] reply) throws IOException {
        return ByteReader.decode(reply, IOException::new, in -> {
            if (in.octet() != MARK) {
                throw new IOException("it is not a list of readers");
            }
            return new ReaderList(in.number(), in.number(), in.number(), in.list(in.count(), ReaderList::row));
        });
    }

    private static Row row(ByteReader<IOException> in) throws IOException {
        return new Row(in.text(), in.number(), in.number(), in.number());
    }
}
