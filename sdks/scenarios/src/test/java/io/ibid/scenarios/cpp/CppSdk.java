package io.ibid.scenarios.cpp;

import io.ibid.scenarios.DriverProgram;
import io.ibid.scenarios.Sdk;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.NativeLibrary;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** The C++ SDK. It is compiled once, into its package and with AddressSanitizer, and its tests build on that. */
@Reads({"sdks/cpp", "examples/cpp", "docs/guide/cpp.md"})
public final class CppSdk extends Sdk {
    /** Checking through calls, not inline, makes the compiler faster. */
    static final String OPTIONS =
            "-Wall -Wextra -Wpedantic -Werror -fsanitize=address --param=asan-instrumentation-with-call-threshold=0";

    public CppSdk() {
        super("cpp");
    }

    @Override
    protected DriverProgram build(Path output) throws Exception {
        requireTools();
        // The tests of another JVM may be using an earlier build, so each state of the inputs has its own folder.
        Path folder = output.resolve(hashOfInputs());
        Path driver = folder.resolve("driver");
        if (!Files.exists(driver)) {
            Path scratch = Files.createTempDirectory(output, "scratch-");
            unpackNewPackage(folder, scratch, OPTIONS + " -Wshadow");
            // The driver stands for an app in the oldest standard that the SDK serves.
            compile(folder, "-std=c++11", sources().resolve("test/driver.cpp"), "-o", scratch.resolve("driver"));
            Files.move(scratch.resolve("driver"), driver);
            Command.of("rm", "-r", scratch).output();
        }
        return new DriverProgram(List.of(driver.toString()), NativeLibrary.variables());
    }

    @Override
    public DriverProgram fastDriver(Path folder) throws Exception {
        requireTools();
        Path driver = folder.resolve("driver");
        String script = "c++ -std=c++23 -O1 -pthread -I include src/all.cpp test/driver.cpp -o \"$0\""
                + " $(pkg-config --cflags --libs ibid)";
        Command.of("sh", "-c", script, driver)
                .in(sources())
                .with(NativeLibrary.variables())
                .output();
        return new DriverProgram(List.of(driver.toString()), NativeLibrary.variables());
    }

    static void requireTools() {
        Programs.require("c++");
        Programs.require("pkg-config");
        Programs.requireFile("/usr/include/nlohmann/json.hpp");
    }

    /** Returns the unpacked package. */
    Path unpacked() throws Exception {
        return Path.of(driver().words().getFirst()).getParent();
    }

    /** Runs the compiler with the options that pkg-config has for the unpacked package. */
    static void compile(Path unpacked, Object... arguments) throws IOException, InterruptedException {
        String script = "c++ " + OPTIONS + " \"$@\" $(pkg-config --cflags --libs ibid-cpp)";
        Command.of("sh", "-c", script, "sh")
                .arguments(arguments)
                .in(unpacked)
                .with("PKG_CONFIG_PATH", unpacked.resolve("lib/pkgconfig"))
                .output();
    }

    /** Writes the package, and unpacks it into the folder. Empty options for the compiler mean those of a release. */
    void unpackNewPackage(Path folder, Path scratch, String options) throws IOException, InterruptedException {
        // The library for HotSpot comes without the licences of an archive.
        Path library = Files.createDirectory(scratch.resolve("native"));
        for (String part : List.of("include", "lib")) {
            Files.createSymbolicLink(
                    library.resolve(part), NativeLibrary.folder().resolve(part));
        }
        Command.of("bash", "package.sh")
                .in(sources())
                .with("IBID_VERSION", "0.0.0")
                .with("IBID_PLATFORM", "linux-x64")
                .with("IBID_NATIVE", library)
                .with("IBID_OUT", scratch)
                .with("IBID_WORK", Files.createDirectory(scratch.resolve("work")))
                .with("CXXFLAGS", options)
                .output();
        Path archive = scratch.resolve("ibid-cpp-0.0.0-linux-x64.tar.gz");
        Command.of("tar", "-xzf", archive, "-C", Files.createDirectories(folder), "--strip-components=1")
                .output();
    }

    private String hashOfInputs() throws Exception {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        digest.update(Files.readAllBytes(NativeLibrary.folder().resolve("lib/libibid.so")));
        digest.update(Files.readAllBytes(Checkout.ROOT.resolve("hosts/native/include/ibid.h")));
        for (String part : List.of("include", "src", "package", "package.sh", "test/driver.cpp")) {
            for (Path file : files(sources().resolve(part))) {
                digest.update(Files.readAllBytes(file));
            }
        }
        return HexFormat.of().formatHex(digest.digest(), 0, 8);
    }

    static List<Path> files(Path root) throws IOException {
        try (Stream<Path> paths = Files.walk(root)) {
            return paths.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
