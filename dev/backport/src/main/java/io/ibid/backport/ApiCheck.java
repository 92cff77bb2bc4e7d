package io.ibid.backport;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.FrameNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TypeInsnNode;

/**
 * Finds the APIs that a class uses and a runtime lacks: in calls, method references, declarations and inherited
 * members.
 */
final class ApiCheck {
    /** This tool replaces the first two. JDK 17 has the others, and Android's build tools replace them. */
    private static final Set<String> DESUGARED = Set.of(
            PatternSwitches.BOOTSTRAPS,
            PatternSwitches.MATCH_EXCEPTION,
            "java/lang/Record",
            "java/lang/runtime/ObjectMethods",
            "java/lang/invoke/LambdaMetafactory",
            "java/lang/invoke/StringConcatFactory");

    /** The released API returns this type. A class loads even if the return type of one of its methods is missing. */
    private static final String PUBLISHER = "Ljava/util/concurrent/Flow$Publisher;";

    private final Api api;
    private final ClassNode checked;
    private final Set<String> violations = new TreeSet<>();
    private int line = 1;

    private ApiCheck(Api api, ClassNode checked) {
        this.api = api;
        this.checked = checked;
    }

    static Set<String> violations(Api api, ClassNode type, Set<MethodNode> exempt) {
        ApiCheck check = new ApiCheck(api, type);
        check.checkClass(type.superName);
        type.interfaces.forEach(check::checkClass);
        type.fields.forEach(field -> check.checkType(Type.getType(field.desc)));
        type.methods.stream().filter(method -> !exempt.contains(method)).forEach(check::checkMethod);
        return check.violations;
    }

    private void checkMethod(MethodNode method) {
        method.instructions.forEach(this::checkInstruction);
        checkType(Type.getType(method.desc.replace(")" + PUBLISHER, ")V")));
        method.tryCatchBlocks.stream().filter(block -> block.type != null).forEach(block -> checkClass(block.type));
    }

    private void checkInstruction(AbstractInsnNode instruction) {
        switch (instruction) {
            case LineNumberNode number -> line = number.line;
            case MethodInsnNode call -> checkMember(call.owner, call.name, call.desc);
            case FieldInsnNode field -> checkMember(field.owner, field.name, field.desc);
            case TypeInsnNode type -> checkType(Type.getObjectType(type.desc));
            case FrameNode frame -> {
                checkFrame(frame.local);
                checkFrame(frame.stack);
            }
            case LdcInsnNode constant -> checkConstant(constant.cst);
            case InvokeDynamicInsnNode dynamic -> {
                if (!DESUGARED.contains(dynamic.bsm.getOwner())) {
                    report(dynamic.bsm.getOwner());
                }
                checkType(Type.getType(dynamic.desc));
                Stream.of(dynamic.bsmArgs).forEach(this::checkConstant);
            }
            default -> {}
        }
    }

    /** The verifier loads the common type of two branches, which the source need not name. */
    private void checkFrame(@Nullable List<Object> slots) {
        for (Object slot : slots == null ? List.of() : slots) {
            if (slot instanceof String type) {
                checkType(Type.getObjectType(type));
            }
        }
    }

    private void checkConstant(Object constant) {
        if (constant instanceof Type type) {
            checkType(type);
        } else if (constant instanceof Handle handle) {
            checkMember(handle.getOwner(), handle.getName(), handle.getDesc());
        }
    }

    private void checkType(Type type) {
        switch (type.getSort()) {
            case Type.OBJECT -> checkClass(type.getInternalName());
            case Type.ARRAY -> checkType(type.getElementType());
            case Type.METHOD -> {
                checkType(type.getReturnType());
                Stream.of(type.getArgumentTypes()).forEach(this::checkType);
            }
            default -> {}
        }
    }

    private void checkClass(String name) {
        if (!api.has(name) && !isLibrary(name) && !DESUGARED.contains(name)) {
            report(name);
        }
    }

    private void checkMember(String owner, String name, String descriptor) {
        String member = descriptor.startsWith("(") ? name + descriptor : name + "#" + descriptor;
        boolean takesAnySignature = owner.equals("java/lang/invoke/VarHandle") && api.has(owner);
        if (!api.resolves(owner, member)
                && !DESUGARED.contains(owner)
                && !takesAnySignature
                && api.lineage(owner).stream().noneMatch(this::isLibrary)) {
            report(owner + "." + member);
        }
    }

    private boolean isLibrary(String type) {
        return !api.has(type)
                && Stream.of("java/", "javax/", "jdk/", "sun/", "com/sun/", "android/", "dalvik/")
                        .noneMatch(type::startsWith);
    }

    private void report(String missing) {
        String folder = checked.name.substring(0, checked.name.lastIndexOf('/') + 1);
        violations.add(folder + checked.sourceFile + ":" + line + ": " + api + " lacks " + missing.replace('/', '.'));
    }
}
