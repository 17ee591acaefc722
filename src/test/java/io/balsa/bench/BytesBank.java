package io.balsa.bench;

import io.balsa.machine.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** The tutorial's bank with binary commands. It does the same work on its map, so the two differ only in the typing. */
final class BytesBank implements StateMachine {
    private static final byte[] PAID = {1};
    private static final byte[] UNPAID = {0};

    private Map<String, Long> balances = new HashMap<>(Map.of("ann", 600L, "bob", 400L));

    static byte[] transfer(String from, String to, long amount) {
        byte[] payer = from.getBytes(StandardCharsets.UTF_8);
        byte[] payee = to.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Long.BYTES + 1 + payer.length + payee.length)
                .putLong(amount)
                .put((byte) payer.length)
                .put(payer)
                .put(payee)
                .array();
    }

    @Override
    public byte[] apply(long index, byte[] command) {
        long amount = ByteBuffer.wrap(command).getLong();
        int payee = Long.BYTES + 1 + command[Long.BYTES];
        String from = new String(command, Long.BYTES + 1, command[Long.BYTES], StandardCharsets.UTF_8);
        String to = new String(command, payee, command.length - payee, StandardCharsets.UTF_8);
        Map<String, Long> next = new HashMap<>(balances);
        boolean covered = amount > 0 && next.merge(from, -amount, Long::sum) >= 0;
        next.merge(to, amount, Long::sum);
        balances = covered ? next : balances;
        return covered ? PAID : UNPAID;
    }

    @Override
    public byte[] query(byte[] account) {
        long balance = balances.getOrDefault(new String(account, StandardCharsets.UTF_8), 0L);
        return ByteBuffer.allocate(Long.BYTES).putLong(balance).array();
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeInt(balances.size());
        for (Map.Entry<String, Long> account : new TreeMap<>(balances).entrySet()) {
            data.writeUTF(account.getKey());
            data.writeLong(account.getValue());
        }
    }

    @Override
    public void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        Map<String, Long> saved = new HashMap<>();
        for (int left = data.readInt(); left > 0; left--) {
            saved.put(data.readUTF(), data.readLong());
        }
        balances = saved;
    }
}
