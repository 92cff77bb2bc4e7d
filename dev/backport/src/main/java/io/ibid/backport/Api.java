package io.ibid.backport;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.codehaus.mojo.animal_sniffer.Clazz;
import org.codehaus.mojo.animal_sniffer.SignatureChecker;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.ClassNode;

/**
 * The classes of a runtime and their members, in Animal Sniffer's notation: {@code size()I} for a method,
 * {@code count#I} for a field.
 */
final class Api {
    /** The JDK modules that the SDK and its acceptance tests use. */
    private static final Set<String> MODULES = Set.of("java.base", "java.management", "java.sql", "jdk.management");

    private final String name;
    private final Map<String, Clazz> classes;

    private Api(String name, Map<String, Clazz> classes) {
        this.name = name;
        this.classes = classes;
    }

    /** Reads a signature of Gummy Bears, which includes the methods that Android's build tools add to every app. */
    static Api android26() throws IOException {
        try (InputStream in = Api.class.getResourceAsStream("/gummy-bears-api-26.signature")) {
            Map<String, Clazz> classes = SignatureChecker.loadClasses(in);
            // Android declares these two methods, but they throw at run time.
            Objects.requireNonNull(classes.get("java/nio/file/Files"))
                    .getSignatures()
                    .removeIf(method -> method.startsWith("getFileStore(") || method.startsWith("createLink("));
            return new Api("Android API 26", classes);
        }
    }

    /** Reads the file behind {@code javac --release}, whose folders name their releases in base 36. */
    static Api jdk17() throws IOException {
        Api api = new Api("JDK 17", new HashMap<>());
        try (ZipFile symbols = new ZipFile(
                Path.of(System.getProperty("java.home"), "lib", "ct.sym").toFile())) {
            for (ZipEntry entry : Collections.list(symbols.entries())) {
                String[] path = entry.getName().split("/", 3);
                if (path.length == 3 && path[0].contains("H") && MODULES.contains(path[1]) && !entry.isDirectory()) {
                    api.add(readSymbol(symbols.getInputStream(entry).readAllBytes()));
                }
            }
        }
        return api;
    }

    /** A symbol file has the class version of the building JDK, which ASM rejects if that JDK is newer than ASM. */
    private static ClassNode readSymbol(byte[] bytes) {
        bytes[7] = 61;
        ClassNode type = new ClassNode();
        new ClassReader(bytes).accept(type, ClassReader.SKIP_CODE);
        return type;
    }

    Api including(Collection<ClassNode> types) {
        Api api = new Api(name, new HashMap<>(classes));
        types.forEach(api::add);
        return api;
    }

    private void add(ClassNode type) {
        Set<String> members = new HashSet<>();
        type.methods.forEach(method -> members.add(method.name + method.desc));
        type.fields.forEach(field -> members.add(field.name + "#" + field.desc));
        classes.put(type.name, new Clazz(type.name, members, type.superName, type.interfaces.toArray(String[]::new)));
    }

    boolean has(String type) {
        return classes.containsKey(type);
    }

    boolean resolves(String type, String member) {
        return declares(type, member)
                || (!member.startsWith("<init>")
                        && lineage(type).stream().anyMatch(parent -> declares(parent, member)));
    }

    private boolean declares(String type, String member) {
        Clazz found = classes.get(type);
        return found != null && found.getSignatures().contains(member);
    }

    /** Returns the type and all its known supertypes. */
    Set<String> lineage(String type) {
        Set<String> lineage = new LinkedHashSet<>();
        collect(type, lineage);
        lineage.add("java/lang/Object");
        return lineage;
    }

    private void collect(@Nullable String type, Set<String> lineage) {
        if (type == null || !lineage.add(type)) {
            return;
        }
        Clazz found = classes.get(type);
        if (found != null) {
            collect(found.getSuperClass(), lineage);
            for (String implemented : found.getSuperInterfaces()) {
                collect(implemented, lineage);
            }
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
