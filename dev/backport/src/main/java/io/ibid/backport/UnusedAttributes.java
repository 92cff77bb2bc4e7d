package io.ibid.backport;

import static org.objectweb.asm.Opcodes.ACC_PRIVATE;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ACC_SYNTHETIC;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Removes the attributes of a class that neither a compiler nor a stack trace needs. The classes of the public API keep
 * all that reflection can read, and the names of parameters, which an IDE shows.
 */
final class UnusedAttributes {
    private static final List<String> INTERNAL_PACKAGES = List.of("io/ibid/core/", "io/ibid/runtime/", "io/ibid/peer/");

    private UnusedAttributes() {}

    static void removeFrom(ClassNode type) {
        boolean isInternal = INTERNAL_PACKAGES.stream().anyMatch(type.name::startsWith);
        for (MethodNode method : type.methods) {
            if (isInternal || isPrivate(method.access)) {
                method.localVariables = null;
            }
        }
        if (isInternal) {
            removeWhatOnlyReflectionReads(type);
        }
        // javac lists every nested class that a class mentions. The JVM needs the class's own, and a compiler also
        // those in the declarations that it can use.
        String declarations = declarationsOf(type, isInternal ? ACC_PRIVATE : ACC_SYNTHETIC);
        type.innerClasses.removeIf(
                nested -> !nested.name.startsWith(type.name + "$") && !declarations.contains(nested.name));
    }

    private static void removeWhatOnlyReflectionReads(ClassNode type) {
        for (MethodNode method : type.methods) {
            method.parameters = null;
            method.visibleLocalVariableAnnotations = null;
            if (isPrivate(method.access)) {
                method.signature = null;
                method.exceptions.clear();
                method.visibleTypeAnnotations = null;
            }
        }
        type.fields.removeIf(field -> isPrivate(field.access) && isInlined(field));
        for (FieldNode field : type.fields) {
            if (isPrivate(field.access)) {
                field.signature = null;
                field.visibleTypeAnnotations = null;
            }
        }
    }

    /** No code refers to a constant, because javac must copy its value (JLS 13.1). */
    private static boolean isInlined(FieldNode field) {
        return (field.access & ACC_STATIC) != 0 && field.value != null && !field.name.equals("serialVersionUID");
    }

    /** Returns the text of the class file without its code, its list of nested classes, and the members with the flag {@code hidden}. */
    private static String declarationsOf(ClassNode type, int hidden) {
        ClassNode declarations = Backport.parse(Backport.encode(type), ClassReader.SKIP_CODE);
        declarations.innerClasses.clear();
        declarations.fields.removeIf(field -> (field.access & hidden) != 0);
        declarations.methods.removeIf(method -> (method.access & hidden) != 0);
        return new String(Backport.encode(declarations), StandardCharsets.UTF_8);
    }

    private static boolean isPrivate(int access) {
        return (access & ACC_PRIVATE) != 0;
    }
}
