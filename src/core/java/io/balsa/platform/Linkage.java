package io.balsa.platform;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the classes and members of Pekko that Balsa uses and the class path lacks. The JVM notices each only at its
 * first use, which may be days after the start.
 */
final class Linkage {
    private static final String PEKKO = "org.apache.pekko.";
    private static final String BALSA_CLASS = "io\\.balsa\\.[\\w.$]+";
    private static final ClassLoader LOADER = Linkage.class.getClassLoader();

    private final Set<String> reached = new HashSet<>();
    private final Set<String> classes = new HashSet<>();
    private final Set<Member> members = new HashSet<>();

    /** A field, method or constructor. */
    private record Member(String owner, String name, String descriptor) {}

    /**
     * Reads a class of Balsa, and those that it leads to.
     *
     * @param follows whether to read a class that another one names
     */
    Linkage(String root, Predicate<String> follows) {
        Set<String> seen = new HashSet<>(List.of(root));
        Deque<String> unread = new ArrayDeque<>(seen);
        while (!unread.isEmpty()) {
            read(unread.remove())
                    .filter(name -> name.startsWith("io.balsa.") && name.matches(BALSA_CLASS) && follows.test(name))
                    .filter(seen::add)
                    .forEach(unread::add);
        }
    }

    /** Returns the classes of Balsa that were read. */
    Set<String> reached() {
        return reached;
    }

    /** Returns the names of what is missing or has another signature, sorted. */
    List<String> missing() {
        Stream<String> lostMembers = members.stream()
                .filter(member -> exists(member.owner()) && !exists(member))
                .map(member -> member.owner() + "." + member.name());
        return Stream.concat(classes.stream().filter(name -> !exists(name)), lostMembers)
                .distinct()
                .sorted()
                .toList();
    }

    /** Notes what a class uses of Pekko. Returns everything in it that may be the name of a class. */
    private Stream<String> read(String name) {
        try (InputStream file = Linkage.class.getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
            if (file == null) {
                return Stream.empty(); // a literal that names no class, or one of a module that is absent
            }
            reached.add(name);
            return note(name, ClassFile.of().parse(file.readAllBytes()));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private Stream<String> note(String name, ClassModel type) {
        boolean inherits = type.superclass().map(Linkage::nameOf).orElse("").startsWith(PEKKO);
        Stream.Builder<String> names = Stream.builder();
        for (PoolEntry entry : type.constantPool()) {
            switch (entry) {
                case ClassEntry used when nameOf(used).startsWith(PEKKO) -> classes.add(nameOf(used));
                case ClassEntry used -> names.add(nameOf(used));
                case StringEntry literal -> names.add(literal.stringValue());
                case MemberRefEntry used -> {
                    String owner = nameOf(used.owner());
                    if (owner.startsWith(PEKKO) || (inherits && owner.equals(name))) {
                        members.add(new Member(
                                owner, used.name().stringValue(), used.type().stringValue()));
                    }
                }
                default -> {}
            }
        }
        return names.build();
    }

    private static String nameOf(ClassEntry type) {
        return type.asInternalName().replace('/', '.');
    }

    private static boolean exists(String name) {
        try {
            Class.forName(name, false, LOADER);
            return true;
        } catch (ClassNotFoundException | LinkageError missing) {
            return false;
        }
    }

    private static boolean exists(Member member) {
        try {
            find(Class.forName(member.owner(), false, LOADER), member.name(), member.descriptor());
            return true;
        } catch (IllegalAccessException staticOrProtected) {
            return true;
        } catch (ReflectiveOperationException | TypeNotPresentException | LinkageError missing) {
            return false;
        }
    }

    private static void find(Class<?> owner, String name, String descriptor) throws ReflectiveOperationException {
        MethodHandles.Lookup lookup = MethodHandles.lookup();
        if (!descriptor.startsWith("(")) {
            lookup.findGetter(owner, name, type("()" + descriptor).returnType());
        } else if (name.equals("<init>")) {
            lookup.findConstructor(owner, type(descriptor));
        } else {
            lookup.findVirtual(owner, name, type(descriptor));
        }
    }

    private static MethodType type(String descriptor) {
        return MethodType.fromMethodDescriptorString(descriptor, LOADER);
    }
}
