package io.balsa.platform;

import java.io.DataInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The classes and members that a class file refers to, from its constant pool (JVM Specification, §4.4). */
final class ClassReferences {
    private static final int TEXT = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;
    private static final int STRING = 8;
    private static final int FIELD = 9;
    private static final int INTERFACE_METHOD = 11;
    private static final int METHOD_HANDLE = 15;
    private static final int METHOD_TYPE = 16;

    private final Constant[] pool;
    private final String superclass;

    /** A field, method or constructor. */
    record Member(String owner, String name, String descriptor) {}

    /** An entry of the pool, with a text or the indexes of other entries. */
    private record Constant(int tag, String text, int first, int second) {}

    ClassReferences(DataInputStream file) throws IOException {
        file.readLong(); // magic number and version
        pool = new Constant[file.readUnsignedShort()];
        int index = 1;
        while (index < pool.length) {
            int tag = file.readUnsignedByte();
            pool[index] = read(tag, file);
            index += tag == LONG || tag == DOUBLE ? 2 : 1;
        }
        file.readInt(); // flags, and the class itself
        superclass = name(pool[file.readUnsignedShort()]);
    }

    private static Constant read(int tag, DataInputStream file) throws IOException {
        return switch (tag) {
            case TEXT -> new Constant(tag, file.readUTF(), 0, 0);
            case CLASS, STRING, METHOD_TYPE -> new Constant(tag, "", file.readUnsignedShort(), 0);
            case LONG, DOUBLE -> new Constant(tag, "", file.readInt(), file.readInt());
            case METHOD_HANDLE -> new Constant(tag, "", file.readUnsignedByte(), file.readUnsignedShort());
            default -> new Constant(tag, "", file.readUnsignedShort(), file.readUnsignedShort());
        };
    }

    String superclass() {
        return superclass;
    }

    List<String> classes() {
        return constants(CLASS, CLASS).map(this::name).toList();
    }

    /** Returns the string literals. Some name a class that is loaded by reflection. */
    List<String> literals() {
        return constants(STRING, STRING).map(one -> pool[one.first()].text()).toList();
    }

    List<Member> members() {
        return constants(FIELD, INTERFACE_METHOD).map(this::member).toList();
    }

    private Member member(Constant reference) {
        Constant signature = pool[reference.second()];
        return new Member(
                name(pool[reference.first()]), pool[signature.first()].text(), pool[signature.second()].text());
    }

    private String name(Constant type) {
        return pool[type.first()].text().replace('/', '.');
    }

    private Stream<Constant> constants(int fromTag, int toTag) {
        return Arrays.stream(pool).filter(Objects::nonNull).filter(one -> one.tag() >= fromTag && one.tag() <= toTag);
    }
}
