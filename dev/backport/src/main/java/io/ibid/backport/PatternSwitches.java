package io.ibid.backport;

import static org.objectweb.asm.Opcodes.ACC_INTERFACE;
import static org.objectweb.asm.Opcodes.ACC_PRIVATE;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ACC_SYNTHETIC;
import static org.objectweb.asm.Opcodes.ALOAD;
import static org.objectweb.asm.Opcodes.F_SAME;
import static org.objectweb.asm.Opcodes.GETSTATIC;
import static org.objectweb.asm.Opcodes.IFEQ;
import static org.objectweb.asm.Opcodes.IFNONNULL;
import static org.objectweb.asm.Opcodes.IF_ICMPGT;
import static org.objectweb.asm.Opcodes.ILOAD;
import static org.objectweb.asm.Opcodes.INSTANCEOF;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.INVOKEVIRTUAL;
import static org.objectweb.asm.Opcodes.IOR;
import static org.objectweb.asm.Opcodes.IRETURN;
import static org.objectweb.asm.Opcodes.SIPUSH;

import java.util.List;
import org.objectweb.asm.ConstantDynamic;
import org.objectweb.asm.Label;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TypeInsnNode;

/**
 * Replaces the parts of pattern matching that need JDK 21. On JDK 21, a switch calls {@code SwitchBootstraps} for the
 * number of the first matching label, starting at a given label because a guard may have failed. Here a generated
 * method computes that number with a chain of tests.
 */
final class PatternSwitches {
    static final String BOOTSTRAPS = "java/lang/runtime/SwitchBootstraps";
    static final String MATCH_EXCEPTION = "java/lang/MatchException";

    private static final String MATCH_EXCEPTION_PARENT = "java/lang/RuntimeException";
    private static final int VALUE = 0;
    private static final int FIRST_LABEL = 1;

    private PatternSwitches() {}

    static void lower(ClassNode type) {
        boolean isInterface = (type.access & ACC_INTERFACE) != 0;
        for (MethodNode method : List.copyOf(type.methods)) {
            for (AbstractInsnNode instruction : method.instructions.toArray()) {
                switch (instruction) {
                    case InvokeDynamicInsnNode call
                    when call.bsm.getOwner().equals(BOOTSTRAPS) -> {
                        MethodNode chooser = chooser("switch$" + type.methods.size(), call);
                        type.methods.add(chooser);
                        method.instructions.set(
                                call,
                                new MethodInsnNode(INVOKESTATIC, type.name, chooser.name, chooser.desc, isInterface));
                    }
                    case TypeInsnNode creation
                    when creation.desc.equals(MATCH_EXCEPTION) -> creation.desc = MATCH_EXCEPTION_PARENT;
                    case MethodInsnNode call
                    when call.owner.equals(MATCH_EXCEPTION) -> call.owner = MATCH_EXCEPTION_PARENT;
                    default -> {}
                }
            }
        }
    }

    private static MethodNode chooser(String name, InvokeDynamicInsnNode call) {
        MethodNode code =
                new MethodNode(ACC_PRIVATE | ACC_STATIC | ACC_SYNTHETIC, name, "(Ljava/lang/Object;I)I", null, null);
        code.visitVarInsn(ALOAD, VALUE);
        returnUnless(code, IFNONNULL, -1, new Label());
        for (int i = 0; i < call.bsmArgs.length; i++) {
            Label next = new Label();
            code.visitVarInsn(ILOAD, FIRST_LABEL);
            code.visitIntInsn(SIPUSH, i);
            code.visitJumpInsn(IF_ICMPGT, next);
            test(code, call.bsmArgs[i], call);
            returnUnless(code, IFEQ, i, next);
        }
        code.visitIntInsn(SIPUSH, call.bsmArgs.length);
        code.visitInsn(IRETURN);
        code.visitMaxs(3, 2);
        return code;
    }

    private static void returnUnless(MethodNode code, int jump, int result, Label next) {
        code.visitJumpInsn(jump, next);
        code.visitIntInsn(SIPUSH, result);
        code.visitInsn(IRETURN);
        code.visitLabel(next);
        code.visitFrame(F_SAME, 0, null, 0, null);
    }

    /** Pushes whether the value matches the label. */
    private static void test(MethodNode code, Object label, InvokeDynamicInsnNode call) {
        switch (label) {
            case Type type -> {
                code.visitVarInsn(ALOAD, VALUE);
                code.visitTypeInsn(INSTANCEOF, type.getInternalName());
            }
            case String constant
            when call.name.equals("enumSwitch") -> testEnum(code, Type.getArgumentTypes(call.desc)[0], constant);
            case String text -> {
                code.visitLdcInsn(text);
                compareWithValue(code);
            }
            case Integer number -> testNumber(code, number);
            case ConstantDynamic enumDesc -> {
                ConstantDynamic classDesc = (ConstantDynamic) enumDesc.getBootstrapMethodArgument(1);
                String owner = (String) classDesc.getBootstrapMethodArgument(1);
                testEnum(code, Type.getObjectType(owner.replace('.', '/')), (String)
                        enumDesc.getBootstrapMethodArgument(2));
            }
            default -> throw new IllegalStateException("Cannot backport a switch with the label " + label);
        }
    }

    private static void testEnum(MethodNode code, Type type, String constant) {
        code.visitFieldInsn(GETSTATIC, type.getInternalName(), constant, type.getDescriptor());
        compareWithValue(code);
    }

    /** Tests all four boxed types, because the class file does not record which one the value has. */
    private static void testNumber(MethodNode code, int number) {
        testBox(code, "Integer", number);
        testBox(code, "Character", (char) number);
        code.visitInsn(IOR);
        testBox(code, "Short", (short) number);
        code.visitInsn(IOR);
        testBox(code, "Byte", (byte) number);
        code.visitInsn(IOR);
    }

    private static void testBox(MethodNode code, String box, int number) {
        String owner = "java/lang/" + box;
        code.visitLdcInsn(number);
        code.visitMethodInsn(INVOKESTATIC, owner, "valueOf", "(" + box.charAt(0) + ")L" + owner + ";", false);
        compareWithValue(code);
    }

    private static void compareWithValue(MethodNode code) {
        code.visitVarInsn(ALOAD, VALUE);
        code.visitMethodInsn(INVOKEVIRTUAL, "java/lang/Object", "equals", "(Ljava/lang/Object;)Z", false);
    }
}
