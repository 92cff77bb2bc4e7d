package io.ibid.scenarios.windows;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.scenarios.DriverProgram;
import io.ibid.scenarios.Sdk;
import io.ibid.scenarios.SdkPackages;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** An SDK whose driver is shipped to Windows as an app is. Neither its package nor its build remains. */
abstract class WindowsSdk extends Sdk {
    private static final String NATIVE = System.getProperty("ibid.native.windows", "");

    WindowsSdk(String name) {
        super(name);
    }

    /** Builds the driver in the folder, which has the SDK's package, and puts the files to ship into its folder {@code dist}. */
    abstract void buildFromPackage(Path folder) throws Exception;

    /** Returns the program and the arguments that start the shipped driver. */
    List<Path> start(Path shipped) throws Exception {
        return List.of(shipped.resolve("driver.exe"));
    }

    @Override
    protected final DriverProgram build(Path output) throws Exception {
        assumeFalse(NATIVE.isEmpty(), "./ibid test --long windows builds the library for Windows");
        Wine.require();
        Path folder = output.resolve("windows");
        // No code page has both of these scripts.
        Path shipped = output.resolve("till कैश 店");
        Command.of("rm", "-rf", folder, shipped).output();
        SdkPackages.script(name(), folder)
                .with("IBID_PLATFORM", "windows-x64")
                .with("IBID_NATIVE", Path.of(NATIVE).toAbsolutePath())
                .with("CXXFLAGS", "-Wall -Wextra -Wpedantic -Werror -Wa,-mbig-obj")
                .output();
        buildFromPackage(folder);
        Files.move(folder.resolve("dist"), shipped);
        FileTree.delete(folder);
        SdkPackages.assertHasRuntime(shipped, Path.of(NATIVE));
        // On the drive C:, the program does not see /proc.
        Stream<String> wine = Stream.of("env", "--chdir=" + Wine.drive(), Wine.SCRIPT.toString(), "run");
        return new DriverProgram(
                Stream.concat(wine, start(shipped).stream().map(Wine::nameOf)).toList(), Map.of(), Wine::nameOf);
    }

    /** Returns a script that runs in the folder, with the SDK's folder in {@code SDK}. */
    final Command shell(Path folder, String script) {
        return Command.shell("set -e\n" + script).in(folder).with("SDK", sources());
    }
}
