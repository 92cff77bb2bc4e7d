package io.ibid.scenarios.rust;

import io.ibid.scenarios.DriverProgram;
import io.ibid.scenarios.Sdk;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.NativeLibrary;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The Rust SDK. Its build copies the library that pkg-config names into the folder of its programs. */
@Reads({"sdks/rust", "examples/rust", "docs/guide/rust.md"})
public final class RustSdk extends Sdk {
    /** All of Cargo's commands share this folder, so that each dependency is built once. */
    static final Path TARGET = Checkout.ROOT.resolve("sdks/scenarios/target/cargo");

    public RustSdk() {
        super("rust");
    }

    @Override
    protected DriverProgram build(Path output) throws Exception {
        cargo("build", "--examples").output();
        return new DriverProgram(List.of(example("driver").toString()), Map.of());
    }

    @Override
    public DriverProgram fastDriver(Path folder) throws Exception {
        cargo("build", "--release", "--example", "driver")
                .with("CARGO_PROFILE_RELEASE_OPT_LEVEL", 1)
                .output();
        return new DriverProgram(
                List.of(TARGET.resolve("release/examples/driver").toString()), Map.of());
    }

    /** Returns the program of an example, which exists once the driver is built. */
    public static Path example(String name) {
        return TARGET.resolve("debug/examples").resolve(name);
    }

    /** Returns a command of Cargo for the crate without its optional features, which only long tests build. */
    Command cargo(String command, Object... arguments) throws Exception {
        Programs.require("pkg-config");
        return Command.of(Programs.require("cargo"), command, "--locked", "--no-default-features")
                .arguments(arguments)
                .in(sources())
                .with("CARGO_TARGET_DIR", TARGET)
                .without("IBID_NATIVE")
                .with("PKG_CONFIG_PATH", NativeLibrary.folder().resolve("lib/pkgconfig"));
    }
}
