package io.ibid.scenarios.go;

import io.ibid.scenarios.DriverProgram;
import io.ibid.scenarios.Sdk;
import io.ibid.testkit.Command;
import io.ibid.testkit.NativeLibrary;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The Go SDK. */
@Reads({"sdks/go", "examples/go", "docs/guide/go.md"})
public final class GoSdk extends Sdk {
    /**
     * The default tests build with the race detector, so that Go compiles its standard library only once. The Go of
     * conda-forge would not use the system's C compiler by itself.
     */
    static final Map<String, String> BUILD =
            Map.of("CGO_ENABLED", "1", "CC", "gcc", "GOFLAGS", "-race -buildvcs=false");

    public GoSdk() {
        super("go");
    }

    @Override
    protected DriverProgram build(Path output) throws Exception {
        return buildDriver(output, "-race");
    }

    @Override
    public DriverProgram fastDriver(Path folder) throws Exception {
        return buildDriver(folder, "-race=false");
    }

    private DriverProgram buildDriver(Path folder, String raceOption) throws Exception {
        Path driver = folder.resolve("driver");
        go("build", raceOption, "-o", driver, "./driver").output();
        return new DriverProgram(List.of(driver.toString()), NativeLibrary.variables());
    }

    /** Returns a command of the go tool in the module of the tests, which imports the SDK as {@code ibid/ditto}. */
    Command go(Object... arguments) throws Exception {
        return Command.of(Programs.require("go"))
                .arguments(arguments)
                .in(sources().resolve("tests"))
                .with(BUILD)
                .with(NativeLibrary.variables());
    }
}
