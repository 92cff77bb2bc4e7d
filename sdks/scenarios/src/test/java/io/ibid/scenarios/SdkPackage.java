package io.ibid.scenarios;

import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.NativeLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes the file of a release for one SDK, with the native library of the tests. */
public final class SdkPackage {
    private SdkPackage() {}

    /** Returns the command that runs the SDK's {@code package.sh}, which writes the package into {@code out}. */
    public static Command command(Path sources, String version, Path scratch, Path out)
            throws IOException, InterruptedException {
        // The library for HotSpot comes without the licences of an archive.
        Path library = scratch.resolve("native archive");
        Files.writeString(Files.createDirectories(library.resolve("licenses")).resolve("README.md"), "Licences");
        Files.copy(Checkout.ROOT.resolve("LICENSE"), library.resolve("LICENSE"));
        Files.createSymbolicLink(library.resolve("lib"), NativeLibrary.folder().resolve("lib"));
        return Command.of("bash", "package.sh")
                .in(sources)
                .with("IBID_VERSION", version)
                .with("IBID_PLATFORM", "linux-x64")
                .with("IBID_NATIVE", library)
                .with("IBID_OUT", out)
                .with("IBID_WORK", Files.createDirectory(scratch.resolve("work")));
    }
}
