package io.ibid.scenarios.csharp;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.scenarios.SdkPackages;
import io.ibid.testkit.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds an app that depends on a package of several platforms through a class library. */
@Tag("long")
final class CsharpPlatformsTest {
    @TempDir
    static Path temporary;

    private static Path folder;
    private static Path windows;
    private static Path alpine;

    @BeforeAll
    static void writePackageAndProjects() throws Exception {
        Programs.require("dotnet");
        folder = Files.createDirectory(temporary.resolve("my apps (x86)"));
        Path natives = folder.resolve("natives");
        windows = SdkPackages.fakeNative(natives, "windows-x64", "ibid.dll", true);
        alpine = SdkPackages.fakeNative(natives, "linux-x64-musl", "libibid.so", true);
        SdkPackages.fakeNative(natives, "macos-arm64", "libibid.dylib", true);
        SdkPackages.fakeNative(natives, "linux-arm64", "libibid.so", false);
        SdkPackages.script("csharp", folder).with("IBID_NATIVES", natives).output();
        CsharpApp.write(folder, "Console.WriteLine(typeof(IbidSDK.Ditto));");
    }

    @Test
    void a_portable_app_has_each_runtime_beside_its_library() throws Exception {
        CsharpApp.dotnet(folder, "publish", "--output", "portable").output();
        for (String output : List.of("portable", "app/bin/Release/net10.0")) {
            Path runtimes = folder.resolve(output).resolve("runtimes");
            SdkPackages.assertHasRuntime(runtimes.resolve("win-x64/native"), windows);
            SdkPackages.assertHasRuntime(runtimes.resolve("linux-musl-x64/native"), alpine);
            assertThat(runtimes.resolve("osx-arm64/native/libibid.dylib")).hasContent("macos-arm64");
            assertThat(runtimes.resolve("linux-arm64/native").toFile().list()).containsExactly("libibid.so");
        }
        assertThat(folder.resolve("model/bin/Release/net10.0/runtimes")).doesNotExist();
    }

    @Test
    void an_app_for_windows_has_only_that_runtime() throws Exception {
        CsharpApp.dotnet(folder, "build", "-c", "Release", "-r", "win-x64").output();
        CsharpApp.dotnet(folder, "publish", "--no-build", "-r", "win-x64", "--output", "windows")
                .output();
        for (String output : List.of("windows", "app/bin/Release/net10.0/win-x64")) {
            SdkPackages.assertHasRuntime(folder.resolve(output), windows);
            assertThat(folder.resolve(output).toFile().list())
                    .contains("ibid.dll")
                    .doesNotContain("runtimes", "jvm.dll");
        }
        assertThat(CsharpApp.dotnet(folder, "msbuild", "-getProperty:CETCompat").output())
                .isEqualTo("false\n");
    }

    @Test
    void an_app_on_an_image_has_no_runtime() throws Exception {
        CsharpApp.dotnet(folder, "publish", "-r", "linux-arm64", "--output", "arm")
                .output();
        assertThat(folder.resolve("arm/libibid.so")).hasContent("linux-arm64");
        assertThat(folder.resolve("arm")).isDirectoryNotContaining(Files::isDirectory);
    }
}
