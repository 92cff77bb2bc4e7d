package io.ibid.bridge.arm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.bridge.CPrograms;
import io.ibid.testkit.Command;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The library joins the classes of a JDK for x64 with the C libraries of one for arm64. */
@Tag("long")
class ArmLinkingTest {
    private ArmTarget target;

    @BeforeEach
    void findArchive() {
        target = ArmTarget.require();
    }

    private String readelf(String option) throws Exception {
        return Command.of("readelf", "--wide", option, target.archive().resolve("lib/libibid.so"))
                .output();
    }

    @Test
    void theLibraryNeedsOnlyGlibcAndFitsTheLargestPages() throws Exception {
        assertThat(readelf("--dynamic").lines().filter(line -> line.contains("(NEEDED)")))
                .isNotEmpty()
                .allMatch(line -> line.matches(".*\\[(lib[cm]\\.so|ld-linux-aarch64).*"));
        assertThat(readelf("--segments").lines().filter(line -> line.contains(" LOAD ")))
                .isNotEmpty()
                .allMatch(line -> line.endsWith(" 0x10000") && !line.contains("RWE"));
        assertThat(target.archive().resolve("README.md")).content().containsPattern("glibc 2\\.\\d+ or newer.*ARMv8");
    }

    @Test
    void theLibraryCallsNoFunctionThatMustBeRedirected() throws Exception {
        assertThat(readelf("--dyn-syms"))
                .contains(" getrandom@")
                .doesNotContainPattern(
                        " (__open\\w*_2|open64|accept|dup2?|pipe|v?fork|posix_spawn|pthread_kill|setrlimit(64)?)@");
        // The linker drops a function that nothing calls.
        assertThat(Command.of("aarch64-linux-gnu-nm", target.archive() + ".symbols/libibid.so.debug")
                        .output()
                        .lines())
                .anyMatch(line -> line.endsWith(" runtime_Java_sun_nio_fs_UnixNativeDispatcher_open0"));
    }

    @Test
    void eachConstantOfTheBuildersJdkArrivesWithItsValueOnArm(@TempDir Path folder) throws Exception {
        Path translate = target.compileWith(
                folder.resolve("translate"),
                ArmTarget.TEST_C.resolve("image/open_flags_test.c"),
                CPrograms.MODULE.resolve("image/src/c/open_flags.c"),
                "-I" + Command.JDK.resolve("include"),
                "-I" + Command.JDK.resolve("include/linux"));
        Map<String, String> x64 = constantsOf(Command.JDK);
        Map<String, String> arm = constantsOf(Path.of(
                Command.of(ArmTarget.SCRIPT, "jdk").output().lines().toList().getLast()));
        assertThat(x64.get("O_NOFOLLOW")).isNotEqualTo(arm.get("O_NOFOLLOW"));
        for (String name : x64.keySet()) {
            if (name.startsWith("O_")) {
                String translated =
                        target.command(translate).arguments(x64.get(name)).output();
                assertThat(translated.split(" ")).as(name).containsOnly(arm.get(name));
            } else {
                assertThat(arm).containsEntry(name, x64.get(name));
            }
        }
    }

    private static Map<String, String> constantsOf(Path jdk) throws Exception {
        String fields = Command.of(Command.JDK.resolve("bin/javap"), "--system", jdk, "--module", "java.base")
                .arguments("-constants", "sun.nio.fs.UnixConstants")
                .output();
        return Pattern.compile("int (\\w+) = (-?\\d+);")
                .matcher(fields)
                .results()
                .collect(Collectors.toMap(field -> field.group(1), field -> field.group(2)));
    }
}
