package io.ibid.backport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;

class RepackTest {
    @Test
    void a_jar_shrinks_and_keeps_its_entries_and_a_second_run_leaves_it_alone(@TempDir Path folder) throws IOException {
        Map<String, byte[]> entries = new LinkedHashMap<>();
        entries.put("META-INF/MANIFEST.MF", "Manifest-Version: 1.0\n".getBytes(StandardCharsets.UTF_8));
        entries.put("app/", new byte[0]);
        entries.put("app/Large.class", classFile(ClassReader.class));
        entries.put("app/Small.class", classFile(Repack.class));
        Path jar = folder.resolve("app.jar");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (Map.Entry<String, byte[]> entry : entries.entrySet()) {
                out.putNextEntry(new ZipEntry(entry.getKey()));
                out.write(entry.getValue());
            }
        }
        long before = Files.size(jar);

        Repack.main(new String[] {jar.toString()});

        assertThat(Files.size(jar)).isLessThan(before);
        try (ZipInputStream in = new ZipInputStream(Files.newInputStream(jar))) {
            for (Map.Entry<String, byte[]> entry : entries.entrySet()) {
                assertThat(in.getNextEntry().getName()).isEqualTo(entry.getKey());
                assertThat(in.readAllBytes()).isEqualTo(entry.getValue());
            }
            assertThat(in.getNextEntry()).isNull();
        }
        Files.setLastModifiedTime(jar, FileTime.fromMillis(0));
        Repack.main(new String[] {jar.toString()});
        assertThat(Files.getLastModifiedTime(jar).toMillis()).isZero();
    }

    @Test
    void sorting_the_constants_changes_nothing_else() throws IOException {
        byte[] original = classFile(ClassReader.class);

        byte[] sorted = new ConstantPool(original).sortedClass();

        assertThat(sorted).isNotEqualTo(original);
        assertThat(inOrderOfUse(sorted)).isEqualTo(inOrderOfUse(original));
    }

    private static byte[] inOrderOfUse(byte[] classFile) {
        ClassWriter writer = new ClassWriter(0);
        new ClassReader(classFile).accept(writer, 0);
        return writer.toByteArray();
    }

    private static byte[] classFile(Class<?> type) throws IOException {
        try (InputStream in = type.getResourceAsStream(type.getSimpleName() + ".class")) {
            return in.readAllBytes();
        }
    }
}
