package io.balsa.sim.replay;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Lets a class use the members of {@link ClockAndSalt} in place of those that the JDK has under the same names. */
final class ClockRedirection extends ClassVisitor {
    private static final String TARGET = Type.getInternalName(ClockAndSalt.class);

    /** Each owner with its member. */
    private static final String[][] REPLACED = {
        {"java/lang/System", "currentTimeMillis"},
        {"java/lang/System", "nanoTime"},
        {"jdk/internal/misc/VM", "getNanoTimeAdjustment"},
        {"java/util/ImmutableCollections", "SALT32L"},
        {"java/util/ImmutableCollections", "REVERSE"}
    };

    private ClockRedirection(ClassWriter writer) {
        super(Opcodes.ASM9, writer);
    }

    /** Returns the changed class file; null, as agents say it, when the file names none of the members. */
    static byte[] applyTo(byte[] file) {
        String text = new String(file, ISO_8859_1);
        for (String[] member : REPLACED) {
            if (text.contains(member[0]) && text.contains(member[1])) {
                ClassReader reader = SignalInserter.readerOf(file);
                ClassWriter writer = new ClassWriter(reader, 0);
                reader.accept(new ClockRedirection(writer), 0);
                return SignalInserter.withVersionOf(file, writer);
            }
        }
        return null;
    }

    private static String ownerOf(String owner, String name) {
        for (String[] member : REPLACED) {
            if (member[0].equals(owner) && member[1].equals(name)) {
                return TARGET;
            }
        }
        return owner;
    }

    @Override
    public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] exceptions) {
        return new OfMethod(super.visitMethod(access, name, type, signature, exceptions));
    }

    private static final class OfMethod extends MethodVisitor {
        OfMethod(MethodVisitor writer) {
            super(Opcodes.ASM9, writer);
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String type) {
            super.visitFieldInsn(opcode, ownerOf(owner, name), name, type);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String type, boolean isInterface) {
            super.visitMethodInsn(opcode, ownerOf(owner, name), name, type, isInterface);
        }

        /** Redirects a method reference such as {@code System::nanoTime}. */
        @Override
        public void visitInvokeDynamicInsn(String name, String type, Handle bootstrap, Object... arguments) {
            for (int i = 0; i < arguments.length; i++) {
                if (arguments[i] instanceof Handle to) {
                    String owner = ownerOf(to.getOwner(), to.getName());
                    arguments[i] = new Handle(to.getTag(), owner, to.getName(), to.getDesc(), to.isInterface());
                }
            }
            super.visitInvokeDynamicInsn(name, type, bootstrap, arguments);
        }
    }
}
