package io.ibid.bridge.linked;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.bridge.CPrograms;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compiles the C code for Apple's systems, with the clang and the open-source headers of PyPI's {@code ziglang}. Nothing
 * is run. The JDK has one {@code jni_md.h} for all Unix systems, so that of Linux serves.
 */
@Tag("long")
class AppleCompilationTest {
    private static final byte[] MACH_O_MAGIC = HexFormat.of().parseHex("cffaedfe");
    private static final Path SHARED = CPrograms.MODULE.resolve("src/main/c");
    private static final Path LINKED = CPrograms.MODULE.resolve("linked/src");

    @TempDir
    private Path folder;

    private Path ziglang;

    @BeforeEach
    void findZiglang() {
        Path installed = Path.of(System.getenv().getOrDefault("IBID_ZIGLANG", "/opt/ziglang-0.17.1"), "ziglang");
        ziglang = Programs.require("ziglang", Optional.of(installed).filter(Files::isDirectory));
    }

    /** The version of macOS is the minimum that {@code archive.sh} sets. */
    @ParameterizedTest
    @ValueSource(strings = {"aarch64", "x86_64"})
    void theLinkedRuntimeCompilesAndLinksForMacOs(String processor) throws Exception {
        String target = processor + "-apple-macos11.0";
        compile(target, filesIn(SHARED, ".c"));
        compile(target, List.of(LINKED.resolve("hotspot.c"), LINKED.resolve("hotspot_posix.c")));
        // The linker rejects a symbol that libSystem lacks.
        zig("build-lib", processor + "-macos.11.0")
                .arguments("-dynamic", "-lc", "-fno-compiler-rt", "-fno-ubsan-rt", "-femit-bin=libibid.dylib")
                .arguments(filesIn(folder, ".o").toArray())
                .with("ZIG_GLOBAL_CACHE_DIR", folder.resolve("cache"))
                .output();
        compile(target, List.of(LINKED.resolve("warm_up.c")));

        assertThat(folder.resolve("libibid.dylib")).binaryContent().startsWith(MACH_O_MAGIC);
    }

    @ParameterizedTest
    @ValueSource(strings = {"arm64-apple-ios15.0", "arm64-apple-ios15.0-simulator"})
    void theCLayerCompilesForIos(String target) throws Exception {
        compile(target, filesIn(SHARED, ".c"));

        assertThat(folder.resolve("ibid.o")).binaryContent().startsWith(MACH_O_MAGIC);
    }

    /** A function that the target lacks, or has only in a later version, is an error too. */
    private void compile(String target, List<Path> sources) throws IOException, InterruptedException {
        zig("clang", target)
                .arguments("-c", "-std=c2x", "-O2", "-nostdinc")
                .arguments("-Wall", "-Wextra", "-Wconversion", "-Wunguarded-availability", "-Werror")
                .arguments("-isystem", ziglang.resolve("lib/include"))
                .arguments("-isystem", ziglang.resolve("lib/libc/include/any-darwin-any"))
                .arguments("-isystem", Command.JDK.resolve("include"), "-isystem", Command.JDK.resolve("include/linux"))
                .arguments("-I", CPrograms.MODULE.resolve("include"), "-I", SHARED)
                .arguments(sources.toArray())
                .output();
    }

    private Command zig(String tool, String target) {
        return Command.of(ziglang.resolve("zig"), tool, "-target", target).in(folder);
    }

    private static List<Path> filesIn(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }
}
