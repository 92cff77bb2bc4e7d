package io.ibid.web.parity;

import io.ibid.core.platform.Crc32c;
import io.ibid.web.parity.probe.PortableHex;
import io.ibid.web.parity.probe.PortableRandom;
import io.ibid.web.parity.probe.Probe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.commons.Remapper;

/**
 * Writes the classes that both sides run beside the unchanged core: tests and simulator as {@link Recording} rewrites
 * them, and the dispatcher.
 */
final class ProbeClasses {
    private static final Type RANDOM = Type.getType(PortableRandom.class);
    private static final Remapper PORTABLE_TYPES = new Remapper(Opcodes.ASM9) {
        @Override
        public String map(String name) {
            return switch (name) {
                case "java/util/SplittableRandom", "java/util/random/RandomGeneratorFactory" ->
                    RANDOM.getInternalName();
                case "java/util/HexFormat" -> Type.getInternalName(PortableHex.class);
                case "java/util/zip/CRC32C" -> Type.getInternalName(Crc32c.class);
                default -> name.matches("org/assertj/.*Assert") ? "java/lang/Object" : name;
            };
        }
    };

    private final Path output;
    private final List<Case> cases;

    ProbeClasses(Path output, List<Case> cases) {
        this.output = output;
        this.cases = cases;
    }

    void add(Path folder, Predicate<String> isObserved) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".class")).toList()) {
                ClassReader reader = new ClassReader(Files.readAllBytes(file));
                ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
                reader.accept(
                        new Rewriter(new ClassRemapper(writer, PORTABLE_TYPES), isObserved), ClassReader.EXPAND_FRAMES);
                Path target = output.resolve(reader.getClassName() + ".class");
                Files.createDirectories(target.getParent());
                Files.write(target, writer.toByteArray());
            }
        }
    }

    /** Also makes package-private members public, for the dispatcher. */
    private final class Rewriter extends ClassVisitor {
        private final Predicate<String> isObserved;
        private String owner = "";

        Rewriter(ClassVisitor next, Predicate<String> isObserved) {
            super(Opcodes.ASM9, next);
            this.isObserved = isObserved;
        }

        @Override
        public void visit(int version, int access, String name, String signature, String parent, String[] interfaces) {
            owner = name;
            super.visit(version, access | Opcodes.ACC_PUBLIC, name, signature, parent, interfaces);
        }

        @Override
        public MethodVisitor visitMethod(
                int access, String name, String descriptor, String signature, String[] thrown) {
            int opened = (access & (Opcodes.ACC_PRIVATE | Opcodes.ACC_PROTECTED)) == 0
                    ? access | Opcodes.ACC_PUBLIC
                    : access;
            MethodVisitor next = super.visitMethod(opened & ~Opcodes.ACC_NATIVE, name, descriptor, signature, thrown);
            if (owner.equals(Type.getInternalName(Probe.class)) && name.equals("dispatch")) {
                writeDispatcher(new GeneratorAdapter(next, access, name, descriptor), cv);
                return null;
            }
            // TeaVM may run an initializer earlier than the JVM does.
            return owner.equals(RANDOM.getInternalName()) || owner.endsWith("/query/Coverage")
                    ? next
                    : new Recording(
                            next, access, name, descriptor, name.equals("<clinit>") ? type -> false : isObserved);
        }
    }

    private void writeDispatcher(GeneratorAdapter code, ClassVisitor probe) {
        for (int number = 0; number < cases.size(); number++) {
            Method run = new Method("case" + number, "(I)V");
            writeCase(cases.get(number), new GeneratorAdapter(Opcodes.ACC_STATIC, run, null, null, probe));
            Label next = new Label();
            code.loadArg(0);
            code.push(number);
            code.ifICmp(GeneratorAdapter.NE, next);
            code.loadArg(1);
            code.invokeStatic(Type.getType(Probe.class), run);
            code.mark(next);
            code.visitFrame(Opcodes.F_NEW, 2, new Object[] {Opcodes.INTEGER, Opcodes.INTEGER}, 0, null);
        }
        code.returnValue();
        code.endMethod();
    }

    private static void writeCase(Case each, GeneratorAdapter code) {
        Type owner = Type.getType(each.method().getDeclaringClass());
        Method method = Method.getMethod(each.method());
        code.newInstance(owner);
        code.dup();
        code.invokeConstructor(owner, new Method("<init>", "()V"));
        for (var setUp : each.method().getDeclaringClass().getDeclaredMethods()) {
            if (setUp.isAnnotationPresent(BeforeEach.class)) {
                code.dup();
                code.invokeVirtual(owner, Method.getMethod(setUp));
            }
        }
        if (method.getDescriptor().equals("(Ljava/util/Random;)V")) {
            writeRounds(owner, method, code);
        } else {
            if (each.constant() != null) {
                code.visitLdcInsn(each.constant());
            } else if (each.method().getParameterCount() == 1) {
                code.loadArg(0);
            }
            code.invokeVirtual(owner, method);
            code.returnValue();
        }
        code.endMethod();
    }

    private static void writeRounds(Type owner, Method round, GeneratorAdapter code) {
        code.newInstance(RANDOM);
        code.dup();
        code.loadArg(0);
        code.cast(Type.INT_TYPE, Type.LONG_TYPE);
        code.invokeConstructor(RANDOM, new Method("<init>", "(J)V"));
        Label again = code.mark();
        code.visitFrame(Opcodes.F_NEW, 1, new Object[] {Opcodes.INTEGER}, 2, new Object[] {
            owner.getInternalName(), RANDOM.getInternalName()
        });
        code.dup2();
        code.invokeVirtual(owner, round);
        code.goTo(again);
    }
}
