package io.balsa.sim.replay;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;

/**
 * The constant pool of a class file (JVM specification, §4.4). An instruction names a field or a method by an entry of
 * the pool, so changing the class in that entry redirects all uses, and no instruction has to change.
 */
final class ConstantPool {
    private static final int COUNT_AT = 8;
    private static final int UTF8 = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;
    private static final int FIELD = 9;
    private static final int METHOD = 10;

    /** The size of an entry after its tag, by tag. Text has its own length in addition. */
    private static final int[] SIZES = {0, 2, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4, 2, 2};

    private static final byte[] TARGET =
            ClockAndSalt.class.getName().replace('.', '/').getBytes(ISO_8859_1);

    private final ByteBuffer file;

    /** Where each entry begins; 0 for the numbers that no entry has. */
    private final int[] offsets;

    private final int end;

    private ConstantPool(byte[] bytes) {
        file = ByteBuffer.wrap(bytes);
        offsets = new int[file.getChar(COUNT_AT)];
        int at = COUNT_AT + 2;
        int entry = 1;
        while (entry < offsets.length) {
            int tag = file.get(at);
            offsets[entry] = at;
            at += 1 + SIZES[tag] + (tag == UTF8 ? file.getChar(at + 1) : 0);
            entry += tag == LONG || tag == DOUBLE ? 2 : 1;
        }
        end = at;
    }

    /** Returns a class file that uses {@link ClockAndSalt}; null, as agents say it, when there is nothing to change. */
    static byte[] redirect(byte[] file) {
        return file.length > COUNT_AT ? new ConstantPool(file).redirected() : null;
    }

    private byte[] redirected() {
        ByteBuffer changed = null;
        for (int offset : offsets) {
            if (offset != 0 && isReplaced(offset)) {
                changed = changed == null ? withTarget() : changed;
                changed.putChar(offset + 1, (char) (offsets.length + 1));
            }
        }
        return changed == null ? null : changed.array();
    }

    /** Returns a copy with two more entries: the name of the target, and its class. */
    private ByteBuffer withTarget() {
        return ByteBuffer.allocate(file.capacity() + TARGET.length + 6)
                .put(file.array(), 0, end)
                .put((byte) UTF8)
                .putChar((char) TARGET.length)
                .put(TARGET)
                .put((byte) CLASS)
                .putChar((char) offsets.length)
                .put(file.array(), end, file.capacity() - end)
                .putChar(COUNT_AT, (char) (offsets.length + 2));
    }

    private boolean isReplaced(int offset) {
        if (file.get(offset) != FIELD && file.get(offset) != METHOD) {
            return false;
        }
        return switch (nameIn(file.getChar(offset + 1))) {
            case "java/lang/System" ->
                memberAt(offset).equals("currentTimeMillis") || memberAt(offset).equals("nanoTime");
            case "jdk/internal/misc/VM" -> memberAt(offset).equals("getNanoTimeAdjustment");
            case "java/util/ImmutableCollections" ->
                memberAt(offset).equals("SALT32L") || memberAt(offset).equals("REVERSE");
            default -> false;
        };
    }

    private String memberAt(int offset) {
        return nameIn(file.getChar(offset + 3));
    }

    /** Returns the name in an entry for a class, or for a name and a type. */
    private String nameIn(int entry) {
        int text = offsets[file.getChar(offsets[entry] + 1)];
        return new String(file.array(), text + 3, file.getChar(text + 1), ISO_8859_1);
    }
}
