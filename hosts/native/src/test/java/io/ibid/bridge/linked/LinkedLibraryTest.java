package io.ibid.bridge.linked;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.bridge.CPrograms;
import io.ibid.bridge.CTarget;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Tests on Linux the variant that a Mac or Alpine builds from its own JDK. */
@Tag("long")
@EnabledIfSystemProperty(named = "ibid.native.linked", matches = ".+")
class LinkedLibraryTest extends LinkedRuntimeSuite {
    @Override
    protected Path archive() {
        return Path.of(System.getProperty("ibid.native.linked"));
    }

    @Override
    protected CTarget target() {
        return new CTarget() {
            @Override
            public Path compile(Path source, Path program) throws IOException, InterruptedException {
                Command.of(Programs.require("gcc"), "-std=c23", "-Wall", "-Wextra", "-Werror", "-pthread", source)
                        .arguments(
                                "-I",
                                archive().resolve("include"),
                                "-L",
                                archive().resolve("lib"))
                        .arguments("-libid", "-Wl,-rpath,$ORIGIN", "-o", program)
                        .output();
                shipBeside(program);
                return program;
            }

            @Override
            public Command command(Path program) {
                return Command.of(program).without("LD_LIBRARY_PATH").with("LC_ALL", "C");
            }
        };
    }

    @Test
    void theCodeLinksAgainstMusl() throws Exception {
        Programs.require("musl-gcc");
        Command.shell("""
            musl-gcc -std=c2x -Wall -Wextra -Werror -shared -fPIC -Wl,--no-undefined -o "$LIBRARY" \
            -I include -I src/main/c -I "$JDK/include" -I "$JDK/include/linux" \
            src/main/c/*.c linked/src/hotspot.c linked/src/hotspot_posix.c""")
                .with("JDK", Command.JDK)
                .with("LIBRARY", folder.resolve("libibid.so"))
                .in(CPrograms.MODULE)
                .output();
        assertThat(folder.resolve("libibid.so")).isNotEmptyFile();
    }
}
