package io.ibid.backport;

import java.util.List;
import java.util.stream.Stream;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodNode;

/** Gives the implicit methods of a record plain bodies, with the same results as those that the JDK generates. */
final class RecordBootstraps {
    private static final String BOOTSTRAPS = "java/lang/runtime/ObjectMethods";
    private static final String BUILDER = "java/lang/StringBuilder";

    private final ClassNode type;
    private final MethodNode code;
    private final List<Handle> components;

    private RecordBootstraps(ClassNode type, MethodNode method, InvokeDynamicInsnNode site) {
        this.type = type;
        this.code = method;
        // The first two arguments are the class and the names of the components.
        this.components =
                Stream.of(site.bsmArgs).skip(2).map(Handle.class::cast).toList();
    }

    static void lower(ClassNode type) {
        for (MethodNode method : type.methods) {
            for (AbstractInsnNode instruction : method.instructions.toArray()) {
                if (instruction instanceof InvokeDynamicInsnNode site
                        && site.bsm.getOwner().equals(BOOTSTRAPS)) {
                    new RecordBootstraps(type, method, site).replaceBody();
                }
            }
        }
    }

    private void replaceBody() {
        AbstractInsnNode[] old = code.instructions.toArray();
        code.instructions.clear();
        code.localVariables = null;
        Label start = new Label();
        code.visitLabel(start);
        for (AbstractInsnNode instruction : old) {
            if (instruction instanceof LineNumberNode number) {
                code.visitLineNumber(number.line, start);
            }
        }
        switch (code.name) {
            case "equals" -> writeEquals();
            case "hashCode" -> writeHashCode();
            case "toString" -> writeToString();
            default -> throw new IllegalStateException(type.name + "." + code.name + " is no method of every record");
        }
    }

    private void writeEquals() {
        Label differs = new Label();
        code.visitVarInsn(Opcodes.ALOAD, 1);
        code.visitTypeInsn(Opcodes.INSTANCEOF, type.name);
        code.visitJumpInsn(Opcodes.IFEQ, differs);
        for (Handle component : components) {
            Type operand = loadOwn(component);
            code.visitVarInsn(Opcodes.ALOAD, 1);
            code.visitTypeInsn(Opcodes.CHECKCAST, type.name);
            code.visitFieldInsn(Opcodes.GETFIELD, type.name, component.getName(), component.getDesc());
            if (Invocations.isReference(operand)) {
                callHelper(operand, "equals", "(" + operand + operand + ")Z");
                code.visitJumpInsn(Opcodes.IFEQ, differs);
            } else {
                callHelper(operand, "compare", "(" + operand + operand + ")I");
                code.visitJumpInsn(Opcodes.IFNE, differs);
            }
        }
        code.visitInsn(Opcodes.ICONST_1);
        code.visitInsn(Opcodes.IRETURN);
        code.visitLabel(differs);
        code.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        code.visitInsn(Opcodes.ICONST_0);
        code.visitInsn(Opcodes.IRETURN);
    }

    private void writeHashCode() {
        code.visitInsn(Opcodes.ICONST_0);
        for (Handle component : components) {
            code.visitIntInsn(Opcodes.BIPUSH, 31);
            code.visitInsn(Opcodes.IMUL);
            Type operand = loadOwn(component);
            callHelper(operand, "hashCode", "(" + operand + ")I");
            code.visitInsn(Opcodes.IADD);
        }
        code.visitInsn(Opcodes.IRETURN);
    }

    private void writeToString() {
        code.visitTypeInsn(Opcodes.NEW, BUILDER);
        code.visitInsn(Opcodes.DUP);
        code.visitMethodInsn(Opcodes.INVOKESPECIAL, BUILDER, "<init>", "()V", false);
        String opening = simpleName() + "[";
        for (int index = 0; index < components.size(); index++) {
            code.visitLdcInsn(
                    (index == 0 ? opening : ", ") + components.get(index).getName() + "=");
            append(Invocations.OBJECT);
            append(loadOwn(components.get(index)));
        }
        code.visitLdcInsn(components.isEmpty() ? opening + "]" : "]");
        append(Invocations.OBJECT);
        code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, BUILDER, "toString", "()Ljava/lang/String;", false);
        code.visitInsn(Opcodes.ARETURN);
    }

    private String simpleName() {
        return type.innerClasses.stream()
                .filter(inner -> inner.name.equals(type.name))
                .map(inner -> inner.innerName)
                .findAny()
                .orElse(type.name.substring(type.name.lastIndexOf('/') + 1));
    }

    private void append(Type operand) {
        code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, BUILDER, "append", "(" + operand + ")L" + BUILDER + ";", false);
    }

    /** Loads a component of {@code this}, and returns the type as which the library's methods take it. */
    private Type loadOwn(Handle component) {
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitFieldInsn(Opcodes.GETFIELD, type.name, component.getName(), component.getDesc());
        Type declared = Type.getType(component.getDesc());
        return declared.getSort() <= Type.CHAR ? declared : Invocations.computational(declared);
    }

    private void callHelper(Type operand, String method, String descriptor) {
        String owner = Invocations.isReference(operand)
                ? "java/util/Objects"
                : Invocations.box(operand).getInternalName();
        code.visitMethodInsn(Opcodes.INVOKESTATIC, owner, method, descriptor, false);
    }
}
