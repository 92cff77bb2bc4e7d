package io.ibid.backport;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.tree.ClassNode;

/**
 * Rewrites a finished jar in place, so that a fresh JVM generates no classes for its lambdas and for the methods of its
 * records. The original stays in the folder {@code unlowered} beside it, for the tools that analyze the whole program.
 * A second run changes no file. See docs/internals/decisions/portability.md.
 */
public final class JarLowering {
    private JarLowering() {}

    /** The argument is the jar. The class path has the libraries that it uses. */
    public static void main(String[] arguments) throws IOException {
        Path jar = Path.of(arguments[0]);
        Map<String, byte[]> files = new LinkedHashMap<>();
        LocalDateTime time;
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            if (zip.stream().anyMatch(entry -> entry.getName().contains("/" + LambdaClass.PREFIX))) {
                return;
            }
            time = zip.entries().nextElement().getTimeLocal(); // a reproducible jar has one time for all entries
            for (ZipEntry entry : Collections.list(zip.entries())) {
                try (InputStream in = zip.getInputStream(entry)) {
                    files.put(entry.getName(), in.readAllBytes());
                }
            }
        }
        lower(files);
        Path original = Files.createDirectories(jar.resolveSibling("unlowered")).resolve(jar.getFileName());
        Files.copy(jar, original, StandardCopyOption.REPLACE_EXISTING);
        write(jar, files, time);
    }

    private static void lower(Map<String, byte[]> files) {
        List<ClassNode> types = new ArrayList<>();
        files.forEach((name, bytes) -> {
            if (name.endsWith(".class") && !name.startsWith("META-INF/") && !name.equals("module-info.class")) {
                types.add(Backport.parse(bytes, 0));
            }
        });
        types.forEach(RecordBootstraps::lower);
        List<ClassNode> generated = new LambdaSites(types).lower();
        types.addAll(generated);
        for (ClassNode type : types) {
            ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
            type.accept(writer);
            files.put(type.name + ".class", writer.toByteArray());
        }
    }

    /** An interrupted build must not leave a partial jar, which Maven would consider up to date. */
    private static void write(Path jar, Map<String, byte[]> files, LocalDateTime time) throws IOException {
        Path partial = jar.resolveSibling("lowering.partial");
        try (ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(partial)))) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                ZipEntry entry = new ZipEntry(file.getKey());
                entry.setTimeLocal(time);
                out.putNextEntry(entry);
                out.write(file.getValue());
            }
        }
        Files.move(partial, jar, StandardCopyOption.ATOMIC_MOVE);
    }
}
