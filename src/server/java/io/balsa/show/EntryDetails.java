package io.balsa.show;

import io.balsa.InternalApi;
import io.balsa.model.MachineAddress;
import io.balsa.model.Payload;
import io.balsa.protocol.reply.Digests;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;

/**
 * One entry with the exact bytes of its command. The words of an {@link EntryLine} are only a guess for a machine that
 * Balsa does not know.
 */
@InternalApi
public final class EntryDetails {
    private static final int BYTES_IN_A_ROW = 16;

    private EntryDetails() {}

    /** People get the fields and a dump of the bytes, scripts the bytes that the state machine gets. */
    public static Answer of(EntryLine line) {
        Map<String, Object> json = line.fieldsWithQuotes();
        if (!(line.entry().payload() instanceof Payload.Command command)) {
            return Answer.of(json, table(json));
        }
        boolean named = MachineAddress.isIn(command.command());
        byte[] bytes = named ? MachineAddress.content(command.command()) : command.command();
        json.put("machine", named ? MachineAddress.name(command.command()) : Digests.MAIN);
        json.put("size", bytes.length);
        TextTable fields = table(json);
        json.put("bytes", Base64.getEncoder().encodeToString(bytes));
        return Answer.of(json, bytes, () -> fields.aligned() + "\n" + dump(bytes));
    }

    private static TextTable table(Map<String, Object> fields) {
        TextTable table = new TextTable("FIELD", "VALUE");
        fields.forEach(table::row);
        return table;
    }

    private static String dump(byte[] bytes) {
        StringBuilder dump = new StringBuilder();
        for (int from = 0; from < bytes.length; from += BYTES_IN_A_ROW) {
            int to = Math.min(bytes.length, from + BYTES_IN_A_ROW);
            dump.append(HexFormat.of().toHexDigits(from)).append("  ");
            dump.append(HexFormat.ofDelimiter(" ").formatHex(bytes, from, to));
            dump.append("   ".repeat(from + BYTES_IN_A_ROW - to)).append("  ");
            for (int at = from; at < to; at++) {
                dump.append(bytes[at] >= ' ' && bytes[at] <= '~' ? (char) bytes[at] : '.');
            }
            dump.append('\n');
        }
        return dump.toString();
    }
}
