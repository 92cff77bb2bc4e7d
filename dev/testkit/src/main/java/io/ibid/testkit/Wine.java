package io.ibid.testkit;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Runs programs for Windows under Wine, through {@code dev/targets/windows.sh}. */
@Reads("dev/targets")
public final class Wine {
    public static final Path SCRIPT = Checkout.ROOT.resolve("dev/targets/windows.sh");

    private Wine() {}

    /** Skips or fails as {@link Programs#require(String)} does, unless Wine and the JDK for Windows are installed. */
    public static void require() throws IOException, InterruptedException {
        boolean isInstalled = Command.of(SCRIPT, "check").run().code() == 0;
        Programs.require("wine", isInstalled ? Optional.of(SCRIPT) : Optional.empty());
    }

    /** Returns the command that runs a program with its arguments. */
    public static Command command(Object... words) {
        return Command.of(SCRIPT, "run").arguments(words);
    }

    /** Returns the home of the JDK for Windows. */
    public static Path jdk() throws IOException, InterruptedException {
        return printedPath("jdk");
    }

    /** Returns the folder that is the drive {@code C:}, from where a program does not see {@code /proc}. */
    public static Path drive() throws IOException, InterruptedException {
        return printedPath("drive");
    }

    /** Returns the folder of a package of conda-forge, such as {@code dotnet-runtime=10}, and downloads it if necessary. */
    public static Path fetch(String name) throws IOException, InterruptedException {
        return printedPath("fetch", name);
    }

    /** Returns the name of a file of this machine on the drive {@code Z:}. */
    public static String nameOf(Path file) {
        return "Z:" + file.toAbsolutePath().toString().replace('/', '\\');
    }

    private static Path printedPath(Object... arguments) throws IOException, InterruptedException {
        String output = Command.of(SCRIPT).arguments(arguments).output().strip();
        return Path.of(output.substring(output.lastIndexOf('\n') + 1));
    }
}
