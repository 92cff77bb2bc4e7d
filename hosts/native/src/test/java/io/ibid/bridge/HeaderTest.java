package io.ibid.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ibid.testkit.Command;
import io.ibid.testkit.NativeLibrary;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the cases of {@code header_test.c}, under AddressSanitizer, LeakSanitizer and UBSan. */
@Tag("slow")
class HeaderTest {
    private static final Path SOURCE = CPrograms.MODULE.resolve("src/test/c/header_test.c");

    @TempDir
    private static Path programs;

    @TempDir
    private Path folder;

    @BeforeAll
    static void compile() throws Exception {
        CPrograms.sanitized(SOURCE, programs.resolve("header_test"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"bad_input", "threads", "small_stacks", "signals", "folder_in_utf8", "fork_and_exit", "full_heap"
            })
    void passesWithoutWritingToStdout(String name) throws Exception {
        Path errors = folder.resolve("stderr");
        Command.Result result = CPrograms.command(programs.resolve("header_test"))
                .arguments(name)
                .in(folder)
                .errorsTo(errors)
                .run();
        assertThat(result).as(Files.readString(errors)).isEqualTo(new Command.Result(0, ""));
    }

    /** Which allocation fails is up to the collector, and only that of the image has a rule for it. */
    @Test
    @Tag("long")
    void aCallThatOverfillsTheImagesHeapFailsAlone() throws Exception {
        assumeTrue(NativeLibrary.isImage(), "only ./ibid test --long native builds images");
        passesWithoutWritingToStdout("writes_beside_a_full_heap");
    }

    /** Apps, cgo and Swift choose their own standard. The C++ SDK includes the header as C++11. */
    @Test
    void anAppInC11CompilesAndLinks() throws Exception {
        Path source = Files.writeString(folder.resolve("app.c"), """
                #include <ibid.h>
                int main(void) { ibid_free(NULL); }
                """);
        Path app = CPrograms.plain(source, folder.resolve("app"), "-std=c11", "-Wpedantic");
        assertThat(CPrograms.command(app).output()).isEmpty();
    }

    @Test
    void theLibraryUsesTheVmThatLoadsIt() throws Exception {
        Path test = CPrograms.plain(SOURCE, folder.resolve("libtest.so"), "-shared", "-fPIC");
        String output = Command.java(Loader.class, "-Xcheck:jni", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
                .arguments(NativeLibrary.folder().resolve("lib/libibid.so"), test)
                .in(folder)
                .output();
        assertThat(output).contains("C has opened 3 handles in this VM").doesNotContainIgnoringCase("in native method");
    }

    /** Loads the library, and then a second one whose {@code JNI_OnLoad} uses it. */
    static final class Loader {
        private Loader() {}

        @SuppressWarnings("restricted") // loading a library is the subject of the test
        public static void main(String[] libraries) {
            System.load(libraries[0]);
            System.load(libraries[1]);
            System.out.println("C has opened " + (Bridge.openQueue() - 1) + " handles in this VM");
        }
    }
}
