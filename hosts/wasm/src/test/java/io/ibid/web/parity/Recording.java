package io.ibid.web.parity;

import io.ibid.web.parity.probe.PortableRandom;
import io.ibid.web.parity.probe.PortableSignatures;
import io.ibid.web.parity.probe.Transcript;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;

/**
 * Rewrites a test method so that it writes a {@link Transcript} of the values that it asserts on, and of the strings,
 * bytes and values that the core returns to it. AssertJ cannot be compiled to Wasm, so its calls are removed. The
 * original test checks on the JVM that those values are right.
 */
final class Recording extends GeneratorAdapter {
    private static final String TRANSCRIPT = Type.getInternalName(Transcript.class);
    private static final String RANDOM = Type.getInternalName(PortableRandom.class);
    private static final Pattern RECORDED =
            Pattern.compile("\\[B|Ljava/lang/String;|Lio/ibid/core/value/Value(\\$\\w+)?;");

    private final Predicate<String> isObserved;

    /** @param isObserved whether the results of a class's methods are recorded */
    Recording(MethodVisitor next, int access, String name, String descriptor, Predicate<String> isObserved) {
        super(Opcodes.ASM9, next, access, name, descriptor);
        this.isObserved = isObserved;
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        super.visitTypeInsn(opcode, opcode == Opcodes.NEW && type.equals("java/util/Random") ? RANDOM : type);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        if (owner.startsWith("org/assertj/") && !name.equals("call")) {
            replaceAssertion(name, descriptor);
        } else if (owner.equals("java/util/Random") && name.equals("<init>")
                || owner.equals("java/util/Collections") && name.equals("shuffle")) {
            super.visitMethodInsn(opcode, RANDOM, name, descriptor, false);
        } else if (owner.endsWith("/SimulatedSignatures") && name.equals("signature")) {
            super.visitMethodInsn(opcode, Type.getInternalName(PortableSignatures.class), name, descriptor, false);
        } else if (owner.endsWith("/query/Coverage") && !name.equals("<init>")) {
            skipCoverage(opcode, descriptor);
        } else if (owner.endsWith("/ProcessorTime") && name.equals("atMost")) {
            Type work = Type.getArgumentTypes(descriptor)[1];
            super.visitMethodInsn(Opcodes.INVOKEINTERFACE, work.getInternalName(), "run", "()V", true);
            pop();
        } else if (owner.equals("java/lang/Boolean") && name.equals("getBoolean")) {
            pop();
            push(false);
        } else {
            super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
            if (isObserved.test(owner)
                    && !name.equals("toString")
                    && RECORDED.matcher(Type.getReturnType(descriptor).getDescriptor())
                            .matches()) {
                recordTop();
            }
        }
    }

    /** The actual value takes the place of AssertJ's object in a chain of calls. */
    private void replaceAssertion(String name, String descriptor) {
        Type[] parameters = Type.getArgumentTypes(descriptor);
        if (name.startsWith("catchThrowable")) {
            callTranscript(name, descriptor);
        } else if (name.startsWith("assertThat")) {
            valueOf(parameters[0]);
            recordTop();
        } else if (name.equals("isEqualTo") && parameters.length == 1) {
            valueOf(parameters[0]);
            callTranscript(name, "(Ljava/lang/Object;Ljava/lang/Object;)Ljava/lang/Object;");
        } else {
            popAll(parameters);
            if (name.equals("fail")) {
                push(Transcript.FAILED);
                recordTop();
            }
            if (descriptor.endsWith(")V")) {
                pop();
            }
        }
    }

    /** The oracles count the syntax that they have covered by reflection. */
    private void skipCoverage(int opcode, String descriptor) {
        popAll(Type.getArgumentTypes(descriptor));
        if (opcode != Opcodes.INVOKESTATIC) {
            pop();
        }
        if (!descriptor.endsWith(")V")) {
            super.visitMethodInsn(Opcodes.INVOKESTATIC, "java/util/Set", "of", "()Ljava/util/Set;", true);
        }
    }

    private void popAll(Type[] types) {
        List.of(types).reversed().forEach(type -> visitInsn(type.getSize() == 2 ? Opcodes.POP2 : Opcodes.POP));
    }

    private void recordTop() {
        dup();
        callTranscript("add", "(Ljava/lang/Object;)V");
    }

    private void callTranscript(String name, String descriptor) {
        super.visitMethodInsn(Opcodes.INVOKESTATIC, TRANSCRIPT, name, descriptor, false);
    }
}
