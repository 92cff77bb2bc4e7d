package io.ibid.bridge.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code compile.sh} with scripts that stand in for Maven, the JDK and GraalVM. Every path has a space. */
@Tag("slow")
@Reads(".clang-format")
class CompileScriptTest {
    /** Writes its arguments as the object file. */
    private static final String BUILDER = """
            [ "$1" != --describe-module ] || exit 0
            echo '[2/8] Performing analysis...'
            mkdir -p temporary/1 && printf '%s\\n' "$@" >temporary/1/image.o""";

    private Path home;
    private Path jdk;
    private Path jar;

    @BeforeEach
    void writeStandIns(@TempDir Path folder) throws IOException {
        assumeTrue(System.getProperty("os.name").equals("Linux")
                && System.getProperty("os.arch").equals("amd64"));
        Programs.require("gcc");
        home = folder.resolve("my home");
        jdk = home.resolve("jdk");
        writeScript("bin/mvn", "for last; do :; done; mkdir \"${last#*=}\"");
        writeScript("jdk/bin/javac", "");
        writeScript("jdk/bin/javap", "");
        writeScript("jdk/bin/java", BUILDER);
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
        jar = Files.writeString(home.resolve("ibid.jar"), "first");
    }

    private void writeScript(String path, String commands) throws IOException {
        Path file = home.resolve(path);
        Files.createDirectories(file.getParent());
        assertThat(Files.writeString(file, "#!/bin/sh\n" + commands + "\n")
                        .toFile()
                        .setExecutable(true))
                .isTrue();
    }

    private Command compile() {
        return ImageScripts.of("compile.sh")
                .arguments(jar)
                .with("JAVA_HOME", jdk)
                .with("PATH", home.resolve("bin") + ":" + System.getenv("PATH"))
                .with("XDG_CACHE_HOME", home)
                .with("IBID_IMAGE_MEMORY_MB", 4096)
                .without("MAVEN")
                .without("GRAALVM_HOME");
    }

    private static Path objectFile(Command compile) throws Exception {
        return Path.of(compile.output().lines().toList().getLast(), "image.o");
    }

    private static void assertRejected(Command compile, String message) throws Exception {
        Command.Result result = compile.run();
        assertThat(result.output()).contains("error: ", message);
        assertThat(result.code()).isEqualTo(2);
    }

    @Test
    void the_cache_keeps_the_four_last_used_images() throws Exception {
        assertThat(compile().output()).contains("fetching GraalVM's image builder", "building the native image");
        assertThat(compile().output().lines()).hasSize(1);
        Path first = objectFile(compile());
        Path withOption = objectFile(compile().arguments("-H:Optimize=b"));
        assertThat(withOption).isNotEqualTo(first).content().contains("-H:Optimize=b");
        assertThat(objectFile(compile())).isEqualTo(first);

        for (String content : List.of("second", "third", "fourth")) {
            assertThat(withOption).exists();
            Files.writeString(jar, content);
            assertThat(objectFile(compile())).isNotEqualTo(first);
        }
        assertThat(first).exists();
        assertThat(withOption).doesNotExist();
        assertThat(home.resolve("ibid/native").toFile().list()).noneMatch(name -> name.startsWith("work-"));
    }

    @Test
    void the_c_sources_are_formatted() throws Exception {
        String check = "\"$0\" --dry-run --Werror image/src/c/* src/test/c/image/*";
        Command.of("sh", "-c", check, Programs.require("clang-format"))
                .in(ImageScripts.FOLDER.getParent())
                .output();
    }

    @Test
    void a_graalvm_gets_the_same_options() throws Exception {
        assertRejected(compile().with("GRAALVM_HOME", jdk), "has no bin/native-image");
        writeScript("jdk/bin/native-image", BUILDER);
        Files.createDirectories(jdk.resolve("lib/svm"));
        List<String> pinned = Files.readAllLines(objectFile(compile()));
        List<String> graalVm = Files.readAllLines(objectFile(compile().with("GRAALVM_HOME", jdk)));

        assertThat(graalVm).contains("-H:MicroArchitecture=x86-64-v2", "-J-Djavax.net.ssl.trustStore=NONE");
        assertThat(graalVm.stream().filter(word -> word.startsWith("-H:")))
                .containsExactlyElementsOf(pinned.stream()
                        .filter(word -> word.matches("-H:(?!CLibraryPath|ImageBuildID).*"))
                        .toList());
        assertThat(graalVm).doesNotContain("--patch-module").noneMatch(word -> word.contains(home.toString()));
    }

    @Test
    void a_machine_that_cannot_build_says_why() throws Exception {
        assertRejected(compile().with("IBID_IMAGE_MEMORY_MB", 4095), "needs 4096 MiB of memory, and 4095 MiB are free");
        writeScript("bin/mvn", "echo '[ERROR] no network'; exit 1");
        assertRejected(compile(), "Maven could not fetch the image builder");
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"21.0.1\"\n");
        assertRejected(compile(), "needs JDK 25, and " + jdk + " is JDK 21");
        writeScript("bin/uname", "[ $1 = -s ] && echo Linux || echo aarch64");
        assertRejected(compile(), "this is Linux on aarch64");
    }

    @Test
    void an_arm64_image_is_built_with_an_arm64_jdk() throws Exception {
        assertRejected(compile().with("IBID_IMAGE_PLATFORM", "linux-riscv64"), "and not for linux-riscv64");
        for (String tool : List.of("gcc", "nm", "objcopy")) {
            writeScript("bin/aarch64-linux-gnu-" + tool, "");
        }
        writeScript("bin/qemu-aarch64", "");
        Command arm64 = compile().with("IBID_IMAGE_PLATFORM", "linux-arm64");
        assertRejected(arm64.with("IBID_ARM64_JDK", jdk), "no JDK 25 for Linux on arm64");

        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"25\"\nOS_ARCH=\"aarch64\"\nOS_NAME=\"Linux\"\n");
        assertThat(objectFile(arm64.with("IBID_ARM64_JDK", home)))
                .isNotEqualTo(objectFile(compile()))
                .content()
                .contains("-H:MicroArchitecture=armv8-a", "Platform$LINUX_AARCH64")
                .doesNotContain("x86-64");
    }

    @Test
    void each_failed_build_names_its_own_cause() throws Exception {
        writeScript("jdk/bin/java", "[ $1 = --describe-module ] || { echo java.lang.OutOfMemoryError; exit 3; }");
        assertRejected(compile(), "ran out of memory");
        writeScript("jdk/bin/java", "[ $1 = --describe-module ] || { echo 'Error: no such method'; exit 1; }");
        assertThat(compile().run().output()).contains("Error: no such method", "failed.log");
    }
}
