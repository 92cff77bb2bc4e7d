package io.ibid.bridge;

import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.NativeLibrary;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.nio.file.Path;

/** Compiles C programs against the library. */
@Reads(".clang-format")
public final class CPrograms {
    public static final Path MODULE = Checkout.ROOT.resolve("hosts/native");

    /** The tests' own library, under the sanitizers. */
    public static final CTarget SANITIZED = new CTarget() {
        @Override
        public Path compile(Path source, Path program) throws IOException, InterruptedException {
            return sanitized(source, program);
        }

        @Override
        public Command command(Path program) throws IOException, InterruptedException {
            return CPrograms.command(program);
        }
    };

    private CPrograms() {}

    /** Compiles a program with AddressSanitizer, LeakSanitizer and UBSan. */
    public static Path sanitized(Path source, Path target) throws IOException, InterruptedException {
        return compile(source, target, NativeLibrary.sanitizedLibFolder(), "-fsanitize=address,undefined");
    }

    static Path plain(Path source, Path target, String... flags) throws IOException, InterruptedException {
        return compile(source, target, NativeLibrary.folder().resolve("lib"), flags);
    }

    private static Path compile(Path source, Path target, Path lib, String... flags)
            throws IOException, InterruptedException {
        Command.of(Programs.require("gcc"), "-std=c23", "-g", "-Wall", "-Wextra", "-Werror", "-pthread")
                .arguments((Object[]) flags)
                .arguments("-I", NativeLibrary.folder().resolve("include"), source, "-o", target)
                .arguments("-L", lib, "-libid", "-lm", "-Wl,-rpath," + lib)
                .output();
        return target;
    }

    /** Returns the command for a program, which finds its library by its own search path. */
    public static Command command(Path program) throws IOException, InterruptedException {
        return Command.of(program).with(NativeLibrary.variables()).without("LD_LIBRARY_PATH");
    }
}
