package io.ibid.backport;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.ClassNode;

/** Checks a whole class path against Android's API 26, libraries included, and rewrites nothing. */
public final class AndroidGate {
    private AndroidGate() {}

    /**
     * Arguments: a file of accepted violations, a folder of classes, and a file with the class path of their
     * dependencies. Each line of the first file is a comment, or a regular expression for a source file and one for
     * what it uses.
     */
    public static void main(String[] arguments) throws IOException {
        List<Path> classPath = Stream.concat(
                        Stream.of(arguments[1]),
                        Stream.of(
                                Files.readString(Path.of(arguments[2])).strip().split(File.pathSeparator)))
                .map(Path::of)
                .toList();
        Set<String> violations = run(classPath, Files.readAllLines(Path.of(arguments[0])));
        if (!violations.isEmpty()) {
            throw new IllegalStateException(
                    "An app would get code that needs more than API 26. If that code never runs there, say why in "
                            + arguments[0] + ":\n" + String.join("\n", violations));
        }
    }

    static Set<String> run(List<Path> classPath, List<String> accepted) throws IOException {
        List<byte[]> classes = new ArrayList<>();
        for (Path entry : classPath) {
            read(entry, classes);
        }
        List<ClassNode> declarations = classes.stream()
                .map(bytes -> Backport.parse(bytes, ClassReader.SKIP_CODE))
                .toList();
        Api api = Api.android26().including(declarations);
        Exemptions exemptions = new Exemptions(declarations);
        Set<String> violations = new TreeSet<>();
        for (byte[] bytes : classes) {
            ClassNode type = Backport.parse(bytes, 0);
            if (!type.name.equals("module-info") && !exemptions.covers(type.name)) {
                violations.addAll(ApiCheck.violations(api, type, exemptions.methodsOf(type)));
            }
        }
        for (String line : accepted) {
            if (!line.isBlank() && !line.startsWith("#")) {
                violations.removeIf(Pattern.compile("^" + line.replaceFirst(" +", ".* lacks "))
                        .asPredicate());
            }
        }
        return violations;
    }

    private static void read(Path entry, List<byte[]> classes) throws IOException {
        if (Files.isDirectory(entry)) {
            for (Path file : Backport.classFiles(entry)) {
                classes.add(Files.readAllBytes(file));
            }
        } else {
            try (InputStream in = Files.newInputStream(entry)) {
                readArchive(new ZipInputStream(in), classes);
            }
        }
    }

    /** Reads a jar, or the jars in an AAR. Android's build tools leave out the classes under META-INF. */
    private static void readArchive(ZipInputStream archive, List<byte[]> classes) throws IOException {
        for (ZipEntry entry = archive.getNextEntry(); entry != null; entry = archive.getNextEntry()) {
            if (entry.getName().endsWith(".jar")) {
                readArchive(new ZipInputStream(archive), classes);
            } else if (entry.getName().endsWith(".class") && !entry.getName().startsWith("META-INF/")) {
                classes.add(archive.readAllBytes());
            }
        }
    }
}
