package io.ibid.backport;

import static org.objectweb.asm.Opcodes.ACC_ABSTRACT;
import static org.objectweb.asm.Opcodes.ACC_FINAL;
import static org.objectweb.asm.Opcodes.ACC_INTERFACE;
import static org.objectweb.asm.Opcodes.ACC_PRIVATE;
import static org.objectweb.asm.Opcodes.ACC_PUBLIC;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ACC_SYNTHETIC;
import static org.objectweb.asm.Opcodes.H_INVOKESPECIAL;
import static org.objectweb.asm.Opcodes.H_INVOKESTATIC;
import static org.objectweb.asm.Opcodes.ILOAD;
import static org.objectweb.asm.Opcodes.IRETURN;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Replaces each {@code invokedynamic} of a lambda or a method reference with a call of a {@link LambdaClass}. The body
 * of a lambda stays in its class, with its name, its lines and its variables.
 */
final class LambdaSites {
    private static final String METAFACTORY = "java/lang/invoke/LambdaMetafactory.metafactory";

    /** An instance has the fields of its class's largest lambda, so the few that capture more get their own class. */
    private static final int FEW_CAPTURES = 3;

    private record Kind(String folder, String functionalInterface, String method, Type erased, boolean capturesMany) {}

    private final List<ClassNode> types;
    private final Exemptions exemptions;
    private final Map<String, ClassNode> byName = new HashMap<>();
    private final Map<String, Boolean> shareable = new HashMap<>();
    private final Map<Kind, LambdaClass> newest = new HashMap<>();
    private final Set<String> names = new HashSet<>();
    private final List<LambdaClass> generated = new ArrayList<>();

    LambdaSites(List<ClassNode> types) {
        this.types = types;
        this.exemptions = new Exemptions(types);
        types.forEach(type -> byName.put(type.name, type));
    }

    /** Changes the types, and returns the classes that they now need. Code that Android lacks stays where it is. */
    List<ClassNode> lower() {
        for (ClassNode host : types) {
            Set<MethodNode> exempt = exemptions.methodsOf(host);
            for (MethodNode method : List.copyOf(host.methods)) {
                if (!exempt.contains(method)) {
                    lower(host, method);
                }
            }
        }
        return generated.stream().map(LambdaClass::generate).toList();
    }

    private void lower(ClassNode host, MethodNode method) {
        for (AbstractInsnNode instruction : method.instructions.toArray()) {
            if (instruction instanceof InvokeDynamicInsnNode site
                    && METAFACTORY.equals(site.bsm.getOwner() + "." + site.bsm.getName())
                    && isShareable(Type.getReturnType(site.desc).getInternalName())) {
                Handle target = callableInPackage(host, (Handle) site.bsmArgs[1]);
                method.instructions.insert(
                        site,
                        classFor(host, site).add(Type.getArgumentTypes(site.desc), target, (Type) site.bsmArgs[2]));
                method.instructions.remove(site);
            }
        }
    }

    private LambdaClass classFor(ClassNode host, InvokeDynamicInsnNode site) {
        Kind kind = new Kind(
                host.name.substring(0, host.name.lastIndexOf('/') + 1),
                Type.getReturnType(site.desc).getInternalName(),
                site.name,
                (Type) site.bsmArgs[0],
                Type.getArgumentCount(site.desc) > FEW_CAPTURES);
        LambdaClass shared = newest.get(kind);
        if (shared == null || shared.isFull()) {
            shared = new LambdaClass(freeName(kind), kind.functionalInterface(), kind.method(), kind.erased());
            newest.put(kind, shared);
            generated.add(shared);
        }
        return shared;
    }

    private String freeName(Kind kind) {
        String base =
                kind.folder() + LambdaClass.PREFIX + kind.functionalInterface().replaceFirst(".*[/$]", "");
        String name = base;
        for (int number = 2; !names.add(name); number++) {
            name = base + number;
        }
        return name;
    }

    /**
     * The JVM initializes an interface with default methods while it initializes a class that implements it. If the
     * interface's initializer creates a lambda of that same class, two threads can wait for each other for ever.
     */
    private boolean isShareable(String name) {
        Boolean known = shareable.get(name);
        if (known == null) {
            known = name.startsWith("java/")
                    || declaration(name)
                            .filter(type -> !isInitializedWithImplementations(type))
                            .filter(type -> type.interfaces.stream().allMatch(this::isShareable))
                            .isPresent();
            shareable.put(name, known);
        }
        return known;
    }

    private static boolean isInitializedWithImplementations(ClassNode type) {
        return type.methods.stream().anyMatch(method -> method.name.equals("<clinit>"))
                && type.methods.stream().anyMatch(method -> (method.access & (ACC_ABSTRACT | ACC_STATIC)) == 0);
    }

    private Optional<ClassNode> declaration(String name) {
        if (byName.containsKey(name)) {
            return Optional.of(byName.get(name));
        }
        try (InputStream in = Thread.currentThread().getContextClassLoader().getResourceAsStream(name + ".class")) {
            return in == null
                    ? Optional.empty()
                    : Optional.of(Backport.parse(in.readAllBytes(), ClassReader.SKIP_CODE));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the interface " + name, e);
        }
    }

    /** Opens the body of a lambda to its package, unless a subclass could then override it by accident. */
    private Handle callableInPackage(ClassNode host, Handle target) {
        if (target.getTag() == H_INVOKESPECIAL) {
            return bridge(host, target);
        }
        Optional<MethodNode> hidden = Optional.ofNullable(byName.get(target.getOwner())).stream()
                .flatMap(owner -> owner.methods.stream())
                .filter(method -> method.name.equals(target.getName()) && method.desc.equals(target.getDesc()))
                .filter(method -> (method.access & ACC_PRIVATE) != 0)
                .findAny();
        if (hidden.isEmpty()) {
            return target;
        }
        MethodNode method = hidden.get();
        boolean isLambdaBody = (method.access & ACC_SYNTHETIC) != 0;
        if (isLambdaBody && (target.getTag() == H_INVOKESTATIC || (host.access & ACC_FINAL) != 0)) {
            method.access = (method.access & ~ACC_PRIVATE) | leastAccess(host);
            return target;
        }
        return bridge(host, target);
    }

    private static Handle bridge(ClassNode host, Handle target) {
        List<Type> parameters = Invocations.parameters(target);
        Type result = Invocations.result(target);
        MethodNode bridge = new MethodNode(
                leastAccess(host) | ACC_STATIC | ACC_SYNTHETIC,
                "access$" + host.methods.size(),
                Type.getMethodDescriptor(result, parameters.toArray(Type[]::new)),
                null,
                null);
        Invocations.begin(bridge, target);
        int slot = 0;
        for (Type parameter : parameters) {
            bridge.visitVarInsn(parameter.getOpcode(ILOAD), slot);
            slot += parameter.getSize();
        }
        Invocations.end(bridge, target);
        bridge.visitInsn(result.getOpcode(IRETURN));
        host.methods.add(bridge);
        return new Handle(H_INVOKESTATIC, host.name, bridge.name, bridge.desc, isInterface(host));
    }

    /** A method of an interface is either private or public. */
    private static int leastAccess(ClassNode host) {
        return isInterface(host) ? ACC_PUBLIC : 0;
    }

    private static boolean isInterface(ClassNode type) {
        return (type.access & ACC_INTERFACE) != 0;
    }
}
