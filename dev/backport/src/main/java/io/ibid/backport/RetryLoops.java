package io.ibid.backport;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.AnnotationNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FrameNode;
import org.objectweb.asm.tree.IincInsnNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TryCatchBlockNode;
import org.objectweb.asm.tree.VarInsnNode;

/**
 * Replaces the annotation {@code RetriedOnFullHeap} with the code that javac gives this loop, so that TeaVM, D8 and
 * GraalVM meet nothing new. {@code HeapWait} is in the package of the annotation.
 *
 * <pre>{@code
 * while (true) {
 *     try { BODY; return; } catch (OutOfMemoryError full) { HeapWait.after(full); }
 * }
 * }</pre>
 */
final class RetryLoops {
    private static final String ANNOTATION = "RetriedOnFullHeap";
    private static final String WAIT_CLASS = "HeapWait";
    private static final String ERROR = "java/lang/OutOfMemoryError";

    private final String owner;
    private final MethodNode method;
    private final InsnList code;

    /** Includes the slot of {@code this}. */
    private final int parameterSlots;

    private RetryLoops(String owner, MethodNode method) {
        this.owner = owner;
        this.method = method;
        this.code = method.instructions;
        this.parameterSlots = (Type.getArgumentsAndReturnSizes(method.desc) >> 2) - (isStatic(method) ? 1 : 0);
    }

    /** @throws IllegalStateException if an annotated method cannot start again */
    static void lower(ClassNode type) {
        for (MethodNode method : type.methods) {
            if (method.invisibleAnnotations == null) {
                continue;
            }
            for (AnnotationNode annotation : List.copyOf(method.invisibleAnnotations)) {
                String name = Type.getType(annotation.desc).getInternalName();
                if (name.endsWith("/" + ANNOTATION)) {
                    RetryLoops loop = new RetryLoops(type.name, method);
                    loop.checkUse();
                    loop.wrapBody(name.replace(ANNOTATION, WAIT_CLASS));
                    method.invisibleAnnotations.remove(annotation);
                }
            }
        }
    }

    /** Gives the static initializer the loop too, because a class whose initializer has thrown stays unusable. */
    static void wrapInitializer(ClassNode type, String waitClass) {
        for (MethodNode method : type.methods) {
            if (method.name.equals("<clinit>")) {
                new RetryLoops(type.name, method).wrapBody(waitClass);
            }
        }
    }

    /** Returns the internal name of {@code HeapWait}, if it is among the types. */
    static Optional<String> findWaitClass(List<ClassNode> types) {
        return types.stream()
                .map(type -> type.name)
                .filter(name -> name.endsWith("/" + WAIT_CLASS))
                .findFirst();
    }

    private void checkUse() {
        rejectIf(method.name.equals("<init>"), "is a constructor");
        rejectIf(code.size() == 0, "has no body");
        rejectIf((method.access & Opcodes.ACC_SYNCHRONIZED) != 0, "holds its lock while it waits");
        code.forEach(instruction -> rejectIf(assignsParameter(instruction), "assigns a parameter"));
    }

    private boolean assignsParameter(AbstractInsnNode instruction) {
        return switch (instruction) {
            case IincInsnNode increment -> increment.var < parameterSlots;
            case VarInsnNode access -> access.getOpcode() >= Opcodes.ISTORE && access.var < parameterSlots;
            default -> false;
        };
    }

    private void rejectIf(boolean isMisused, String reason) {
        if (isMisused) {
            throw new IllegalStateException(
                    owner + "." + method.name + " cannot be @" + ANNOTATION + ", because it " + reason);
        }
    }

    private void wrapBody(String waitClass) {
        LabelNode start = new LabelNode();
        LabelNode handler = new LabelNode();
        if (!startsWithFrame()) {
            code.insert(new FrameNode(Opcodes.F_SAME, 0, null, 0, null));
        }
        code.insert(start);
        coverBody(start, handler);
        Object[] locals = parameterTypes();
        code.add(handler);
        code.add(new FrameNode(Opcodes.F_FULL, locals.length, locals, 1, new Object[] {ERROR}));
        code.add(new VarInsnNode(Opcodes.ASTORE, parameterSlots));
        code.add(new VarInsnNode(Opcodes.ALOAD, parameterSlots));
        code.add(new MethodInsnNode(Opcodes.INVOKESTATIC, waitClass, "after", "(L" + ERROR + ";)V"));
        code.add(new JumpInsnNode(Opcodes.GOTO, start));
        method.maxLocals = Math.max(method.maxLocals, parameterSlots + 1);
        method.maxStack = Math.max(method.maxStack, 1);
    }

    /** A body that begins with a loop has a frame there already. */
    private boolean startsWithFrame() {
        AbstractInsnNode node = code.getFirst();
        while (node.getOpcode() < 0 && !(node instanceof FrameNode)) {
            node = node.getNext();
        }
        return node instanceof FrameNode;
    }

    /** Like javac, leaves the returns out of the handler's ranges, and lets the body's own handlers come first. */
    private void coverBody(LabelNode start, LabelNode handler) {
        LabelNode from = start;
        boolean hasCode = false;
        for (AbstractInsnNode node : code.toArray()) {
            if (node.getOpcode() >= Opcodes.IRETURN && node.getOpcode() <= Opcodes.RETURN) {
                if (hasCode) {
                    LabelNode to = new LabelNode();
                    code.insertBefore(node, to);
                    method.tryCatchBlocks.add(new TryCatchBlockNode(from, to, handler, ERROR));
                }
                from = new LabelNode();
                code.insert(node, from);
                hasCode = false;
            } else if (node.getOpcode() >= 0) {
                hasCode = true;
            }
        }
        if (hasCode) {
            method.tryCatchBlocks.add(new TryCatchBlockNode(from, handler, handler, ERROR));
        }
    }

    private Object[] parameterTypes() {
        List<Object> types = new ArrayList<>();
        if (!isStatic(method)) {
            types.add(owner);
        }
        for (Type type : Type.getArgumentTypes(method.desc)) {
            types.add(
                    switch (type.getSort()) {
                        case Type.OBJECT, Type.ARRAY -> type.getInternalName();
                        case Type.LONG -> Opcodes.LONG;
                        case Type.FLOAT -> Opcodes.FLOAT;
                        case Type.DOUBLE -> Opcodes.DOUBLE;
                        default -> Opcodes.INTEGER;
                    });
        }
        return types.toArray();
    }

    private static boolean isStatic(MethodNode method) {
        return (method.access & Opcodes.ACC_STATIC) != 0;
    }
}
