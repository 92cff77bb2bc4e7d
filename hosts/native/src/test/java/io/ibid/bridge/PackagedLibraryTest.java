package io.ibid.bridge;

import io.ibid.bridge.calls.CTargetSuite;
import io.ibid.testkit.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.OS;

/** Tests an unpacked archive of the library on the system that it was built for. {@code dev/targets/system.sh} runs this test. */
@Tag("long")
@EnabledIfSystemProperty(named = "ibid.native.packaged", matches = ".+")
class PackagedLibraryTest extends CTargetSuite {
    @Override
    protected CTarget target() {
        Path archive = Path.of(System.getProperty("ibid.native.packaged"));
        Path lib = archive.resolve("lib");
        return new CTarget() {
            @Override
            public Path compile(Path source, Path program) throws IOException, InterruptedException {
                Command compiler = Command.of(OS.WINDOWS.isCurrentOs() ? "gcc" : "cc", "-std=c2x", "-pthread", source)
                        .arguments("-I", archive.resolve("include"));
                if (OS.WINDOWS.isCurrentOs()) {
                    // Windows looks for the DLL beside the program.
                    Path executable = lib.resolve(program.getFileName() + ".exe");
                    compiler.arguments("-static", lib.resolve("ibid.lib"), "-o", executable)
                            .output();
                    return executable;
                }
                if (OS.MAC.isCurrentOs()) {
                    compiler.arguments("-D_XOPEN_SOURCE=700", "-D_DARWIN_C_SOURCE"); // for ucontext.h
                }
                compiler.arguments("-L", lib, "-libid", "-Wl,-rpath," + lib, "-o", program)
                        .output();
                return program;
            }

            @Override
            public Command command(Path program) {
                return Command.of(program).without("LD_LIBRARY_PATH");
            }
        };
    }

    /**
     * Windows has neither signals nor {@code fork}. macOS has no unnamed semaphores, needs stacks of whole pages, and
     * reports a protected page by SIGBUS.
     */
    @Override
    protected List<String> headerCases() {
        return switch (OS.current()) {
            case WINDOWS -> List.of("bad_input", "threads", "small_stacks", "folder_in_utf8", "full_heap");
            case MAC -> List.of("bad_input", "folder_in_utf8", "fork_and_exit", "full_heap");
            default -> super.headerCases();
        };
    }
}
