package io.ibid.backport;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Writes the call that a method handle stands for, and the conversions that {@code LambdaMetafactory} specifies. */
final class Invocations {
    static final Type OBJECT = Type.getType(Object.class);

    private static final Map<Type, Type> BOXES = Map.of(
            Type.BOOLEAN_TYPE, Type.getType(Boolean.class),
            Type.CHAR_TYPE, Type.getType(Character.class),
            Type.BYTE_TYPE, Type.getType(Byte.class),
            Type.SHORT_TYPE, Type.getType(Short.class),
            Type.INT_TYPE, Type.getType(Integer.class),
            Type.LONG_TYPE, Type.getType(Long.class),
            Type.FLOAT_TYPE, Type.getType(Float.class),
            Type.DOUBLE_TYPE, Type.getType(Double.class));

    /** By the descriptors of both types. */
    private static final Map<String, Integer> WIDENINGS = Map.of(
            "IJ", Opcodes.I2L,
            "IF", Opcodes.I2F,
            "ID", Opcodes.I2D,
            "JF", Opcodes.L2F,
            "JD", Opcodes.L2D,
            "FD", Opcodes.F2D);

    private Invocations() {}

    /** Includes the receiver. */
    static List<Type> parameters(Handle target) {
        List<Type> types = new ArrayList<>(List.of(Type.getArgumentTypes(target.getDesc())));
        if (target.getTag() != Opcodes.H_INVOKESTATIC && !isConstructor(target)) {
            types.addFirst(Type.getObjectType(target.getOwner()));
        }
        return types;
    }

    static Type result(Handle target) {
        return isConstructor(target) ? Type.getObjectType(target.getOwner()) : Type.getReturnType(target.getDesc());
    }

    /** Writes what precedes the arguments. */
    static void begin(MethodVisitor code, Handle target) {
        if (isConstructor(target)) {
            code.visitTypeInsn(Opcodes.NEW, target.getOwner());
            code.visitInsn(Opcodes.DUP);
        }
    }

    /** Writes what follows the arguments. */
    static void end(MethodVisitor code, Handle target) {
        int opcode = switch (target.getTag()) {
            case Opcodes.H_INVOKESTATIC -> Opcodes.INVOKESTATIC;
            case Opcodes.H_INVOKESPECIAL, Opcodes.H_NEWINVOKESPECIAL -> Opcodes.INVOKESPECIAL;
            case Opcodes.H_INVOKEINTERFACE -> Opcodes.INVOKEINTERFACE;
            default -> Opcodes.INVOKEVIRTUAL;
        };
        code.visitMethodInsn(opcode, target.getOwner(), target.getName(), target.getDesc(), target.isInterface());
    }

    private static boolean isConstructor(Handle target) {
        return target.getTag() == Opcodes.H_NEWINVOKESPECIAL;
    }

    static boolean isReference(Type type) {
        return type.getSort() >= Type.ARRAY;
    }

    /** Returns the type as which the JVM computes with a value, and {@code Object} for every reference. */
    static Type computational(Type type) {
        if (isReference(type)) {
            return OBJECT;
        }
        return type.getSort() <= Type.INT ? Type.INT_TYPE : type;
    }

    static Type box(Type primitive) {
        return BOXES.getOrDefault(primitive, OBJECT);
    }

    /**
     * Converts the value on the stack. Even a widening of a reference gets a cast, because the verifier would otherwise
     * load both classes.
     *
     * @param generic the type that the value had before its erasure to {@code from}
     */
    static void convert(MethodVisitor code, Type from, Type generic, Type to) {
        if (isReference(from) && isReference(to)) {
            if (!from.equals(to) && !to.equals(OBJECT)) {
                code.visitTypeInsn(Opcodes.CHECKCAST, to.getInternalName());
            }
        } else if (isReference(from)) {
            Type unboxed = generic.equals(box(Type.CHAR_TYPE)) ? Type.CHAR_TYPE : to;
            String owner = unboxed.getSort() <= Type.CHAR ? box(unboxed).getInternalName() : "java/lang/Number";
            code.visitTypeInsn(Opcodes.CHECKCAST, owner);
            code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, owner, unboxed.getClassName() + "Value", "()" + unboxed, false);
            convert(code, unboxed, unboxed, to);
        } else if (isReference(to)) {
            Type box = box(from);
            code.visitMethodInsn(Opcodes.INVOKESTATIC, box.getInternalName(), "valueOf", "(" + from + ")" + box, false);
        } else {
            Integer widening = WIDENINGS.get(computational(from).getDescriptor() + computational(to));
            if (widening != null) {
                code.visitInsn(widening);
            }
        }
    }
}
