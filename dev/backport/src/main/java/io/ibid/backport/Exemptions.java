package io.ibid.backport;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.tree.AnnotationNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;

/** The classes and methods that are marked {@code AboveApi26}. */
final class Exemptions {
    private final List<String> classes;

    Exemptions(List<ClassNode> types) {
        classes = types.stream()
                .filter(type -> isMarked(type.invisibleAnnotations))
                .map(type -> type.name)
                .toList();
    }

    boolean covers(String type) {
        return classes.stream().anyMatch(marked -> type.equals(marked) || type.startsWith(marked + "$"));
    }

    Set<MethodNode> methodsOf(ClassNode type) {
        boolean isWhole = covers(type.name);
        return type.methods.stream()
                .filter(method -> isWhole || isMarked(method.invisibleAnnotations))
                .collect(Collectors.toSet());
    }

    private static boolean isMarked(@Nullable List<AnnotationNode> annotations) {
        return annotations != null
                && annotations.stream().anyMatch(annotation -> annotation.desc.endsWith("/AboveApi26;"));
    }
}
