package io.ibid.backport;

import java.util.List;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Removes the attributes of an internal class that neither a compiler nor a stack trace needs. Only reflection could
 * read them, so the classes of the public API keep theirs.
 */
final class UnusedAttributes {
    private static final List<String> INTERNAL_PACKAGES = List.of("io/ibid/core/", "io/ibid/runtime/", "io/ibid/peer/");

    private UnusedAttributes() {}

    static void removeFrom(ClassNode type) {
        if (INTERNAL_PACKAGES.stream().noneMatch(type.name::startsWith)) {
            return;
        }
        for (MethodNode method : type.methods) {
            method.parameters = null;
            method.visibleLocalVariableAnnotations = null;
            if (isPrivate(method.access)) {
                method.signature = null;
                method.exceptions.clear();
                method.visibleTypeAnnotations = null;
            }
        }
        for (FieldNode field : type.fields) {
            if (isPrivate(field.access)) {
                field.visibleTypeAnnotations = null;
            }
        }
    }

    private static boolean isPrivate(int access) {
        return (access & Opcodes.ACC_PRIVATE) != 0;
    }
}
