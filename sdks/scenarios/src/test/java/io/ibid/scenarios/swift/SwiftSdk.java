package io.ibid.scenarios.swift;

import io.ibid.scenarios.DriverProgram;
import io.ibid.scenarios.Sdk;
import io.ibid.testkit.Command;
import io.ibid.testkit.NativeLibrary;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The Swift SDK. Its tools and programs run through {@code toolchain.sh}, since Swift may be in a chroot. */
@Reads({"sdks/swift", "examples/swift", "docs/guide/swift.md", "dev/targets/chroot.sh"})
public final class SwiftSdk extends Sdk {
    public SwiftSdk() {
        super("swift");
    }

    /** Builds the package's own tests too, which lie beside the driver. */
    @Override
    protected DriverProgram build(Path output) throws Exception {
        run("swift", "build", "--build-tests", "--scratch-path", output)
                .arguments("-debug-info-format", "none", "-Xswiftc", "-warnings-as-errors")
                .with("IBID_NATIVE", NativeLibrary.folder())
                .output();
        return new DriverProgram(inToolchain(output.resolve("debug/Driver")), NativeLibrary.variables());
    }

    /** Returns the app that keeps a shared list with the query builder. Its source describes its commands. */
    public Command sharedList() throws Exception {
        return run(products().resolve("SharedList")).with(NativeLibrary.variables());
    }

    /** Returns the folder with the products of the build. */
    Path products() throws Exception {
        return Path.of(driver().words().getLast()).getParent().toRealPath();
    }

    /** Returns a command in the SDK's folder that finds Swift's tools and runtime. */
    Command run(Object... words) throws Exception {
        return Command.of(inToolchain(words)).in(sources());
    }

    private List<String> inToolchain(Object... words) throws Exception {
        Path toolchain = sources().resolve("toolchain.sh");
        if (Command.of(toolchain, "check").run().code() != 0) {
            Programs.require("swift");
        }
        return Stream.concat(Stream.of(toolchain, "run"), Stream.of(words))
                .map(Object::toString)
                .toList();
    }
}
