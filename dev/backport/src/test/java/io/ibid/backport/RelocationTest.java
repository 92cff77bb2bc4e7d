package io.ibid.backport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.objectweb.asm.Type;

class RelocationTest {
    @Test
    void the_copy_runs_without_the_library(@TempDir Path folder) throws Exception {
        String[] arguments = {folder.toString(), Type.class.getName(), "moved"};
        Relocation.main(arguments);
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {folder.toUri().toURL()}, null)) {
            assertThat(loader.loadClass("moved.Type").getField("INT_TYPE").get(null))
                    .hasToString("I");
        }
        for (Path file : Backport.classFiles(folder)) {
            assertThat(file).content(ISO_8859_1).doesNotContain("org/objectweb/asm/");
            Files.setLastModifiedTime(file, FileTime.fromMillis(0));
        }

        Relocation.main(arguments);
        assertThat(Backport.classFiles(folder)).allMatch(file -> file.toFile().lastModified() == 0);
    }
}
