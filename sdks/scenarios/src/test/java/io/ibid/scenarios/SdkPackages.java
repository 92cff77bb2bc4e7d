package io.ibid.scenarios;

import io.ibid.runtime.version.Release;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Runs the {@code package.sh} of an SDK. */
@Reads("sdks/*/package.sh")
public final class SdkPackages {
    private SdkPackages() {}

    /** Returns the command that writes a package into the folder. The caller names the platforms and their libraries. */
    public static Command script(String sdk, Path out) throws IOException {
        return Command.of("bash", "package.sh")
                .in(Checkout.ROOT.resolve("sdks").resolve(sdk))
                .with("IBID_VERSION", Release.VERSION)
                .with("IBID_OUT", out)
                .with("IBID_WORK", Files.createDirectories(out.resolve("work")));
    }

    /** Writes a native folder into {@code natives}. Each of its files has the platform's name as its text. */
    public static Path fakeNative(Path natives, String platform, String library, boolean isLinked) throws IOException {
        Path folder = natives.resolve(platform);
        Stream<String> runtime = Stream.of("release", "lib/modules", "bin/server/jvm.dll", "lib/ibid.jar")
                .filter(name -> isLinked)
                .map(name -> "lib/ibid-runtime/" + name);
        for (String name : Stream.concat(runtime, Stream.of("LICENSE", "licenses/README.md", "lib/" + library))
                .toList()) {
            Files.createDirectories(folder.resolve(name).getParent());
            Files.writeString(folder.resolve(name), platform);
        }
        return folder;
    }

    /** Demands that the folder has an exact copy of the runtime of this native folder. */
    public static void assertHasRuntime(Path folder, Path nativeFolder) throws IOException, InterruptedException {
        Command.of("diff", "-r", nativeFolder.resolve("lib/ibid-runtime"), folder.resolve("ibid-runtime"))
                .output();
    }
}
