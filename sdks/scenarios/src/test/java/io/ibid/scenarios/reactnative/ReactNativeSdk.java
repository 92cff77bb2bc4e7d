package io.ibid.scenarios.reactnative;

import static java.util.stream.Collectors.joining;

import io.ibid.DittoFactory;
import io.ibid.bridge.FrameStream;
import io.ibid.core.error.IbidException;
import io.ibid.peer.platform.Host;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.sync.SyncLifecycle;
import io.ibid.scenarios.DriverProgram;
import io.ibid.scenarios.Sdk;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.NpmPackage;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.io.File;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** The package {@code @ibid/react-native} in React Native's own Hermes. The README of its tests describes the process. */
@Reads({"sdks/js", "sdks/android", "examples/react-native", "examples/shared"})
final class ReactNativeSdk extends Sdk {
    ReactNativeSdk() {
        super("react-native");
    }

    @Override
    public Set<String> labels() {
        return Set.of("js", "react-native");
    }

    @Override
    protected DriverProgram build(Path output) throws Exception {
        Stream.of("gcc", "nm", "mvn").forEach(Programs::require);
        NpmPackage.build();
        String ibid = classPathOfIbid();
        NpmPackage.command(Programs.requireNode(), "react-native/test/build.sh", output, ibid)
                .with("JAVA_HOME", Command.JDK)
                .output();
        List<String> words = List.of(
                Command.JDK.resolve("bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx512m",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                String.join(File.pathSeparator, output + "/classes", ibid, output + "/jars/*"),
                "io.ibid.reactnative.AppProcess",
                output + "/app.hbc");
        return new DriverProgram(words, Map.of("LD_LIBRARY_PATH", output + "/lib", "PROGRAM", "driver"));
    }

    /** Returns the command for another program of the bundle, whose databases lie in its working directory. */
    Command program(String name) throws Exception {
        DriverProgram program = driver().with("PROGRAM", name);
        return Command.of(program.words()).with(program.environment());
    }

    /** Returns the folder of the build, which has the package and React Native in its {@code node_modules}. */
    Path project() throws Exception {
        return Path.of(driver().words().getLast()).getParent();
    }

    /** Returns what an app gets, and the tests of ibid-android for their Keystore. */
    private static String classPathOfIbid() {
        Stream<Path> android = Stream.of(
                Checkout.ROOT.resolve("sdks/android/target/classes"),
                Checkout.ROOT.resolve("sdks/android/target/test-classes"));
        Stream<Path> others = Stream.of(
                        FrameStream.class,
                        Calls.class,
                        DittoFactory.class,
                        Host.class,
                        SyncLifecycle.class,
                        IbidException.class,
                        Logger.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .map(location -> Path.of(URI.create(location.toString())));
        return Stream.concat(android, others).map(Path::toString).collect(joining(File.pathSeparator));
    }
}
