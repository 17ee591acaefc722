package io.balsa.sim.replay;

import io.balsa.machine.StateMachine;
import java.lang.StackWalker.StackFrame;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Tells the static fields of a test from those that its machine uses. A factory is mostly a lambda of the test, so the
 * second JVM runs the test's static initializer, which may read a number of seeds as well as a limit for the machine.
 *
 * @param files of the user's classes that the replays have loaded, by their names
 * @param machines the names of the classes of the machines
 */
record StaticFields(Map<String, byte[]> files, List<String> machines) {
    /** A use of a field or a method of some class. */
    private record Use(String owner, String member) {}

    /** An instruction of a static initializer that sets a static field. */
    private record Assignment(Use field, int line) {}

    /** Returns whether one of these running initializers is that of a machine, or sets a field that a machine uses. */
    boolean reachMachine(List<StackFrame> initializers) {
        Set<Use> uses = usesOfMachines(
                initializers.stream().map(StackFrame::getClassName).toList());
        return initializers.stream()
                .anyMatch(frame -> StateMachine.class.isAssignableFrom(frame.getDeclaringClass())
                        || fieldSetBy(frame).anyMatch(uses::contains));
    }

    private Stream<Use> fieldSetBy(StackFrame initializer) {
        return read(initializer.getClassName()).assignments.stream()
                .filter(assignment -> assignment.line() >= initializer.getLineNumber())
                .limit(1)
                .map(Assignment::field);
    }

    /** Follows the classes that the machines use, but not into those of the test, which use their own fields. */
    private Set<Use> usesOfMachines(List<String> ofTest) {
        Set<Use> uses = new HashSet<>();
        Set<String> seen = new HashSet<>(ofTest);
        Deque<String> next = new ArrayDeque<>(machines);
        while (!next.isEmpty()) {
            String name = next.remove();
            if (seen.add(name)) {
                List<Use> own = read(name).uses;
                uses.addAll(own);
                own.forEach(use -> next.add(use.owner()));
            }
        }
        return uses;
    }

    private Instructions read(String className) {
        Instructions instructions = new Instructions();
        ClassVisitor methods = new ClassVisitor(Opcodes.ASM9) {
            @Override
            public MethodVisitor visitMethod(int access, String name, String type, String generic, String[] thrown) {
                instructions.inInitializer = name.equals(ReadWatcher.INITIALIZER);
                instructions.line = 0;
                return instructions;
            }
        };
        if (files.containsKey(className)) {
            SignalInserter.readerOf(files.get(className)).accept(methods, 0);
        }
        return instructions;
    }

    /** Collects from all methods of one class. */
    private static final class Instructions extends MethodVisitor {
        private final List<Use> uses = new ArrayList<>();
        private final List<Assignment> assignments = new ArrayList<>();
        private boolean inInitializer;
        private int line;

        Instructions() {
            super(Opcodes.ASM9);
        }

        @Override
        public void visitLineNumber(int number, Label start) {
            line = Math.max(line, number); // the end of a statement of several lines may have the number of its first
        }

        @Override
        public void visitFieldInsn(int operation, String owner, String name, String type) {
            Use field = add(owner, name);
            if (inInitializer && operation == Opcodes.PUTSTATIC) {
                assignments.add(new Assignment(field, line));
            }
        }

        @Override
        public void visitMethodInsn(int operation, String owner, String name, String type, boolean ofInterface) {
            add(owner, name + type);
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String type, Handle bootstrap, Object... arguments) {
            for (Object argument : arguments) {
                if (argument instanceof Handle reference) {
                    add(reference.getOwner(), reference.getName() + reference.getDesc());
                }
            }
        }

        private Use add(String owner, String member) {
            Use use = new Use(owner.replace('/', '.'), member);
            uses.add(use);
            return use;
        }
    }
}
