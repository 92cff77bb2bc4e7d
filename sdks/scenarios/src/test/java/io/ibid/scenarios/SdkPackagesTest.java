package io.ibid.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.runtime.version.Release;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the layout of the packages for platforms other than this machine's. */
@Reads({"sdks/cpp", "sdks/csharp", "sdks/dart", "sdks/go", "sdks/node", "sdks/rust", "sdks/swift"})
final class SdkPackagesTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "go, windows-x64, ibid-go/ditto, ibid.dll",
        "go, linux-x64-musl, ibid-go/ditto, libibid.so",
        "dart, windows-x64, ibid-dart/native, ibid.dll",
        "node, macos-arm64, package, libibid.dylib",
        "swift, macos-arm64, IbidSwift/Native/lib, libibid.dylib"
    })
    void a_linked_library_has_its_runtime_beside_it(String sdk, String platform, String place, String library)
            throws Exception {
        Path source = SdkPackages.fakeNative(folder, platform, library, true);
        unpack(sdk, platform, source);
        assertThat(folder.resolve(place).resolve(library)).hasContent(platform);
        SdkPackages.assertHasRuntime(folder.resolve(place), source);
    }

    @ParameterizedTest
    @CsvSource({
        "linux-arm64, libibid.so, linux, arm64, glibc",
        "linux-x64-musl, libibid.so, linux, x64, musl",
        "macos-arm64, libibid.dylib, darwin, arm64,"
    })
    void the_package_for_node_names_its_platform(String platform, String library, String os, String cpu, String libc)
            throws Exception {
        unpack("node", platform, SdkPackages.fakeNative(folder, platform, library, false));
        Map<String, Object> manifest =
                Notation.fields(Notation.parse(Files.readString(folder.resolve("package/package.json"))));
        assertThat(manifest)
                .containsEntry("version", Release.VERSION)
                .containsEntry("os", List.of(os))
                .containsEntry("cpu", List.of(cpu));
        assertThat(manifest.get("libc")).isEqualTo(libc == null ? null : List.of(libc));
    }

    @Test
    @Tag("slow")
    void the_crate_has_all_platforms() throws Exception {
        Programs.require("cargo");
        Path natives = folder.resolve("natives");
        SdkPackages.fakeNative(natives, "linux-x64", "libibid.so", false);
        SdkPackages.fakeNative(natives, "linux-arm64", "libibid.so", false);
        Path windows = SdkPackages.fakeNative(natives, "windows-x64", "ibid.dll", true);
        SdkPackages.script("rust", folder).with("IBID_NATIVES", natives).output();
        Command.shell("tar -xzf ibid-*.crate --strip-components=1").in(folder).output();
        assertThat(folder.resolve("native/libibid.so")).hasContent("linux-x64");
        assertThat(folder.resolve("native/linux-arm64/libibid.so")).hasContent("linux-arm64");
        assertThat(folder.resolve("native/windows-x64/licenses/README.md")).hasContent("windows-x64");
        SdkPackages.assertHasRuntime(folder.resolve("native/windows-x64"), windows);
    }

    private void unpack(String sdk, String platform, Path source) throws Exception {
        SdkPackages.script(sdk, folder)
                .with("IBID_PLATFORM", platform)
                .with("IBID_NATIVE", source)
                .output();
        Command.shell("tar -xzf ibid-%s-%s-%s.t*gz".formatted(sdk, Release.VERSION, platform))
                .in(folder)
                .output();
    }
}
