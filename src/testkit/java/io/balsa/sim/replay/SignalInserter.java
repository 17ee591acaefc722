package io.balsa.sim.replay;

import java.lang.instrument.ClassFileTransformer;
import java.nio.ByteBuffer;
import java.security.ProtectionDomain;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Lets each {@link WatchedMethod} begin with a call of {@link ReadSignal#send}. */
final class SignalInserter implements ClassFileTransformer {
    private static final int VERSION_AT = 6;

    private final Set<WatchedMethod> changed = new HashSet<>();

    /** ASM refuses a version that is newer than itself, although the parts that are read here stay as they are. */
    static ClassReader readerOf(byte[] file) {
        return new ClassReader(withVersion(file.clone(), (short) Opcodes.V17));
    }

    /** Returns the changed file with the version that {@link #readerOf} has hidden. */
    static byte[] withVersionOf(byte[] original, ClassWriter changed) {
        return withVersion(changed.toByteArray(), ByteBuffer.wrap(original).getShort(VERSION_AT));
    }

    private static byte[] withVersion(byte[] file, short version) {
        return ByteBuffer.wrap(file).putShort(VERSION_AT, version).array();
    }

    @Override
    public byte[] transform(ClassLoader loader, String name, Class<?> type, ProtectionDomain domain, byte[] file) {
        if (type == null) {
            return null; // a class that is being loaded, perhaps for this transformer
        }
        ClassReader reader = readerOf(file);
        ClassWriter writer = new ClassWriter(reader, 0);
        reader.accept(new OfClass(type, writer), 0);
        return withVersionOf(file, writer);
    }

    /** The JVM ignores the exceptions of a transformer, and a newer JDK may have renamed a method. */
    List<WatchedMethod> missed() {
        return WatchedMethod.ALL.stream()
                .filter(method -> !changed.contains(method))
                .toList();
    }

    private final class OfClass extends ClassVisitor {
        private final Class<?> type;

        OfClass(Class<?> type, ClassWriter writer) {
            super(Opcodes.ASM9, writer);
            this.type = type;
        }

        @Override
        public MethodVisitor visitMethod(int access, String name, String descriptor, String generic, String[] thrown) {
            MethodVisitor writer = super.visitMethod(access, name, descriptor, generic, thrown);
            for (WatchedMethod method : WatchedMethod.ALL) {
                if (method.owner() == type
                        && method.signature().matcher(name + descriptor).lookingAt()) {
                    return new OfMethod(method, writer);
                }
            }
            return writer;
        }
    }

    private final class OfMethod extends MethodVisitor {
        private final WatchedMethod method;

        OfMethod(WatchedMethod method, MethodVisitor writer) {
            super(Opcodes.ASM9, writer);
            this.method = method;
        }

        @Override
        public void visitCode() {
            super.visitCode();
            if (method.subject() < 0) {
                visitInsn(Opcodes.ACONST_NULL);
            } else {
                visitVarInsn(Opcodes.ALOAD, method.subject());
            }
            visitIntInsn(Opcodes.SIPUSH, WatchedMethod.ALL.indexOf(method));
            String signal = Type.getInternalName(ReadSignal.class);
            visitMethodInsn(Opcodes.INVOKESTATIC, signal, "send", "(Ljava/lang/Object;I)V", false);
            changed.add(method);
        }

        @Override
        public void visitMaxs(int stack, int locals) {
            super.visitMaxs(Math.max(stack, 2), locals);
        }
    }
}
