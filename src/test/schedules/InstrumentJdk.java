import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.pastalab.fray.instrumentation.agent.asm.ClassReader;
import org.pastalab.fray.instrumentation.agent.asm.ClassVisitor;
import org.pastalab.fray.instrumentation.agent.asm.ClassWriter;
import org.pastalab.fray.instrumentation.agent.asm.MethodVisitor;
import org.pastalab.fray.instrumentation.agent.asm.Opcodes;
import org.pastalab.fray.instrumentation.base.JDKInstrumenterKt;
import org.pastalab.fray.instrumentation.base.visitors.TimeInstrumenter;

/**
 * Writes the classes of {@code java.base} with Fray's hooks into a folder, for {@code --patch-module}.
 *
 * <p>Fray gives its virtual clock only to the program, so the JDK's timers would wait for real time. Here they get that
 * clock too. Two more changes let a seed repeat its run: to {@code ThreadLocalRandom}, and to hash tables.
 */
public final class InstrumentJdk {
    private static final String CONCURRENT = "java/util/concurrent/";
    private static final String HASH_MAP = "java/util/HashMap";
    private static final String MIXERS = "jdk/internal/util/random/RandomSupport";

    private InstrumentJdk() {}

    /** @param arguments the folder */
    public static void main(String[] arguments) throws IOException {
        FileSystem image = FileSystems.getFileSystem(URI.create("jrt:/"));
        Path base = image.getPath("/modules/java.base");
        for (Path file : classesIn(base)) {
            String name = base.relativize(file).toString();
            Path target = Path.of(arguments[0], name);
            Files.createDirectories(target.getParent());
            try (InputStream in = Files.newInputStream(file)) {
                byte[] hooked = JDKInstrumenterKt.instrumentClass(name, in);
                Files.write(
                        target,
                        name.startsWith(CONCURRENT) || name.equals(HASH_MAP + ".class") ? repeatable(hooked) : hooked);
            }
        }
    }

    private static List<Path> classesIn(Path module) throws IOException {
        try (Stream<Path> files = Files.walk(module)) {
            return files.filter(file -> file.toString().endsWith(".class"))
                    .filter(file -> !file.endsWith("module-info.class"))
                    .filter(file -> !file.toString().contains("/jdk/internal/module/SystemModules"))
                    .toList();
        }
    }

    private static byte[] repeatable(byte[] code) {
        ClassReader reader = new ClassReader(code);
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        ClassVisitor timed = new TimeInstrumenter(writer);
        ClassVisitor changes =
                switch (reader.getClassName()) {
                    case CONCURRENT + "ThreadLocalRandom" -> new SeedFromClock(timed);
                    case CONCURRENT + "ConcurrentHashMap", HASH_MAP -> new WithoutIdentityHashes(timed);
                    default -> timed;
                };
        reader.accept(changes, ClassReader.EXPAND_FRAMES);
        return writer.toByteArray();
    }

    /** Lets {@code nextSeed} and {@code nextSecondarySeed} return the mixed bits of {@code System.nanoTime()}. */
    private static final class SeedFromClock extends ClassVisitor {
        SeedFromClock(ClassVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public MethodVisitor visitMethod(int access, String name, String type, String generic, String[] thrown) {
            MethodVisitor method = super.visitMethod(access, name, type, generic, thrown);
            if (!name.equals("nextSeed") && !name.equals("nextSecondarySeed")) {
                return method;
            }
            method.visitCode();
            method.visitMethodInsn(Opcodes.INVOKESTATIC, "java/lang/System", "nanoTime", "()J", false);
            method.visitMethodInsn(Opcodes.INVOKESTATIC, MIXERS, "mixMurmur64", "(J)J", false);
            boolean isLong = type.equals("()J");
            method.visitInsn(isLong ? Opcodes.NOP : Opcodes.L2I);
            method.visitInsn(isLong ? Opcodes.LRETURN : Opcodes.IRETURN);
            method.visitMaxs(0, 0);
            method.visitEnd();
            return null;
        }
    }

    /** Takes 0 for the hash of a key that has only its identity, because that hash differs from run to run. */
    private static final class WithoutIdentityHashes extends ClassVisitor {
        WithoutIdentityHashes(ClassVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public MethodVisitor visitMethod(int access, String name, String type, String generic, String[] thrown) {
            return new MethodVisitor(Opcodes.ASM9, super.visitMethod(access, name, type, generic, thrown)) {
                @Override
                public void visitMethodInsn(int opcode, String owner, String called, String form, boolean isInterface) {
                    if (owner.equals("java/lang/Object") && called.equals("hashCode")) {
                        writeHash(mv);
                    } else {
                        super.visitMethodInsn(opcode, owner, called, form, isInterface);
                    }
                }
            };
        }

        /** Computes {@code hash * signum(hash ^ identityHash)²}. A branch would need new stack frames. */
        private static void writeHash(MethodVisitor code) {
            code.visitInsn(Opcodes.DUP);
            code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, "java/lang/Object", "hashCode", "()I", false);
            code.visitInsn(Opcodes.DUP_X1);
            code.visitInsn(Opcodes.SWAP);
            code.visitMethodInsn(
                    Opcodes.INVOKESTATIC, "java/lang/System", "identityHashCode", "(Ljava/lang/Object;)I", false);
            code.visitInsn(Opcodes.IXOR);
            code.visitMethodInsn(Opcodes.INVOKESTATIC, "java/lang/Integer", "signum", "(I)I", false);
            code.visitInsn(Opcodes.DUP);
            code.visitInsn(Opcodes.IMUL);
            code.visitInsn(Opcodes.IMUL);
        }
    }
}
