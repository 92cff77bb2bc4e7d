package io.ibid.scenarios.python;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.scenarios.SdkPackages;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the wheels of all platforms, with stand-ins for their libraries. */
@Tag("slow")
final class PythonWheelTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "linux-x64, libibid.so, manylinux_2_34_x86_64",
        "linux-arm64, libibid.so, manylinux_2_34_aarch64",
        "linux-x64-musl, libibid.so, musllinux_1_2_x86_64",
        "macos-arm64, libibid.dylib, macosx_11_0_arm64"
    })
    void a_wheel_names_its_platform(String platform, String library, String tag) throws Exception {
        Path source = SdkPackages.fakeNative(folder, platform, library, false);
        Files.writeString(source.resolve("lib").resolve(library), "GLIBC_2.4 GLIBC_2.34");
        pack(platform, source);
        assertThat(folder.resolve("ibid-1.2.3-py3-none-" + tag + ".whl")).isRegularFile();
    }

    @Test
    void pip_installs_the_library_with_its_runtime_and_licences() throws Exception {
        Path source = SdkPackages.fakeNative(folder, "windows-x64", "ibid.dll", true);
        pack("windows-x64", source);
        Path site = folder.resolve("site");
        Command.of(PythonSdk.interpreter(), "-m", "pip", "install", "--no-index", "--no-deps", "--only-binary=:all:")
                .arguments("--platform=win_amd64", "--find-links", folder, "--target", site, "ibid")
                .output();
        assertThat(site.resolve("ibid/native/ibid.dll")).hasContent("windows-x64");
        assertThat(site.resolve("ibid-1.2.3.dist-info/METADATA")).content().contains("Requires-Dist: cbor2");
        assertThat(site.resolve("ibid/py.typed")).exists();
        assertThat(site.resolve("ibid-1.2.3.dist-info/licenses/LICENSE")).exists();
        SdkPackages.assertHasRuntime(site.resolve("ibid/native"), source);
    }

    private void pack(String platform, Path source) throws Exception {
        Programs.require("python3");
        SdkPackages.script("python", folder)
                .with("IBID_VERSION", "1.2.3")
                .with("IBID_PLATFORM", platform)
                .with("IBID_NATIVE", source)
                .output();
    }
}
