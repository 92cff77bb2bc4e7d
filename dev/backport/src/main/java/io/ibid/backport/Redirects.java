package io.ibid.backport;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FrameNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Redirects calls of missing methods, and references to them, to the public methods of the classes {@code …Backports}.
 */
final class Redirects {
    private record Signature(String name, String descriptor, boolean isStatic) {}

    /** For each original signature, the backports by the class that declares the original. */
    private final Map<Signature, Map<String, Handle>> backports = new HashMap<>();

    private final Api hierarchy;

    Redirects(List<ClassNode> types, Api hierarchy) {
        this.hierarchy = hierarchy;
        for (ClassNode type : types) {
            if (holdsBackports(type)) {
                type.methods.stream()
                        .filter(method -> (method.access & Opcodes.ACC_PUBLIC) != 0)
                        .forEach(method -> add(type, method));
            }
        }
    }

    private static boolean holdsBackports(ClassNode type) {
        return type.name.endsWith("Backports");
    }

    private void add(ClassNode type, MethodNode method) {
        Type owner = staticOwner(method);
        Signature original = new Signature(method.name, method.desc, true);
        if (owner == null) {
            owner = Type.getArgumentTypes(method.desc)[0];
            original = new Signature(
                    method.name,
                    "(" + method.desc.substring(1 + owner.getDescriptor().length()),
                    false);
        }
        backports
                .computeIfAbsent(original, first -> new HashMap<>())
                .put(
                        owner.getInternalName(),
                        new Handle(Opcodes.H_INVOKESTATIC, type.name, method.name, method.desc, false));
    }

    private static @Nullable Type staticOwner(MethodNode method) {
        return Stream.ofNullable(method.visibleAnnotations)
                .flatMap(List::stream)
                .filter(annotation -> annotation.desc.endsWith("/StaticOf;"))
                .map(annotation -> (Type) annotation.values.get(1))
                .findAny()
                .orElse(null);
    }

    /**
     * Leaves alone the calls of {@code super} and those inside backports, which could recurse for ever. The check then
     * reports them.
     */
    void apply(ClassNode type, MethodNode method, List<Api> runtimes) {
        if (holdsBackports(type)) {
            return;
        }
        for (AbstractInsnNode instruction : method.instructions.toArray()) {
            if (instruction instanceof MethodInsnNode call && call.getOpcode() != Opcodes.INVOKESPECIAL) {
                Handle backport = find(
                        call.owner,
                        new Signature(call.name, call.desc, call.getOpcode() == Opcodes.INVOKESTATIC),
                        runtimes);
                if (backport != null) {
                    method.instructions.set(
                            call,
                            new MethodInsnNode(
                                    Opcodes.INVOKESTATIC, backport.getOwner(), call.name, backport.getDesc()));
                }
            } else if (instruction instanceof InvokeDynamicInsnNode lambda
                    && lambda.bsm.getOwner().endsWith("/LambdaMetafactory")) {
                redirectReference(lambda, runtimes);
            } else if (instruction instanceof FrameNode frame && frame.stack != null) {
                frame.stack.replaceAll(Redirects::unsequenced);
            }
        }
    }

    /** The compiler infers {@code SequencedCollection} for a conditional that yields a list or a sorted set. */
    private static Object unsequenced(Object slot) {
        return slot instanceof String type ? type.replace("java/util/Sequenced", "java/util/") : slot;
    }

    private void redirectReference(InvokeDynamicInsnNode lambda, List<Api> runtimes) {
        Handle target = (Handle) lambda.bsmArgs[1];
        Handle backport = find(
                target.getOwner(),
                new Signature(target.getName(), target.getDesc(), target.getTag() == Opcodes.H_INVOKESTATIC),
                runtimes);
        if (backport != null) {
            lambda.bsmArgs[1] = backport;
            // A captured receiver must have exactly the type of the parameter that it becomes.
            Type[] captured =
                    Arrays.copyOf(Type.getArgumentTypes(backport.getDesc()), Type.getArgumentCount(lambda.desc));
            lambda.desc = Type.getMethodDescriptor(Type.getReturnType(lambda.desc), captured);
        }
    }

    private @Nullable Handle find(String owner, Signature called, List<Api> runtimes) {
        Map<String, Handle> byOwner = backports.get(called);
        if (byOwner == null
                || runtimes.stream().allMatch(api -> api.resolves(owner, called.name() + called.descriptor()))) {
            return null;
        }
        return hierarchy.lineage(owner).stream()
                .map(byOwner::get)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }
}
