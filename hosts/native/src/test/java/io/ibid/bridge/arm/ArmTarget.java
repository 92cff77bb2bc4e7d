package io.ibid.bridge.arm;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.ibid.bridge.CPrograms;
import io.ibid.bridge.CTarget;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import java.io.IOException;
import java.nio.file.Path;

/** The unpacked archive for Linux on arm64, whose programs run under qemu. */
record ArmTarget(Path archive) implements CTarget {
    static final Path SCRIPT = Checkout.ROOT.resolve("dev/targets/arm64.sh");
    static final Path TEST_C = CPrograms.MODULE.resolve("src/test/c");

    /** Skips the test unless the archive has been built. */
    static ArmTarget require() {
        String archive = System.getProperty("ibid.native.arm", "");
        assumeFalse(archive.isEmpty(), "only ./ibid test --long arm builds this image");
        Programs.require("qemu-aarch64");
        return new ArmTarget(Path.of(archive).toAbsolutePath());
    }

    @Override
    public Path compile(Path source, Path program) throws IOException, InterruptedException {
        return compileWith(program, source);
    }

    Path compileWith(Path program, Object... sourcesAndFlags) throws IOException, InterruptedException {
        Path lib = archive.resolve("lib");
        Command.of(Programs.require("aarch64-linux-gnu-gcc"), "-std=c2x", "-Wall", "-Wextra", "-Werror", "-pthread")
                .arguments(sourcesAndFlags)
                .arguments("-I", archive.resolve("include"), "-o", program)
                .arguments("-L", lib, "-libid", "-lm", "-Wl,-rpath," + lib)
                .output();
        return program;
    }

    @Override
    public Command command(Path program) {
        return Command.of(SCRIPT, "run", program).without("LD_LIBRARY_PATH");
    }
}
